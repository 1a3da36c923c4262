internal import DequeModule
import RoostChat

/// Proposes the entries of retention for all partitions that this node leads. It has no more under way than would fill one
/// entry, so however many partitions are behind, a sender's commit waits for little, and the disks set the pace.
final class RemovalQueue: NodePart {
    /// After a full entry, in nanoseconds. It leaves the disk to messages.
    private static let pause: UInt64 = 10_000_000

    let life: NodeLife
    private let leaders: LeaderCalls
    /// A duty waits for its answer before it adds another.
    private var waiting = Deque<(entry: RetentionDuty.Errand, answer: @Sendable (RetentionDuty.Answer) -> Void)>()
    /// For how many more messages there may be entries under way.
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
