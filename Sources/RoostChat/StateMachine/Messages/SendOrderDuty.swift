package import RoostCore

/// Forgets the last sends of sessions up to an index. Otherwise they go only once enough entries have followed, and so
/// never in a partition that has gone quiet.
package struct ExpireSendOrdersCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var through: UInt64
    package init(through: UInt64) { self.through = through }

    /// Each replica deletes their rows in one transaction.
    private static let rowsAnEntry = 2_000

    package static let tag = CommandTag(60, "expireSendOrders")
    package var home: HomePartition { .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.through }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for _ in 0..<Self.rowsAnEntry {
            guard let row = state.sendOrders.expire(before: min(through, state.appliedIndex) + 1) else { break }
            output.changes.append(.sendOrderExpired(session: row.session, conversation: row.conversation))
        }
        return .done
    }
}

/// Proposes `ExpireSendOrdersCommand` for the sends that are an hour old, or as old as retention lets an id get. They
/// only shut out stragglers, which live for seconds.
package struct SendOrderDuty: Duty {
    package struct Answer: Sendable {}

    private static let lifetimeSeconds = 30...3_600
    private static let nanosecondsBetweenMarks: UInt64 = 10_000_000_000

    /// In nanoseconds.
    private let lifetime: UInt64
    /// When the log had reached which index, ascending: at most 360.
    private var marks: [(time: UInt64, index: UInt64)] = []
    /// The index of the last mark that is old enough.
    private var expired: UInt64 = 0
    private var isProposing = false

    /// - Parameter idSeconds: for how long a message's id is known; nil for ever.
    package init(idSeconds: Int?) {
        let allowed = Self.lifetimeSeconds
        lifetime = UInt64(min(max(idSeconds ?? .max, allowed.lowerBound), allowed.upperBound)) * 1_000_000_000
    }

    package mutating func takeOver(from former: Self) { (marks, expired) = (former.marks, former.expired) }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .applied: break
        case .answered: isProposing = false
        case .tick:
            if marks.last.map({ $0.time + Self.nanosecondsBetweenMarks <= now.monotonic }) ?? true {
                marks.append((now.monotonic, state.appliedIndex))
            }
            while let mark = marks.first, mark.time + lifetime <= now.monotonic { expired = marks.removeFirst().index }
            guard !isProposing, let oldest = state.sendOrders.oldestIndex, oldest <= expired else { return }
            isProposing = true
            let command = Command(ExpireSendOrdersCommand(through: expired))
            effects.append(.propose(command, to: state.partition, then: Answer()))
        }
    }
}
