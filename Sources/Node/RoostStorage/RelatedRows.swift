import GRDB
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel

/// The changes, expiry times, reactions, votes and replies of a *run* of messages, which is a consecutive part of a
/// page of history. One statement reads them for the whole run, where each message would otherwise need several.
struct RelatedRows {
    /// The most messages in a run.
    static let maxMessages: Int = 128
    /// The most replies that are read for a run. If its threads have more, each thread is read separately.
    static let maxReplies: Int = 2_048

    /// The parts of the statement. The first column of each row says which part the row comes from.
    private enum Part: Int64 {
        case seqs, change, expiry, reaction, vote, reply
    }

    /// The seqs of the run, or nil if the run is empty.
    private(set) var seqs: ClosedRange<UInt64>?
    /// The changes of each message. Like the dictionaries below, it is keyed by the message's seq.
    private(set) var changes: [UInt64: MessageReader.Changes] = [:]
    private(set) var expiries: [UInt64: Int64] = [:]
    private var reactions: [UInt64: [String]] = [:]
    private var votes: [UInt64: [String]] = [:]
    private var replies: [UInt64: [ReplyRows.StoredReply]] = [:]
    private var replyCount: Int = 0

    /// Reads the result of a statement that `select(forSeqs:)` has built.
    init(_ rows: RowCursor, of partition: PartitionID) throws {
        while let tagged = try rows.next() {
            let row = tagged.columns(from: 1)
            switch Part(rawValue: try tagged.integer(0)) {
            case .seqs:
                // No checksum covers the lowest and the highest seq. Any damage is detected when the page reads the
                // messages' own rows.
                if let low = try? row.bits(0), let high = try? row.bits(1), low <= high { seqs = low...high }
            case .change:
                try row.check(.messageChanges, of: partition)
                try MessageReader.add(row, to: &changes[row.bits(1), default: [:]])
            case .expiry:
                try row.check(.expiring, of: partition)
                expiries[try row.bits(1)] = try row.integer(3)
            case .reaction:
                try row.check(ReactionChange.table, of: partition)
                reactions[try row.bits(1)] = try TallyRows.values(in: row)
            case .vote:
                try row.check(PollChange.table, of: partition)
                votes[try row.bits(1)] = try TallyRows.values(in: row)
            case .reply:
                replies[try row.bits(0), default: []].append(try ReplyRows.StoredReply(row.columns(from: 1)))
                replyCount += 1
            case nil: break
            }
        }
    }

    /// Returns the reader's own reactions or votes for a message, depending on `table`. Returns nil for any other
    /// table, because it was not read.
    func ownChoice(in table: CheckedTable, for seq: UInt64) -> [String]? {
        switch table {
        case ReactionChange.table: reactions[seq] ?? []
        case PollChange.table: votes[seq] ?? []
        default: nil
        }
    }

    /// Returns all replies to a message, newest first, or nil if the run has more than `maxReplies` replies.
    func replies(to root: UInt64) -> [ReplyRows.StoredReply]? {
        replyCount > Self.maxReplies ? nil : replies[root]?.sorted { $0.reply.seq > $1.reply.seq } ?? []
    }

    /// Returns the statement that reads the related rows for the first ?6 seqs that the query `seqs` selects, in the
    /// conversation ?2 and for the reader ?7. Replies are read if ?8 is true, changes if ?9 is true, and expiry times
    /// if ?10 is true.
    static func select(forSeqs seqs: String) -> String {
        func rows(_ table: CheckedTable, where condition: String) -> ([String], String) {
            let columns = (table.columns + ["crc"]).map { "t.\($0)" }
            let key = "t.conversation = ?2 AND t.\(table.columns[1]) = run.seq"
            return (columns, "run CROSS JOIN \(table.name) t WHERE \(key) AND \(condition)")
        }
        let replyColumns = ["r.root"] + ReplyRows.StoredReply.columns(conversation: "?2")
        let replies = """
            run CROSS JOIN thread_replies r INDEXED BY thread_replies_by_root
            WHERE r.conversation = ?2 AND r.root = run.seq AND ?8
            """
        let parts: [(Part, (columns: [String], source: String))] = [
            (.seqs, (["min(seq)", "max(seq)"], "run")),
            (.change, rows(.messageChanges, where: "?9")),
            (.expiry, rows(.expiring, where: "?10")),
            (.reaction, rows(ReactionChange.table, where: "t.user = ?7 AND ?9")),
            (.vote, rows(PollChange.table, where: "t.user = ?7 AND ?9")),
            (.reply, (replyColumns, replies)),
        ]
        let width = parts.map { $0.1.columns.count }.max() ?? 0
        let selects = parts.map { part, rows in
            let columns = rows.columns + Array(repeating: "NULL", count: width - rows.columns.count)
            let select = "SELECT \(part.rawValue), \(columns.joined(separator: ", ")) FROM \(rows.source)"
            return part == .reply ? "SELECT * FROM (\(select) LIMIT \(maxReplies + 1))" : select
        }
        return "WITH run AS MATERIALIZED (\(seqs) LIMIT ?6) " + selects.joined(separator: " UNION ALL ")
    }
}
