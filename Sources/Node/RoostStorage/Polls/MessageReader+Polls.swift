import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

extension MessageReader {
    /// If the reader has left the conversation and the message's poll has changed since, replaces the poll's totals
    /// with those that it had when the reader left.
    func showFrozenTotals(in message: inout Message, _ query: MessageQuery) throws {
        let sql = FrozenTotals.table.select("conversation = ? AND target = ? AND left_at >= ? ORDER BY seq")
        guard message.details?.poll != nil, let row = try db.rows(sql, key, message.seq, query.changesEnd).next() else {
            return
        }
        try row.check(FrozenTotals.table, of: partition)
        let totals = try PollChange(counts: FrozenTotals(columns: row, in: message.conversation).counts)
        let votes = TallyRows(table: PollChange.table, db: db, partition: partition, key: key)
        let own: [String] = try query.wanted.reader.map { try votes.values(of: $0, for: message.seq) } ?? []
        totals.show(in: &message) { own }
    }
}
