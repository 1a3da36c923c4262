import GRDBSQLite

/// Joins the writes of one commit to the write-ahead log. SQLite makes a system call for the header of each frame and
/// another for its page, and these calls cost more than copying their bytes.
///
/// The buffer stands between SQLite and the file only from `begin` until it gets the commit's last frame. It writes all
/// that it holds before that call returns, so SQLite sees every error, and syncs, as it would without the buffer.
final class FrameBuffer: @unchecked Sendable {
    // @unchecked: it is used only with `SQLiteStore.logWriter` locked.
    private typealias File = UnsafeMutablePointer<sqlite3_file>

    /// SQLite gets a pointer to the first field, by which the callbacks find the second.
    private struct Methods {
        var buffered: sqlite3_io_methods = sqlite3_io_methods()
        var owner: Unmanaged<FrameBuffer>?
    }

    /// SQLite's own file takes less than 128 KiB in one call.
    private static let capacity: Int = 31 * WriteAheadLog.frameBytes
    private static let frameHeaderBytes: CInt = 24
    /// This field of a header is zero except in a commit's last frame (https://sqlite.org/fileformat2.html#walformat).
    private static let databaseSizeOffset: Int = 4

    private let methods: UnsafeMutablePointer<Methods> = .allocate(capacity: 1)
    private let bytes: UnsafeMutableRawPointer = .allocate(byteCount: capacity, alignment: 8)
    /// The log and its own methods, while the buffer stands in for them.
    private var log: (file: File, plain: UnsafePointer<sqlite3_io_methods>)?
    private var count: Int = 0
    /// Where the held bytes belong in the file.
    private var offset: Int64 = 0
    private var isInLastFrame: Bool = false

    init() { methods.initialize(to: Methods(owner: .passUnretained(self))) }

    deinit {
        methods.deinitialize(count: 1).deallocate()
        bytes.deallocate()
    }

    /// Call it right before COMMIT, and `end` afterwards. The connection must have a write-ahead log.
    func begin(_ connection: OpaquePointer?) {
        var pointer: File?
        sqlite3_file_control(connection, nil, SQLITE_FCNTL_JOURNAL_POINTER, &pointer)
        guard let file: File = pointer, let plain: UnsafePointer<sqlite3_io_methods> = file.pointee.pMethods else {
            return
        }
        log = (file, plain)
        methods.pointee.buffered = plain.pointee
        methods.pointee.buffered.xWrite = { FrameBuffer.owner(of: $0)?.write($1, $2, at: $3) ?? SQLITE_MISUSE }
        methods.pointee.buffered.xRead = { file, target, count, offset in
            FrameBuffer.owner(of: file)?.flush { $0.xRead(file, target, count, offset) } ?? SQLITE_MISUSE
        }
        methods.pointee.buffered.xSync = { file, flags in
            FrameBuffer.owner(of: file)?.flush { $0.xSync(file, flags) } ?? SQLITE_MISUSE
        }
        file.pointee.pMethods = UnsafeRawPointer(methods).assumingMemoryBound(to: sqlite3_io_methods.self)
    }

    /// Gives the file its own methods back. Bytes that are still held belong to a commit that has failed.
    func end() {
        if let log { log.file.pointee.pMethods = log.plain }
        log = nil
        count = 0
        isInLastFrame = false
    }

    private static func owner(of file: File?) -> FrameBuffer? {
        UnsafeRawPointer(file?.pointee.pMethods)?.assumingMemoryBound(to: Methods.self).pointee.owner?
            .takeUnretainedValue()
    }

    private func write(_ source: UnsafeRawPointer?, _ length: CInt, at place: Int64) -> CInt {
        guard let source, Int(length) <= Self.capacity else { return SQLITE_MISUSE }
        if place != offset + Int64(count) || count + Int(length) > Self.capacity {
            let code: CInt = flush()
            guard code == SQLITE_OK else { return code }
            offset = place
        }
        (bytes + count).copyMemory(from: source, byteCount: Int(length))
        count += Int(length)
        if length == Self.frameHeaderBytes {
            isInLastFrame = source.loadUnaligned(fromByteOffset: Self.databaseSizeOffset, as: UInt32.self) != 0
            return SQLITE_OK
        }
        guard isInLastFrame else { return SQLITE_OK }
        defer { end() }
        return flush()
    }

    /// Writes what is held. If that succeeds, it returns the result of `next`, which gets the file's own methods.
    private func flush(then next: (sqlite3_io_methods) -> CInt = { _ in SQLITE_OK }) -> CInt {
        guard let log else { return SQLITE_MISUSE }
        let code: CInt = count == 0 ? SQLITE_OK : log.plain.pointee.xWrite(log.file, bytes, CInt(count), offset)
        offset = offset + Int64(count)
        count = 0
        return code == SQLITE_OK ? next(log.plain.pointee) : code
    }
}
