internal import DequeModule
import RoostChat

/// Proposes the log entries by which retention removes old messages, for all partitions that this node leads.
///
/// The entries under way never cover more messages than one full entry would. So however many partitions have a
/// backlog, a sender's commit waits for little removal work, and the disks set the pace.
final class RemovalQueue: NodePart {
    /// The pause after a full entry, in nanoseconds, which leaves the disk to new messages. Smaller entries are
    /// followed by a shorter pause.
    private static let pause: UInt64 = 10_000_000

    let life: NodeLife
    private let leaders: LeaderCalls
    /// The entries that are not proposed yet. The queue stays short, because each partition's `RetentionDuty` waits for
    /// the result of one entry before it adds another.
    private var waiting = Deque<(entry: RetentionDuty.Errand, answer: @Sendable (RetentionDuty.Answer) -> Void)>()
    /// How many more messages the entries under way may cover.
    private var room = RetentionDuty.messagesAnEntry

    init(_ life: NodeLife, _ leaders: LeaderCalls) {
        self.life = life
        self.leaders = leaders
    }
    static func of(_ node: isolated Node) -> RemovalQueue { node.features.removals }

    func assignment(holders: [any RetentionHolder]) -> Assignment<RetentionDuty> {
        let durability = configuration.durability
        let duty = RetentionDuty(
            seconds: durability.retentionSeconds, idSeconds: durability.idRetentionSeconds, holders: holders)
        return Assignment(duty) { [node = life.handle] entry, answer in
            node.onCore {
                Self.of($0).waiting.append((entry, answer))
                Self.of($0).propose()
            }
        }
    }

    private func propose() {
        while let (entry, answer) = waiting.first, entry.messages <= room {
            waiting.removeFirst()
            room -= entry.messages
            let decided = callback { (me, outcome: CallOutcome) in
                me.schedule(after: Self.pause * entry.messages / RetentionDuty.messagesAnEntry) {
                    $0.room += entry.messages
                    $0.propose()
                }
                answer(outcome.result == .done ? .ready : .failed)
            }
            leaders.call(.propose(entry.command), decided)
        }
    }
}
