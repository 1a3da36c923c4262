internal import DequeModule
internal import RoostCore
internal import RoostModel

/// A job of the partition's leader, which compares each new direct conversation with its members' accounts and corrects
/// it.
///
/// When a user blocks another, that is written to their account first, and then to the conversation if it exists.
/// Without this job, a block would be lost if it is made after the sender's node has checked the account, but before
/// the first message has created the conversation.
///
/// A leader may fail before it has compared a conversation, so each new leader begins with the newest ones.
package struct NewDirectDuty: Duty {
    package typealias Answer = StepRunner.Answer

    /// The most sides that wait to be compared. A conversation has two *sides*, each with what it has copied from one
    /// member's account. Further conversations are not compared.
    static let maxWaiting: Int = 20_000
    private static let sidesAtOnce: Int = 512
    /// A new leader compares the conversations that were created in this many microseconds before the log's last entry,
    /// up to `maxTakenOver` of them. A comparison usually takes milliseconds.
    private static let takeoverSpan: Int64 = 3_600_000_000
    private static let maxTakenOver: Int = 1_000

    private var waiting: Deque<DirectSide> = []
    private var runner: StepRunner?

    package init() {}

    package var pace: DutyPace { .never }

    package func heeds(_ output: ApplyOutput, _ state: PartitionState) -> Bool { !output.openedDirect.isEmpty }

    package mutating func receive(_ event: Event, _ state: PartitionState, now: DutyTime, into effects: inout Effects) {
        switch event {
        case .tick: return
        case .elected:
            guard state.conversationCount > 0 else { return }
            runner = StepRunner(Self.compareNewest(state), settlingMilliseconds: 0)
            effects += run(.woken, state)
        case .applied(let output): waiting += output.openedDirect.prefix(Self.maxWaiting - waiting.count)
        case .answered(let answer): effects += run(answer, state)
        }
        guard runner?.isDone != false, !waiting.isEmpty else { return }
        let sides = Array(waiting.prefix(Self.sidesAtOnce))
        waiting.removeFirst(sides.count)
        let steps = Self.compare(sides, among: state.limits.partitions)
        runner = StepRunner(.plan { _ in steps }, settlingMilliseconds: 0)
        effects += run(.woken, state)
    }

    private mutating func run(_ answer: Answer, _ state: PartitionState) -> Effects {
        // The corrections contain nothing random, so the seed does not matter.
        var generator = SeededGenerator(seed: 0)
        return runner?.receive(answer, state, using: &generator) { $0 } ?? []
    }

    /// Compares the conversations that former leaders may have left. A side that has already copied a block or a
    /// deletion has lost nothing.
    private static func compareNewest(_ state: PartitionState) -> ReconciliationStep {
        let start = state.lastStamp - takeoverSpan
        let partitions = state.limits.partitions
        return .lookUp { store, partition in
            let sides = try store.directSides(partition: partition, createdSince: start, limit: maxTakenOver)
            return compare(sides.filter { !$0.isBlocking && !$0.isGone }, among: partitions)
        }
    }

    private static func compare(_ sides: [DirectSide], among partitions: Int) -> [ReconciliationStep] {
        Dictionary(grouping: sides) { PartitionID(of: $0.user.uuid, count: partitions) }.sorted { $0.key < $1.key }
            .flatMap { home, sides in sides.chunks(of: sidesAtOnce).map { compare(Array($0), withAccountsIn: home) } }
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
