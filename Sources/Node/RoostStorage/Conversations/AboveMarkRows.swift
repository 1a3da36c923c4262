import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Reads one conversation's rows of `messages_above_marks`, to correct its unread counts.
///
/// Sending usually moves the sender's read mark. The table lists the messages that have not done so, which still must
/// not count as unread for their sender. The record of a voice call that was not missed counts as unread for nobody.
struct AboveMarkRows: StoredExtension {
    static var table: CheckedTable { AboveMarkRow.table }
    static let losses: [String: String] = [table.name: "the note that a message is not unread for its sender"]
    static let uncountedForAll: String =
        "iif(EXISTS (SELECT 1 FROM messages_above_marks WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3), NULL, 0)"

    let db: Database
    let partition: PartitionID
    let key: Int64

    func add(to message: inout Message, _ query: MessageQuery, _ related: RelatedRows?) throws {
        guard case .events(message.sender) = query.wanted, try !isCounted(message.seq, for: message.sender) else {
            return
        }
        AboveMark.add(to: &message.details)
    }

    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool { try uncounted(in: seq...seq, for: user) == 0 }

    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64 {
        // SQLite skips the messages of others that count, which after an import can be all of a long history.
        let sql = """
            SELECT seq, sender, counts_for_others FROM messages_above_marks
            WHERE conversation = ? AND seq BETWEEN ? AND ? AND (sender = ? OR NOT counts_for_others)
            """
        let rows = try db.rows(sql, key, range.lowerBound, range.upperBound, user)
        var count: UInt64 = 0
        while let row = try rows.next() {
            var message = try Attention.Subject(seq: row.bits(0), sender: UserID(row.uuid(1)))
            message.isVoid = try row.integer(2) == 0
            if Attention(to: message, of: Attention.Member(user)) == .nothing { count += 1 }
        }
        return count
    }

    func forget(_ range: ClosedRange<UInt64>) throws {
        try db.run(
            "DELETE FROM messages_above_marks WHERE conversation = ? AND seq BETWEEN ? AND ?", key, range.lowerBound,
            range.upperBound)
    }
}
