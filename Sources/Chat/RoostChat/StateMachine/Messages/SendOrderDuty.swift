package import RoostCore

/// Deletes the send-order rows up to the log index `through`. Such a row records a session's last send to a
/// conversation, so that its sends are applied in order. Without this command, a row expires only once enough entries
/// have followed it, which never happens in a partition that has gone quiet.
package struct ExpireSendOrdersCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var through: UInt64
    package init(through: UInt64) { self.through = through }

    /// The most rows that one log entry deletes, because each replica deletes them in one transaction.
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

/// A background job of a partition's leader. It proposes `ExpireSendOrdersCommand` for the rows that are an hour old,
/// or sooner if retention forgets message ids sooner. The rows only serve to reject delayed sends, which are under way
/// for seconds at most.
package struct SendOrderDuty: Duty {
    package struct Answer: Sendable {}

    private static let lifetimeSeconds = 30...3_600
    private static let nanosecondsBetweenMarks: UInt64 = 10_000_000_000

    /// How long a row is kept, in nanoseconds.
    private let lifetime: UInt64
    /// Samples of the applied log index and the time at which it was seen, oldest first. There are at most 360.
    private var marks: [(time: UInt64, index: UInt64)] = []
    /// The index of the newest sample that is older than `lifetime`. Rows up to this index may be deleted.
    private var expired: UInt64 = 0
    private var isProposing = false

    /// - Parameter idSeconds: for how long the partition remembers a message's id, or nil if that is for ever.
    package init(idSeconds: Int?) {
        let allowed = Self.lifetimeSeconds
        lifetime = UInt64(min(max(idSeconds ?? .max, allowed.lowerBound), allowed.upperBound)) * 1_000_000_000
    }

    package mutating func takeOver(from former: Self) {
        marks = former.marks
        expired = former.expired
    }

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
