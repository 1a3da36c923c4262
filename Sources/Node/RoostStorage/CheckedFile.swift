import GRDB
import GRDBSQLite

/// Sits between a connection and its database: adds a `PageChecksum` to each page that is written, and verifies it when
/// the page is read. It also clears each `PageGap`.
///
/// In memory and in the write-ahead log the checksum is zero, which stands for "none". So commits pay nothing, and a
/// checkpoint by another program, such as the `sqlite3` shell, leaves no wrong checksums behind.
///
/// The rows' own checksums are not enough, because one flipped bit in a page's structure can hide rows without SQLite
/// noticing. `PRAGMA quick_check` would either come too late or read everything. SQLite's `cksumvfs` is not in the
/// system's library, and would make a node refetch all its data for one damaged message. Our checksum leaves out the
/// bodies of log rows, which are repaired individually.
enum CheckedFile {
    private typealias File = UnsafeMutablePointer<sqlite3_file>

    /// SQLite gets a pointer to the first field, by which the callbacks find the others.
    private struct Methods {
        var checked: sqlite3_io_methods
        let plain: sqlite3_io_methods
        let check: PageCheck?
        /// With other reserved bytes, pointer maps are not where `PageGap` expects them.
        let clearsGaps: Bool
    }

    /// What SQLite leaves unused at the end of each page. Not 8, which one flipped bit in the header would turn into 0.
    static let reservedBytes: CInt = 12
    private static let checksumOffset = PageChecksum.pageBytes - 8

    /// Call it before the connection reads its first page. Without `check`, pages are always verified.
    static func install(in db: Database, check: PageCheck?) throws {
        var file: File?
        var size: sqlite3_int64 = 0
        sqlite3_file_control(db.sqliteConnection, "main", SQLITE_FCNTL_FILE_POINTER, &file)
        guard let file, let plain = file.pointee.pMethods?.pointee, plain.xFileSize(file, &size) == SQLITE_OK else {
            throw DatabaseError(resultCode: .SQLITE_IOERR_FSTAT)
        }
        var (wanted, reserved): (CInt, CInt) = (reservedBytes, -1)
        if size == 0 { sqlite3_file_control(db.sqliteConnection, "main", SQLITE_FCNTL_RESERVE_BYTES, &wanted) }
        sqlite3_file_control(db.sqliteConnection, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved)
        // A database that was made from an SQL dump has no room for checksums.
        guard reserved > 0 else { return }

        let methods = UnsafeMutablePointer<Methods>.allocate(capacity: 1)
        methods.initialize(
            to: Methods(checked: plain, plain: plain, check: check, clearsGaps: reserved == reservedBytes))
        // Version 3 can map the file into memory, which would bypass `xRead`.
        methods.pointee.checked.iVersion = min(plain.iVersion, 2)
        methods.pointee.checked.xRead = { CheckedFile.read($0, $1, $2, at: $3) }
        methods.pointee.checked.xWrite = { CheckedFile.write($0, $1, $2, at: $3) }
        methods.pointee.checked.xClose = { file in
            guard let methods = CheckedFile.methods(of: file) else { return SQLITE_MISUSE }
            defer { methods.deinitialize(count: 1).deallocate() }
            return methods.pointee.plain.xClose(file)
        }
        file.pointee.pMethods = UnsafeRawPointer(methods).assumingMemoryBound(to: sqlite3_io_methods.self)
    }

    /// Call it after a complete checkpoint. Cached pages still have their gaps, and would be logged with them again.
    static func forgetPages(_ db: Database) { sqlite3_db_release_memory(db.sqliteConnection) }

    private static func methods(of file: File?) -> UnsafeMutablePointer<Methods>? {
        UnsafeMutableRawPointer(mutating: file?.pointee.pMethods)?.assumingMemoryBound(to: Methods.self)
    }

    private static func read(_ file: File?, _ bytes: UnsafeMutableRawPointer?, _ count: CInt, at offset: Int64) -> CInt
    {
        guard let methods = methods(of: file), let bytes else { return SQLITE_MISUSE }
        let code = methods.pointee.plain.xRead(file, bytes, count, offset)
        guard code == SQLITE_OK, count == PageChecksum.pageBytes else { return code }
        let stored = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: checksumOffset, as: UInt64.self))
        store(0, in: bytes)
        guard stored != 0, stored != PageChecksum(of: bytes, at: offset).value else { return SQLITE_OK }
        guard let check = methods.pointee.check, !check.isOn else { return SQLITE_CORRUPT }
        check.suspect(pageAt: offset)
        return SQLITE_OK
    }

    private static func write(
        _ file: File?, _ bytes: UnsafeRawPointer?, _ count: CInt, at offset: Int64
    ) -> CInt {
        guard let methods = methods(of: file), let bytes else { return SQLITE_MISUSE }
        guard count == PageChecksum.pageBytes else { return methods.pointee.plain.xWrite(file, bytes, count, offset) }
        let page = UnsafeMutableRawPointer.allocate(byteCount: PageChecksum.pageBytes, alignment: 8)
        defer { page.deallocate() }
        page.copyMemory(from: bytes, byteCount: PageChecksum.pageBytes)
        if methods.pointee.clearsGaps {
            PageGap.clear(in: page, at: offset) {
                var size: sqlite3_int64 = 0
                return methods.pointee.plain.xFileSize(file, &size) == SQLITE_OK ? size : nil
            }
        }
        store(0, in: page)
        store(PageChecksum(of: page, at: offset).value, in: page)
        return methods.pointee.plain.xWrite(file, page, count, offset)
    }

    private static func store(_ checksum: UInt64, in page: UnsafeMutableRawPointer) {
        page.storeBytes(of: checksum.littleEndian, toByteOffset: checksumOffset, as: UInt64.self)
    }
}
