import Logging
import RoostChat
internal import RoostCore

/// How this node goes. It drains: sessions are asked to go elsewhere, leaderships are handed over, then it says
/// goodbye. If it leaves the cluster for good, it also waits until its replicas have moved.
final class Departure: NodePart {
    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let users: Users
    private let entrance: Entrance
    private let acks: Acknowledgements
    private let gossip: Gossip
    private let ring: RingKeeper
    /// Called once when this node has left the cluster: the process ends.
    private let onLeft: @Sendable () -> Void

    private var waiters: [CheckedContinuation<Void, Never>] = []
    /// The time is up.
    private var isOverdue = false
    private var isPolling = false
    /// Drained, and saying goodbye.
    private var isParting = false
    private(set) var isRemoved = false
    /// The last logged number of remaining replicas.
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
        // Stopped meanwhile: there is nobody left to say goodbye to.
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
        // Peers must hear this before any leadership transfer.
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

    /// Called repeatedly while draining: a transfer may fail, or this node may be re-elected. If all other nodes are
    /// draining too, there is no target.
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

    /// Twice a second: sessions and leaderships go first, then the replicas go, then it is removed.
    /// - Parameter hasHandedOver: whether the other nodes have what is kept here beside the replicas.
    func leaveOn(hasHandedOver: () -> Bool) {
        guard ring[me]?.state == .leaving, !life.hasFailed else { return }
        if life.phase != .draining {
            guard life.phase == .serving || life.phase == .starting && replicas.loading.isEmpty else { return }
            // It keeps its clients until most of the nodes that are to hold each of its partitions are up.
            let heirs: [[NodeID]] = replicas.all.map { ring.holders(of: $0.id) }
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

    /// A peer says that this node was removed. It may have missed that the node joined again, so that counts only if no
    /// other peer takes the node for a member. A blank node keeps waiting, because the peer may be a forgotten node of a
    /// cluster that has since been restored.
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
