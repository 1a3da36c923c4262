import GRDBSQLite

/// Combines the writes of one commit to SQLite's write-ahead log. That log consists of *frames*, each a header and a
/// page. SQLite makes one system call for each header and another for each page, and these calls cost more than copying
/// their bytes.
///
/// The buffer intercepts SQLite's writes only from `begin` until it gets the commit's last frame. It writes everything
/// that it holds before that last write returns. So SQLite sees every error, and syncs the file, just as it would
/// without the buffer.
final class FrameBuffer: @unchecked Sendable {
    // The class is `@unchecked Sendable` because it is used only while `SQLiteStore.logWriter` is locked.
    private typealias File = UnsafeMutablePointer<sqlite3_file>

    /// The file methods that the buffer installs. SQLite gets a pointer to `buffered`, from which the callbacks find
    /// `owner`.
    private struct Methods {
        var buffered: sqlite3_io_methods = sqlite3_io_methods()
        var owner: Unmanaged<FrameBuffer>?
    }

    /// The buffer's size in bytes. SQLite's own write method accepts less than 128 KiB at a time.
    private static let capacity: Int = 31 * WriteAheadLog.frameBytes
    private static let frameHeaderBytes: CInt = 24
    /// The offset in a frame's header of the database's size, which is zero except in a commit's last frame
    /// (https://sqlite.org/fileformat2.html#walformat).
    private static let databaseSizeOffset: Int = 4

    private let methods: UnsafeMutablePointer<Methods> = .allocate(capacity: 1)
    private let bytes: UnsafeMutableRawPointer = .allocate(byteCount: capacity, alignment: 8)
    /// The log's file and its original methods, while the buffer replaces them.
    private var log: (file: File, plain: UnsafePointer<sqlite3_io_methods>)?
    private var count: Int = 0
    /// The offset in the file at which the buffered bytes belong.
    private var offset: Int64 = 0
    private var isInLastFrame: Bool = false

    init() { methods.initialize(to: Methods(owner: .passUnretained(self))) }

    deinit {
        methods.deinitialize(count: 1).deallocate()
        bytes.deallocate()
    }

    /// Starts intercepting the writes to the connection's write-ahead log, which must exist. Call this method right
    /// before COMMIT, and `end` afterwards.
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

    /// Restores the file's original methods. Bytes that are still buffered belong to a failed commit, and are dropped.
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
            let code = flush()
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

    /// Writes the buffered bytes. If that succeeds, it calls `next` with the file's original methods, and returns its
    /// result.
    private func flush(then next: (sqlite3_io_methods) -> CInt = { _ in SQLITE_OK }) -> CInt {
        guard let log else { return SQLITE_MISUSE }
        let code: CInt = count == 0 ? SQLITE_OK : log.plain.pointee.xWrite(log.file, bytes, CInt(count), offset)
        offset = offset + Int64(count)
        count = 0
        return code == SQLITE_OK ? next(log.plain.pointee) : code
    }
}
