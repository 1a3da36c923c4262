import Foundation
import GRDB
import GRDBSQLite
internal import RoostChat

extension StoreError {
    /// - Parameters:
    ///   - directory: where the database is; nil in memory.
    ///   - systemError: errno of the last input or output that failed, 0 if it is not known.
    init(_ error: any Error, directory: String?, systemError: CInt) {
        switch error {
        case let error as StoreError: self = error
        case let error as DatabaseError: self = Self.classify(error, directory: directory, systemError: systemError)
        default: self = .internalError(String(describing: error))
        }
    }

    private static func classify(_ error: DatabaseError, directory: String?, systemError: CInt) -> StoreError {
        let code = error.extendedResultCode
        let file = directory.map { "\($0)/roost.db: " } ?? ""
        // Only codes and SQLite's own words: the statement's values are users' data.
        let text = "\(file)\(error.message ?? "no message") (SQLite error \(code.rawValue))"
        switch code.primaryResultCode {
        // The file was replaced beneath the open connection.
        case .SQLITE_READONLY where code == .SQLITE_READONLY_DBMOVED: return .failed(text)
        case .SQLITE_FULL, .SQLITE_READONLY: return .full(text)
        case .SQLITE_CORRUPT, .SQLITE_NOTADB: return .corrupt(text)
        // The statement is wrong, or what was bound to it.
        case .SQLITE_ERROR, .SQLITE_CONSTRAINT, .SQLITE_MISMATCH, .SQLITE_RANGE, .SQLITE_TOOBIG:
            return .internalError(text)
        case .SQLITE_IOERR, .SQLITE_CANTOPEN:
            // An unreadable sector is treated like a corrupt one. Nothing was written.
            if isOfRead(code) { return .corrupt(text) }
            var cause = systemError
            // SQLite does not keep the reason of a commit that failed.
            if !isOfSync(code), !isSpace(cause), let refusal = directory.flatMap(DataDirectory.refusal),
                isSpace(refusal)
            {
                cause = refusal
            }
            let reason = cause == 0 ? text : "\(text): \(String(cString: strerror(cause)))"
            return !isOfSync(code) && isSpace(cause) ? .full(reason) : .failed(reason)
        default: return .failed(text)
        }
    }

    /// Wraps a file system error. Lack of space becomes `.full`.
    init(_ error: any Error, of what: String) {
        let text = "\(what): \(error.localizedDescription)"
        let cause = (error as NSError).userInfo[NSUnderlyingErrorKey] as? POSIXError
        self = cause.map { Self.isSpace($0.code.rawValue) } ?? false ? .full(text) : .failed(text)
    }

    /// Full, read-only or over quota: conditions that may be temporary.
    static func isSpace(_ code: CInt) -> Bool { code == ENOSPC || code == EROFS || code == EDQUOT }

    static func isOfRead(_ code: ResultCode) -> Bool {
        [.SQLITE_IOERR_READ, .SQLITE_IOERR_SHORT_READ, .SQLITE_IOERR_CORRUPTFS].contains(code)
    }

    /// After a sync that failed nothing is known, whatever the reason.
    static func isOfSync(_ code: ResultCode) -> Bool {
        code == .SQLITE_IOERR_FSYNC || code == .SQLITE_IOERR_DIR_FSYNC
    }
}

/// Converts errors from `body` to `StoreError`, using the last errno of `connection` for detail.
func mappingErrors<T>(
    directory: String?, _ connection: DatabaseQueue? = nil, _ body: () throws -> T
) throws(StoreError) -> T {
    do {
        return try body()
    } catch {
        var code: CInt = 0
        if let error = error as? DatabaseError, let connection,
            [.SQLITE_IOERR, .SQLITE_CANTOPEN].contains(error.resultCode)
        {
            code = connection.inDatabase { sqlite3_system_errno($0.sqliteConnection) }
        }
        throw StoreError(error, directory: directory, systemError: code)
    }
}
