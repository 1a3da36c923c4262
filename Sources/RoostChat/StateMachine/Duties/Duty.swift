package import RoostCore

/// Work that a partition's leader does unasked, as a pure machine. The partition makes its duties when it is elected,
/// and tells them nothing more, not even the answers that they wait for, once it is deposed. So a duty lasts for one
/// term, and whatever must outlast it belongs in the log.
package protocol Duty: Sendable {
    /// What its effects come back as.
    associatedtype Answer: Sendable = Never
    /// What it hands to its feature at the node.
    associatedtype Errand: Sendable = Never

    /// Once a second by default.
    var pace: DutyPace { get }
    /// Whether it wants `.applied` for these entries. Every message passes here, so it must be cheap.
    func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool
    /// Called before `.elected` if this replica has led before. A sweep goes on from its place there, or it would never
    /// reach its end in a partition whose terms are short.
    mutating func takeOver(from former: Self)
    mutating func receive(
        _ event: DutyEvent<Answer>, _ state: PartitionState, now: DutyTime,
        into effects: inout [DutyEffect<Answer, Errand>])
}

extension Duty {
    package typealias Event = DutyEvent<Answer>
    package typealias Effects = [DutyEffect<Answer, Errand>]

    package var pace: DutyPace { .every(ticks: 10) }
    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { false }
    package func takeOver(from former: Self) {}
}

package enum DutyEvent<Answer: Sendable> {
    /// The first event. Nothing of this term has been proposed yet.
    case elected
    case applied(ApplyOutput)
    /// At the duty's pace.
    case tick
    case answered(Answer)
}

package enum DutyEffect<Answer: Sendable, Errand: Sendable>: Sendable {
    /// Without a partition, it goes to that of the command.
    case decide(Command, in: PartitionID? = nil, then: @Sendable (CommandResult) -> Answer?)
    /// Into this leader's log, ahead of all that is proposed later. Ignored while the duty's last one is under way, or
    /// some node could not read it.
    case append(Command)
    /// See `ask`.
    case call(ReadRequest, to: PartitionID?, then: @Sendable (ReadAnswer) -> Answer)
    /// Answered once leadership is proven, and all that former leaders committed is applied.
    case proveLeadership(then: Answer, failed: Answer)
    /// Takes the steps of a read at this replica.
    case read(ReadStep<Answer>, failed: Answer?)
    /// Whether each of these devices is connected anywhere.
    case findOnline([DeviceSighting], then: @Sendable ([Bool]) -> Answer)
    case wake(afterMilliseconds: Int, Answer)
    case hand(Errand)

    /// Answered whatever the outcome.
    static func propose(_ command: Command, to partition: PartitionID? = nil, then answer: Answer? = nil) -> Self {
        .decide(command, in: partition) { _ in answer }
    }

    /// Asks a partition's leader; without a partition, that of the read.
    static func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID? = nil,
        then answer: @escaping @Sendable (Result<Read.Answer, Rejection>) -> Answer
    ) -> Self {
        .call(read.request, to: partition) { answer(read.result($0)) }
    }

    /// `job` runs on a reader thread.
    static func lookUp(
        _ freshness: Freshness, failed: Answer?, _ job: @escaping @Sendable (any ChatStore) throws -> Answer
    ) -> Self {
        .read(.lookUp(for: nil, freshness, job), failed: failed)
    }
}

/// How often a duty gets `.tick`. The node ticks every 100 ms, and spreads its replicas over the ticks.
package enum DutyPace: Sendable {
    case never
    case every(ticks: UInt64)

    /// - Parameter place: of the replica among the node's.
    package func isDue(at tick: UInt64, place: Int) -> Bool {
        switch self {
        case .never: false
        case .every(let ticks): tick % ticks == UInt64(place) % ticks
        }
    }
}

/// The leader's clocks. All but the first are in microseconds since 1970.
package struct DutyTime: Sendable {
    /// In nanoseconds.
    package var monotonic: UInt64
    /// By this machine's clock, however wrong.
    package var wall: Int64
    /// By the other nodes' clocks where this one's is wrong.
    package var cluster: Int64
    /// Decides what is old enough to remove. Nil until this clock has been compared with a peer's.
    package var removal: Int64?

    package init(monotonic: UInt64, wall: Int64, cluster: Int64, removal: Int64?) {
        self.monotonic = monotonic
        self.wall = wall
        self.cluster = cluster
        self.removal = removal
    }
}
