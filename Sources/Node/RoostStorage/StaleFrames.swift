import GRDB
import GRDBSQLite

/// Erases the stale *frames* (copies of pages) that SQLite's write-ahead log holds beyond its end once it has
/// restarted. They are old versions of pages, with everything that has since been deleted from those pages. They are
/// overwritten with zeros, because the file must keep its size.
///
/// SQLite gives the log a new *salt* at each restart, and ignores frames with a different salt
/// (https://sqlite.org/fileformat2.html#wal_file_format). Only such frames are overwritten.
struct StaleFrames: Sendable {
    /// The most frames that one step overwrites. They make about one MiB, which the next commit syncs.
    private static let framesAStep = 256
    private static let saltInHeader = 16
    private static let saltInFrame = 8

    private let salt: [UInt8]
    /// The index of the first frame that is already erased. Erasing works backwards from the end of the file. New
    /// commits overwrite frames from the start, which saves most of the work.
    private var done = Int.max

    init(before log: LogFile) throws { salt = try Self.salt(of: log) }

    private static func salt(of log: LogFile) throws -> [UInt8] { try log.read(8, at: saltInHeader) }

    func areLeftBehind(in log: LogFile) throws -> Bool { try Self.salt(of: log) != salt }

    /// Overwrites up to `framesAStep` stale frames, and returns whether more may be left.
    mutating func overwriteSome(in log: LogFile) throws -> Bool {
        let current = try Self.salt(of: log)
        let size = try log.size()
        let headerBytes = WriteAheadLog.headerBytes
        let frameBytes = WriteAheadLog.frameBytes
        let zeros = [UInt8](repeating: 0, count: frameBytes)
        func start(_ frame: Int) -> Int { headerBytes + frame * frameBytes }
        // A binary search finds the first empty frame. Frames are written from the start and erased from the end, so
        // only zeros follow an empty frame. The file's last frame may be cut off.
        var written = 0
        var end = min(done, (size - headerBytes + frameBytes - 1) / frameBytes)
        while written < end {
            let middle = (written + end) / 2
            if try log.read(frameBytes, at: start(middle)) == zeros { end = middle } else { written = middle + 1 }
        }
        done = end
        for _ in 0..<min(done, Self.framesAStep) {
            done -= 1
            if try log.read(current.count, at: start(done) + Self.saltInFrame) == current { return false }
            try log.write(zeros.prefix(size - start(done)), at: start(done))
        }
        return done > 0
    }
}

/// Gives access to a connection's write-ahead log, through SQLite's own file handle.
struct LogFile {
    private let file: UnsafeMutablePointer<sqlite3_file>
    private let calls: sqlite3_io_methods

    init(_ connection: OpaquePointer?) throws {
        var pointer: UnsafeMutablePointer<sqlite3_file>?
        sqlite3_file_control(connection, "main", SQLITE_FCNTL_JOURNAL_POINTER, &pointer)
        guard let pointer, let calls = pointer.pointee.pMethods?.pointee else {
            throw DatabaseError(resultCode: .SQLITE_IOERR_FSTAT)
        }
        file = pointer
        self.calls = calls
    }

    func size() throws -> Int {
        var size: sqlite3_int64 = 0
        try Self.check(calls.xFileSize(file, &size))
        return Int(size)
    }

    /// Reads `count` bytes. Bytes beyond the end of the file are returned as zeros.
    func read(_ count: Int, at offset: Int) throws -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        let code = calls.xRead(file, &bytes, CInt(count), sqlite3_int64(offset))
        if code != ResultCode.SQLITE_IOERR_SHORT_READ.rawValue { try Self.check(code) }
        return bytes
    }

    func write(_ bytes: ArraySlice<UInt8>, at offset: Int) throws {
        try Self.check(
            bytes.withUnsafeBytes { calls.xWrite(file, $0.baseAddress, CInt($0.count), sqlite3_int64(offset)) })
    }

    private static func check(_ code: CInt) throws {
        guard code == SQLITE_OK else { throw DatabaseError(resultCode: ResultCode(rawValue: code)) }
    }
}
