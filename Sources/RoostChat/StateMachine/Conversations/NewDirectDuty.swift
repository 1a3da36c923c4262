internal import DequeModule
internal import RoostCore
internal import RoostModel

/// A job of the partition's leader, which compares each new direct conversation with its members' accounts and corrects
/// it.
///
/// When a user blocks another, that is written to their account first, and then to the conversation if it exists.
/// Without this job, a block would be lost if it is made after the sender's node has checked the account, but before
/// the first message has created the conversation.
package struct NewDirectDuty: Duty {
    package typealias Answer = StepRunner.Answer

    /// The most sides that wait to be compared. A conversation has two *sides*, each with what it has copied from one
    /// member's account. Further conversations are not compared.
    static let maxWaiting: Int = 20_000
    private static let sidesAtOnce: Int = 512

    private var waiting: Deque<DirectSide> = []
    private var runner: StepRunner?

    package init() {}

    package var pace: DutyPace { .never }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { !output.openedDirect.isEmpty }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .elected, .tick: return
        case .applied(let output): waiting += output.openedDirect.prefix(Self.maxWaiting - waiting.count)
        case .answered(let answer): effects += run(answer, state)
        }
        guard runner?.isDone != false, !waiting.isEmpty else { return }
        let sides = Array(waiting.prefix(Self.sidesAtOnce))
        waiting.removeFirst(sides.count)
        let homes = Dictionary(grouping: sides) { PartitionID(of: $0.user.uuid, count: state.limits.partitions) }
        let steps = homes.sorted { $0.key < $1.key }.map { Self.compare($0.value, withAccountsIn: $0.key) }
        runner = StepRunner(.plan { _ in steps }, settlingMilliseconds: 0)
        effects += run(.woken, state)
    }

    private mutating func run(_ answer: Answer, _ state: PartitionState) -> Effects {
        // The corrections contain nothing random, so the seed does not matter.
        var generator = SeededGenerator(seed: 0)
        return runner?.receive(answer, state, using: &generator) { $0 } ?? []
    }

    /// Corrects the sides to match their accounts. A correction may overwrite a change that the user makes at the same
    /// time, so the accounts are read again until they match what was written.
    private static func compare(_ sides: [DirectSide], withAccountsIn home: PartitionID) -> ReconciliationStep {
        .ask(DirectSidesRead(sides), of: home) { wanted in
            let commands = zip(sides, wanted).flatMap { $0.corrections(toMatch: $1) }
            return commands.isEmpty ? [] : [.apply(commands), compare(wanted, withAccountsIn: home)]
        }
    }
}
