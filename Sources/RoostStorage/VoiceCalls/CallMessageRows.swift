import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Leaves the messages of calls out of a conversation's unread count, except for a callee who has missed the call.
struct CallMessageRows: StoredExtension {
    static var table: CheckedTable { CallMessageRow.table }
    static let losses: [String: String] = [table.name: "the note that a call's message is not unread"]

    let db: Database
    let partition: PartitionID
    let key: Int64

    func add(to message: inout Message, _ query: MessageQuery) {}

    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool { try uncounted(in: seq...seq, for: user) == 0 }

    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64 {
        let sql: String = """
            SELECT count(*) FROM call_messages
            WHERE conversation = ? AND seq BETWEEN ? AND ? AND (caller = ? OR NOT is_missed)
            """
        return UInt64(clamping: try db.firstInteger(sql, key, range.lowerBound, range.upperBound, user) ?? 0)
    }

    func forget(_ range: ClosedRange<UInt64>) throws {
        try db.run(
            "DELETE FROM call_messages WHERE conversation = ? AND seq BETWEEN ? AND ?", key, range.lowerBound,
            range.upperBound)
    }
}
