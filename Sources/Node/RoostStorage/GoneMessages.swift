import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// Counts the messages of one conversation that are *gone*: they are deleted, or have expired and are about to be
/// deleted. A channel with disappearing messages has very many, so SQLite counts them without returning their rows.
///
/// In the statements, ?1 is the conversation, ?2 and ?3 are the first and the last seq, and ?4 is the time.
struct GoneMessages {
    let db: Database
    let key: Int64
    let time: Int64

    private static let seqsPerBlock: UInt64 = 4_096
    private static let deleted: String = """
        SELECT target AS seq FROM message_changes INDEXED BY deleted_messages
        WHERE conversation = ?1 AND kind = \(ChangeKind.delete.rawValue) AND target BETWEEN ?2 AND ?3
        """
    /// A message leaves the table `expiring` when it is deleted, so none is both in `deleted` and here.
    private static let expired: String =
        "SELECT seq FROM expiring WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 AND expires_at <= ?4"
    private static let selectCount: String =
        "SELECT (SELECT count(*) FROM (\(deleted))) + (SELECT count(*) FROM (\(expired)))"

    /// Returns the SQL condition that the message with this seq is gone.
    static func isGone(_ seq: String) -> String {
        """
        (EXISTS (
            SELECT 1 FROM message_changes WHERE conversation = ?1 AND target = \(seq) AND kind = \(ChangeKind.delete.rawValue))
        OR EXISTS (SELECT 1 FROM expiring WHERE conversation = ?1 AND seq = \(seq) AND expires_at <= ?4))
        """
    }

    func contains(_ seq: UInt64) throws -> Bool { try count(in: seq...seq) > 0 }

    func count(in range: ClosedRange<UInt64>) throws -> UInt64 {
        UInt64(clamping: try db.firstInteger(Self.selectCount, key, range.lowerBound, range.upperBound, time) ?? 0)
    }

    /// Counts the gone messages in the range, except those that one of the extensions does not count for the user.
    func count(in range: ClosedRange<UInt64>, except extensions: [any StoredExtension], for user: UserID) throws
        -> UInt64
    {
        let all = try count(in: range)
        guard all > 0, !extensions.isEmpty else { return all }
        // An extension can only leave out a message for which it has a row.
        let hasRow: [String] = extensions.map {
            "EXISTS (SELECT 1 FROM \(type(of: $0).table.name) WHERE conversation = ?1 AND seq = gone.seq)"
        }
        let sql = """
            SELECT seq FROM (\(Self.deleted) UNION ALL \(Self.expired)) gone WHERE \(hasRow.joined(separator: " OR "))
            """
        let rows = try db.rows(sql, key, range.lowerBound, range.upperBound, time)
        var excepted: UInt64 = 0
        while let seq = try rows.next()?.bits(0) {
            if try !extensions.allSatisfy({ try $0.isCounted(seq, for: user) }) { excepted += 1 }
        }
        return all - min(all, excepted)
    }

    /// Returns the seq of the newest message in the range that is not gone.
    func lastKept(in range: ClosedRange<UInt64>, _ search: SeqSearch) throws -> UInt64? {
        let sql = """
            SELECT seq FROM messages m WHERE conversation = ?1 AND seq BETWEEN ?2 AND ?3 AND target = 0
            AND NOT \(Self.isGone("m.seq")) ORDER BY seq DESC LIMIT 1
            """
        guard let stored = try search.bounds(), stored.overlaps(range) else { return nil }
        let seqs = range.clamped(to: stored)
        // Counting is much cheaper than examining each message, so blocks in which all are gone are skipped.
        var last = seqs.upperBound
        while last >= seqs.lowerBound {
            let first = last - min(last - seqs.lowerBound, Self.seqsPerBlock - 1)
            let hasKept = try search.row(last).number - search.before(first) > count(in: first...last)
            if hasKept, let seq = try db.firstInteger(sql, key, first, last, time) { return UInt64(clamping: seq) }
            last = first - 1
        }
        return nil
    }
}
