import Foundation
import GRDB
import GRDBSQLite
internal import RoostChat
import Synchronization

/// Runs after each commit, before it is reported as done.
///
/// The write-ahead log is padded with synced zeros ahead of its contents. A commit's sync then never changes the file's
/// size or blocks, which is when ext4 can report success on a failing disk.
///
/// When ext4 detects damage and goes read-only, `fdatasync` on a growing file may succeed although its last blocks are
/// gone after `e2fsck` (Linux up to at least 6.18). New blocks are flagged as unwritten, and a failure to clear that
/// flag is not reported. `fallocate` would not help, because it creates such blocks too.
///
/// When a file must grow anyway, the node tests the file system after the sync by creating and removing a file. Testing
/// after every commit would cost a journal commit each time. At startup the log is checkpointed and synced, because
/// after a failed sync it may exist only in the page cache. It is removed at shutdown, since SQLite would apply it to a
/// restored database.
final class WriteAheadLog: Sendable {
    /// The minimum padding after a commit.
    private static let room: sqlite3_int64 = 1 << 20
    /// The padding after the file is extended.
    private static let step: sqlite3_int64 = 4 << 20
    static let headerBytes = 32
    static let frameBytes = 24 + 4_096

    /// How many frames may be written before the file's size is checked again.
    private static let checkedFrames = 256

    /// How long a wipe waits for readers, while commits wait for it.
    private static let restartMilliseconds: CInt = 10

    let frames: FrameBuffer = FrameBuffer()
    private let checkpointPages: Int
    /// Lengths of the log, in frames, that are known to leave enough padding. Asking for the size after each commit is
    /// costly: Linux then gives the next write a new timestamp, and the sync may have to write the inode too.
    private let padded = Mutex(0..<0)
    /// Whether the last commit has left `checkpointPages` or more in the log, and no checkpoint has followed.
    private let isLong = Atomic(false)

    /// Nil unless a wipe is under way.
    private let wiping = Mutex<StaleFrames?>(nil)

    init(checkpointPages: Int) { self.checkpointPages = checkpointPages }

    /// Starts an empty log. What the previous process wrote may only be in the page cache, so checkpoint it first.
    func begin(_ db: Database) throws {
        try db.execute(sql: "PRAGMA wal_checkpoint(TRUNCATE)")
        // Automatic checkpoints ignore errors, even a failed sync, and the log would grow for ever. This makes the
        // commit throw instead.
        sqlite3_wal_hook(
            db.sqliteConnection,
            { context, connection, _, count in
                guard let log = context.map({ Unmanaged<WriteAheadLog>.fromOpaque($0).takeUnretainedValue() }),
                    log.makeRoom(connection, after: Int(count))
                else { return WriteAheadLog.unknown }
                // The writer's thread checkpoints once it has reported the commit. For other callers the next one does.
                let isLong = count >= log.checkpointPages
                let isOverdue = isLong && log.needsCheckpoint
                log.isLong.store(isLong && !isOverdue, ordering: .relaxed)
                return isOverdue ? WriteAheadLog.checkpoint(connection) : SQLITE_OK
            }, Unmanaged.passUnretained(self).toOpaque())
        guard makeRoom(db.sqliteConnection, after: 0) else { throw DatabaseError(resultCode: .SQLITE_IOERR_FSYNC) }
    }

    var needsCheckpoint: Bool { isLong.load(ordering: .relaxed) }

    /// Moves the log into the database, as far as readers allow. Returns whether that was all of it.
    func checkpoint(_ db: Database, mode: CInt = SQLITE_CHECKPOINT_PASSIVE) throws -> Bool {
        isLong.store(false, ordering: .relaxed)
        var (frames, moved): (CInt, CInt) = (-1, -1)
        let code = Self.checkpoint(db.sqliteConnection, mode: mode, &frames, &moved)
        guard code == SQLITE_OK else { throw DatabaseError(resultCode: ResultCode(rawValue: code)) }
        return frames >= 0 && moved == frames
    }

    /// Moves the log into the database, and cuts a file that has grown back to its padding. Waits for no reader.
    /// - Returns: false if a reader still needs the log.
    func shrink(_ db: Database) throws -> Bool {
        let connection = db.sqliteConnection
        guard try checkpoint(db) else { return false }
        guard let size = try? LogFile(connection).size(), size > Self.step + Self.room else { return true }

        let patience = CInt(clamping: try db.pragma("busy_timeout"))
        sqlite3_busy_timeout(connection, 0)
        defer { sqlite3_busy_timeout(connection, patience) }
        let isCut = sqlite3_wal_checkpoint_v2(connection, "main", SQLITE_CHECKPOINT_TRUNCATE, nil, nil) == SQLITE_OK
        padded.withLock { $0 = 0..<0 }
        guard makeRoom(connection, after: 0) else { throw DatabaseError(resultCode: .SQLITE_IOERR_FSYNC) }
        return isCut
    }

    /// Whether the next step of a wipe is `prepareRestart`.
    var needsRestart: Bool { wiping.withLock { $0 == nil } }

    /// Begins a wipe: moves the whole log into the database, so that the next commit writes it from the start.
    /// - Returns: false if a reader still needs the log.
    func prepareRestart(_ db: Database) throws -> Bool {
        let connection = db.sqliteConnection
        let patience = CInt(clamping: try db.pragma("busy_timeout"))
        sqlite3_busy_timeout(connection, Self.restartMilliseconds)
        defer { sqlite3_busy_timeout(connection, patience) }
        guard try checkpoint(db, mode: SQLITE_CHECKPOINT_RESTART) else { return false }
        CheckedFile.forgetPages(db)
        let stale = try StaleFrames(before: LogFile(connection))
        wiping.withLock { $0 = stale }
        return true
    }

    /// Overwrites some of the frames that were written before the restart. Returns whether there is more to do.
    func wipe(_ db: Database) throws -> Bool {
        try wiping.withLock { wiping in
            // If the log has not restarted, the wipe begins again.
            guard var stale = wiping.take(), try stale.areLeftBehind(in: LogFile(db.sqliteConnection)) else {
                return true
            }
            if try stale.overwriteSome(in: LogFile(db.sqliteConnection)) { wiping = stale }
            return wiping != nil
        }
    }

    /// Reported as a failed sync, so that a commit that already happened is not retried.
    private static let unknown = ResultCode.SQLITE_IOERR_FSYNC.rawValue

    /// - Parameter frames: pages that are in the log.
    /// - Returns: whether what is in it is synced. A disk without space for more room is no error.
    private func makeRoom(_ connection: OpaquePointer?, after frames: Int) -> Bool {
        let isPadded = padded.withLock { padded in
            // A log that got shorter has begun anew, and its file may have been truncated.
            padded = padded.contains(frames) ? frames + 1..<padded.upperBound : 0..<0
            return !padded.isEmpty
        }
        if isPadded { return true }
        var pointer: UnsafeMutablePointer<sqlite3_file>?
        sqlite3_file_control(connection, "main", SQLITE_FCNTL_JOURNAL_POINTER, &pointer)
        guard let file = pointer, let calls = file.pointee.pMethods?.pointee else { return false }
        let end = sqlite3_int64(Self.headerBytes + frames * Self.frameBytes)
        var size: sqlite3_int64 = 0
        guard calls.xFileSize(file, &size) == SQLITE_OK else { return false }
        if size >= end + Self.room {
            let spare = min(Self.checkedFrames, Int(size - end - Self.room) / Self.frameBytes)
            padded.withLock { $0 = frames + 1..<frames + 1 + spare }
            return true
        }

        let zeros = [UInt8](repeating: 0, count: 1 << 16)
        var filled = size
        while filled < end + Self.step, calls.xWrite(file, zeros, CInt(zeros.count), filled) == SQLITE_OK {
            filled += sqlite3_int64(zeros.count)
        }
        // A full disk may have accepted part of the last write.
        guard calls.xFileSize(file, &filled) == SQLITE_OK else { return false }
        // Neither the padding nor the commit grew the file.
        if filled == size, size > end { return true }
        return calls.xSync(file, SQLITE_SYNC_NORMAL | SQLITE_SYNC_DATAONLY) == SQLITE_OK && Self.isProven(connection)
    }

    /// Moves pages from the log to the database. Without space the log grows, until it has none either and commits throw
    /// `.full`.
    private static func checkpoint(
        _ connection: OpaquePointer?, mode: CInt = SQLITE_CHECKPOINT_PASSIVE,
        _ frames: UnsafeMutablePointer<CInt>? = nil,
        _ moved: UnsafeMutablePointer<CInt>? = nil
    ) -> CInt {
        let code = ResultCode(
            rawValue: sqlite3_wal_checkpoint_v2(connection, "main", mode, frames, moved))
        switch code.primaryResultCode {
        // The next commit may write over what was moved.
        // BUSY: another connection is checkpointing, or still reads these pages. Some may have been moved.
        case .SQLITE_OK, .SQLITE_BUSY: return isProven(connection) ? SQLITE_OK : unknown
        case .SQLITE_LOCKED, .SQLITE_FULL, .SQLITE_READONLY: return SQLITE_OK
        case .SQLITE_IOERR where StoreError.isOfRead(code): return code.rawValue
        case .SQLITE_IOERR
        where !StoreError.isOfSync(code) && StoreError.isSpace(sqlite3_system_errno(connection)):
            return SQLITE_OK
        case .SQLITE_IOERR: return unknown
        default: return code.rawValue
        }
    }

    /// Whether the file system still works, so that the last sync can be trusted.
    private static func isProven(_ connection: OpaquePointer?) -> Bool {
        guard let path = sqlite3_db_filename(connection, "main") else { return true }
        return !DataDirectory.hasGivenUp(URL(fileURLWithPath: String(cString: path)).deletingLastPathComponent().path)
    }
}
