/// Decides in each tick which replicas hand their state rows to the writer.
///
/// A commit writes a whole page of each table that it touches, however few its rows are. A *quiet* node therefore gathers
/// the rows of all its replicas ([0082](../../../../docs/internals/decisions/0082-a-quiet-node-writes-little.md)). It is
/// quiet if it is the cluster's only node, and few rows wait.
struct RowPace: Sendable {
    enum Flush: Sendable {
        /// The replicas take turns, so that each has one in a second, and no commit is large.
        case inTurn
        /// Only replicas with rows that are due (`RowBacklog.isDue`) hand them over.
        case due
        case all
    }

    /// A quiet node writes its routine rows once in so many ticks, which is 5 s.
    static let period: UInt64 = 50
    /// A node on which so many rows wait is not quiet.
    static let maxRows: Int = 256

    /// It becomes true only when all rows are flushed, so that no row can miss both its turn and the period's end.
    private(set) var isQuiet: Bool = false

    /// - Parameter waitingRows: counts the rows of all replicas that the writer does not have yet.
    mutating func tick(_ tick: UInt64, isAlone: Bool, waitingRows: () -> Int) -> Flush {
        let endsPeriod = tick.isMultiple(of: Self.period)
        isQuiet = isAlone && (isQuiet || endsPeriod) && waitingRows() < Self.maxRows
        guard isQuiet else { return .inTurn }
        return endsPeriod ? .all : .due
    }
}
