package import RoostCore

/// A background job of a partition's leader, such as removing expired messages. A duty does no I/O: it receives events,
/// and returns effects that the partition carries out.
///
/// The partition creates its duties when it is elected. Once it is deposed it tells them nothing more, not even the
/// results that they wait for. So a duty lasts for one term, and whatever must outlast that belongs in the log.
package protocol Duty: Sendable {
    /// The type in which the results of the duty's effects come back to it.
    associatedtype Answer: Sendable = Never
    /// The type of the work that the duty hands to its feature's code at the node, such as events to post to a webhook.
    associatedtype Errand: Sendable = Never

    /// How often the duty gets `.tick`. The default is once a second.
    var pace: DutyPace { get }
    /// Returns whether the duty wants `.applied` for these entries. This is called for every message, so it must be
    /// cheap.
    func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool
    /// Takes over the progress of the earlier term's duty. It is called before `.elected` if this replica has led
    /// before. A sweep should continue where it was, or it would never reach its end in a partition whose terms are
    /// short.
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
    /// The replica has become the leader. This is the first event, and nothing has been proposed in this term yet.
    case elected
    case applied(ApplyOutput)
    /// Time has passed. This event comes as often as the duty's `pace` says.
    case tick
    case answered(Answer)
}

package enum DutyEffect<Answer: Sendable, Errand: Sendable>: Sendable {
    /// Proposes a command and reports its result. If no partition is given, the command goes to its home partition.
    case decide(Command, in: PartitionID? = nil, then: @Sendable (CommandResult) -> Answer?)
    /// Appends a command to this leader's log, ahead of everything that is proposed later. It is ignored while the
    /// duty's previous append is under way, or if some node is too old to read the command.
    case append(Command)
    /// Sends a read to a partition's leader. Use `ask`, which also decodes the result.
    case call(ReadRequest, to: PartitionID?, then: @Sendable (ReadAnswer) -> Answer)
    /// Reports `then` once leadership is proven and everything that former leaders committed is applied, or else
    /// `failed`.
    case proveLeadership(then: Answer, failed: Answer)
    /// Runs the steps of a read at this replica.
    case read(ReadStep<Answer>, failed: Answer?)
    /// Finds out whether each of these devices is connected to any node.
    case findOnline([DeviceSighting], then: @Sendable ([Bool]) -> Answer)
    case wake(afterMilliseconds: Int, Answer)
    /// Hands work to the duty's feature at the node.
    case hand(Errand)

    /// Proposes a command, and reports `answer` whatever the command's result is.
    static func propose(_ command: Command, to partition: PartitionID? = nil, then answer: Answer? = nil) -> Self {
        .decide(command, in: partition) { _ in answer }
    }

    /// Sends a read to a partition's leader. If no partition is given, the read goes to its home partition.
    static func ask<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID? = nil,
        then answer: @escaping @Sendable (Result<Read.Answer, Rejection>) -> Answer
    ) -> Self {
        .call(read.request, to: partition) { answer(read.result($0)) }
    }

    /// Runs `job` on a reader thread, once the tables are as up to date as `freshness` demands.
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

    /// Returns whether a duty with this pace runs in this tick.
    /// - Parameter place: the position of the duty's replica among the node's replicas.
    package func isDue(at tick: UInt64, place: Int) -> Bool {
        switch self {
        case .never: false
        case .every(let ticks): tick % ticks == UInt64(place) % ticks
        }
    }
}

/// The leader's clocks. All but `monotonic` are in microseconds since 1970.
package struct DutyTime: Sendable {
    /// The node's monotonic clock, in nanoseconds.
    package var monotonic: UInt64
    /// The time by this machine's clock, however wrong that is.
    package var wall: Int64
    /// The time by this machine's clock, or by the other nodes' clocks if this machine's is wrong.
    package var cluster: Int64
    /// The time that decides what is old enough to remove. It is nil until this node's clock has been compared with a
    /// peer's.
    package var removal: Int64?

    package init(monotonic: UInt64, wall: Int64, cluster: Int64, removal: Int64?) {
        self.monotonic = monotonic
        self.wall = wall
        self.cluster = cluster
        self.removal = removal
    }
}
