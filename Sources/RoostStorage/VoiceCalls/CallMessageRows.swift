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
        let sql: String =
            "SELECT seq, caller, is_missed FROM call_messages WHERE conversation = ? AND seq BETWEEN ? AND ?"
        let rows: RowCursor = try db.rows(sql, key, range.lowerBound, range.upperBound)
        var count: UInt64 = 0
        while let row = try rows.next() {
            var call = try Attention.Subject(seq: row.bits(0), sender: UserID(row.uuid(1)))
            call.isVoid = try row.integer(2) == 0
            if Attention(to: call, of: Attention.Member(user)) == .nothing { count += 1 }
        }
        return count
    }

    func forget(_ range: ClosedRange<UInt64>) throws {
        try db.run(
            "DELETE FROM call_messages WHERE conversation = ? AND seq BETWEEN ? AND ?", key, range.lowerBound,
            range.upperBound)
    }
}
