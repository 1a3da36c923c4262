import Logging
import RoostChat
internal import RoostCore

/// Shuts this node down gracefully. The node first *drains*: it asks its clients to connect elsewhere, and hands over
/// its leaderships. Then it says goodbye to the other nodes by gossip. If it leaves the cluster for good, it also waits
/// until its replicas have moved.
final class Departure: NodePart {
    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let users: Users
    private let entrance: Entrance
    private let acks: Acknowledgements
    private let gossip: Gossip
    private let ring: RingKeeper
    /// Called once when this node has left the cluster, to end the process.
    private let onLeft: @Sendable () -> Void

    private var waiters: [CheckedContinuation<Void, Never>] = []
    /// Whether the time allowed for draining has passed.
    private var isOverdue = false
    private var isPolling = false
    /// Whether the node has finished draining, and is waiting for its goodbye to be sent.
    private var isParting = false
    private(set) var isRemoved = false
    /// The number of remaining replicas that was last logged.
    private var saidReplicas = -1

    init(
        _ life: NodeLife, _ links: Links, _ replicas: Replicas, _ users: Users, _ entrance: Entrance, _ gossip: Gossip,
        _ acks: Acknowledgements, _ ring: RingKeeper, onLeft: @escaping @Sendable () -> Void
    ) {
        self.life = life
        self.links = links
        self.replicas = replicas
        self.users = users
        self.entrance = entrance
        self.gossip = gossip
        self.acks = acks
        self.ring = ring
        self.onLeft = onLeft
    }

    static func of(_ node: isolated Node) -> Departure { node.departure }

    // MARK: Draining

    func drain(on node: isolated Node) async {
        guard life.phase != .draining || ring.isLeaving else { return }
        if life.phase != .draining { beginDraining() }
        await withCheckedContinuation { continuation in
            waiters.append(continuation)
            schedule(afterMilliseconds: configuration.timing.drainMilliseconds) {
                $0.isOverdue = true
                $0.checkDrained()
            }
            checkDrained()
        }
        // If the node was stopped meanwhile, it has no peers left to say goodbye to.
        guard !life.isStopped else { return }
        acks.send()
        gossip.tell(.leave)
        // Allow a moment for the goodbye, the last acknowledgements and the last writes.
        isParting = true
        await withCheckedContinuation { continuation in
            waiters.append(continuation)
            schedule(afterMilliseconds: 300) { $0.endWaiting() }
        }
    }

    /// Refuses new sessions, closes existing ones and hands over leaderships.
    private func beginDraining() {
        life.phase = .draining
        entrance.endWaiting()
        context.logger.notice(
            "draining", metadata: ["leads": "\(replicas.led.count)", "sessions": "\(users.deviceCount)"])
        replicas.tell(.draining(me))
        // The peers must learn that this node is draining before any leadership is transferred.
        links.broadcast(control: .draining)
        handOverLeaderships()
        // Spread the closes over half of the drain time, so that the other nodes are not flooded.
        let slots = users.allDevices.map(\.slot)
        let pace = max(1, slots.count / max(1, configuration.timing.drainMilliseconds / 2 / 20) + 1)
        closePaced(slots[...], pace: pace)
    }

    private func closePaced(_ slots: ArraySlice<UInt32>, pace: Int) {
        for slot in slots.prefix(pace) { users.device(slot)?.onCore { $0.sendElsewhere() } }
        let rest = slots.dropFirst(pace)
        guard !rest.isEmpty else { return }
        schedule(afterMilliseconds: 20) { $0.closePaced(rest, pace: pace) }
    }

    /// Transfers this node's leaderships to other nodes. It is called repeatedly while draining, because a transfer may
    /// fail, or this node may be re-elected. If all other nodes are draining too, nothing is transferred.
    func handOverLeaderships() {
        guard life.phase == .draining else { return }
        for partition in replicas.all {
            partition.onCore { partition in
                guard partition.isLeader, !partition.raft.isTransferring,
                    let target = partition.raft.bestTransferTarget, partition.hasNothingWaiting()
                else { return }
                partition.receive(.transferLeadership(to: target))
            }
        }
    }

    /// Finishes the drain once sessions are closed and leaderships handed over, or the time is up.
    func checkDrained() {
        guard life.phase == .draining, !waiters.isEmpty, !isParting else { return }
        let isLeading = replicas.led.contains { $0.onCore { $0.raft.bestTransferTarget != nil } }
        guard !isOverdue, users.deviceCount > 0 || isLeading else { return endWaiting() }
        guard !exchange(&isPolling, with: true) else { return }
        handOverLeaderships()
        schedule(afterMilliseconds: 50) {
            $0.isPolling = false
            $0.checkDrained()
        }
    }

    func endWaiting() { for waiter in exchange(&waiters, with: []) { waiter.resume() } }

    // MARK: Leaving

    /// Takes the next step of leaving the cluster, if an operator has asked for that. The node first gives up its
    /// sessions and leaderships, then waits until its replicas have moved, and then proposes its own removal. Called
    /// twice a second.
    /// - Parameter hasHandedOver: returns whether the other nodes have the data that this node keeps outside its
    ///   replicas, such as files.
    func leaveOn(hasHandedOver: () -> Bool) {
        guard ring[me]?.state == .leaving, !life.hasFailed else { return }
        if life.phase != .draining {
            guard life.phase == .serving || life.phase == .starting && replicas.loading.isEmpty else { return }
            // The node keeps its clients until, for each of its partitions, most of the nodes that are to hold it are
            // up.
            let heirs = replicas.all.map { ring.holders(of: $0.id) }
            guard heirs.allSatisfy({ $0.count(where: links.isUp) * 2 > $0.count }) else { return }
            context.logger.notice("this node is leaving the cluster: its replicas move to the other nodes")
            beginDraining()
        }
        let count = replicas.all.count
        if exchange(&saidReplicas, with: count) != count {
            context.logger.notice("leaving", metadata: ["replicas": "\(count)", "sessions": "\(users.deviceCount)"])
        }
        guard count == 0, replicas.loading.isEmpty, users.deviceCount == 0, hasHandedOver() else { return }
        ring.propose(Command(RingChange.remove(me)), whenDone: callback { $0.wasRemoved() })
    }

    /// Called when a peer refuses a link because it believes that this node was removed. The peer may have missed that
    /// the node joined again, so the refusal counts only if no other peer accepts a link. A node without data keeps
    /// waiting, because the peer may be a forgotten node of a cluster that has since been restored.
    func refusedAsRemoved() {
        schedule(afterMilliseconds: 1_000) { if $0.ring.record != nil, $0.links.linked.isEmpty { $0.wasRemoved() } }
    }

    func wasRemoved() {
        guard !isRemoved, !life.isStopped else { return }
        isRemoved = true
        guard ring.isLeaving else {
            return life.fail(
                "this node was removed from the cluster. Keep its data directory until roost doctor finds no problem. "
                    + "To join again, start it with an empty one and --join; otherwise remove it from cluster.json"
            )
        }
        context.logger.notice("left the cluster")
        gossip.tell(.leave)
        // Allow a moment for the goodbye to be sent.
        schedule(afterMilliseconds: 300) { if !$0.life.isStopped { $0.onLeft() } }
    }
}
