/// Decides in each tick of 100 ms which replicas *flush*, that is, hand the table rows that their applied entries have
/// changed to the writer.
///
/// A commit writes a whole page of each table that it touches, however few its rows are. A *quiet* node therefore
/// gathers the rows of all its replicas (docs/internals/decisions/0049-the-cost-of-a-message.md). A node is quiet if it
/// is the cluster's only node, and few rows are waiting.
///
/// On a quiet node, the first read of a conversation within 5 s of a message waits for a sync, because the rows that it
/// needs are written first. After a crash, such a node applies up to 5 s of entries again.
struct RowPace: Sendable {
    enum Flush: Sendable {
        /// The replicas take turns, so that each flushes once a second, and no commit is large.
        case inTurn
        /// Only those replicas flush whose rows are urgent or too many to wait (`RowBacklog.isDue`).
        case due
        case all
    }

    /// A quiet node flushes all replicas once in this many ticks, which is 5 s.
    static let period: UInt64 = 50
    /// A node on which this many rows are waiting is not quiet.
    static let maxRows: Int = 256

    /// Whether the node is quiet. This becomes true only in a tick that flushes all replicas, so that no row can miss
    /// both its replica's turn and the end of the period.
    private(set) var isQuiet: Bool = false

    /// Returns which replicas flush in this tick.
    /// - Parameter waitingRows: counts the rows of all replicas that the writer does not have yet.
    mutating func tick(_ tick: UInt64, isAlone: Bool, waitingRows: () -> Int) -> Flush {
        let endsPeriod = tick.isMultiple(of: Self.period)
        isQuiet = isAlone && (isQuiet || endsPeriod) && waitingRows() < Self.maxRows
        guard isQuiet else { return .inTurn }
        return endsPeriod ? .all : .due
    }
}
