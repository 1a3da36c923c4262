import RoostChat
import RoostCore

/// Holds back the log entries for *spares*, the followers that a majority does not need, so that many entries share one
/// packet and one sync there.
///
/// When enough followers confirm a partition's newest entries within 5 ms, the others become spares. A spare's appends
/// are held until there is another append for that node, or for at most `spare_delay_ms`. Nothing is held while earlier
/// entries are uncommitted or a needed follower is unreachable, and entries that are not committed after 10 ms go to
/// the spares at once.
///
/// To Raft this is only a slow link, although a spare that lacks entries cannot win the next election. The idea comes
/// from "thrifty" Paxos (Moraru, Andersen and Kaminsky, 2013).
final class Spares: NodePart {
    let life: NodeLife
    private let links: Links
    /// The follower that has confirmed this node's last commit, unless that commit was slow. All partitions that are
    /// led here rely on it, because an entry that must leave at once takes the held entries for its node along.
    private(set) var favourite: NodeID?
    /// The partitions whose held entries are not committed yet, with the times at which they are overdue, in order.
    private var awaited: [(partition: PartitionID, due: UInt64)] = []
    private var alarm = Alarm()

    init(_ life: NodeLife, _ links: Links) {
        self.life = life
        self.links = links
    }

    static func of(_ node: isolated Node) -> Spares { node.spares }

    /// Sends an append to a spare after `spare_delay_ms`, or earlier if the other followers fail to confirm it in time.
    func hold(_ append: RaftEnvelope, for peer: RaftPeer) {
        let now = now
        links.send(append: append, to: peer, by: now + configuration.timing.spareDelay)
        guard !awaited.contains(where: { $0.partition == append.partition }) else { return }
        awaited.append((append.partition, now + configuration.timing.sparePatience))
        setAlarm()
    }

    /// Notes that a partition which is led here has committed entries.
    func committed(in partition: PartitionID, quicklyBy follower: NodeID?) {
        favourite = follower
        awaited.removeAll { $0.partition == partition }
        if awaited.isEmpty { alarm.cancel() }
    }

    /// Sends all held entries now.
    func release() {
        favourite = nil
        awaited = []
        links.releaseAppends()
    }

    func stop() { alarm.cancel() }

    private func setAlarm() {
        guard let due = awaited.first?.due, !alarm.isSet else { return }
        let ring = callback {
            $0.alarm.hasRung()
            if $0.awaited.first?.due ?? .max <= $0.now { $0.release() } else { $0.setAlarm() }
        }
        alarm.set(due, context.clock, ring)
    }
}
