import Logging
internal import RoostChat
internal import RoostCore
import RoostModel

struct DrainState {
    var waiters: [@Sendable () -> Void] = []
    /// The time is up.
    var isOverdue = false
    var isPolling = false
    /// Drained, and saying goodbye.
    var isParting = false
}

/// Draining: sessions are asked to go elsewhere, leaderships are handed over, then the node says goodbye.
extension Node {
    package func drain() async {
        guard phase != .draining || leaving.hasBegun else { return }
        if phase != .draining { beginDraining() }
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            drainState.waiters.append { continuation.resume() }
            schedule(afterMilliseconds: configuration.timing.drainMilliseconds) {
                $0.drainState.isOverdue = true; $0.drained()
            }
            drained()
        }
        // Stopped meanwhile: there is nobody left to say goodbye to.
        guard !peers.isEmpty else { return }
        sendAcks()
        tellSwim(.leave)
        // Allow a moment for the goodbye, the last acknowledgements and the last writes.
        drainState.isParting = true
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            drainState.waiters.append { continuation.resume() }
            schedule(afterMilliseconds: 300) { $0.endDrain() }
        }
    }

    /// Refuses new sessions, closes existing ones and hands over leaderships.
    func beginDraining() {
        phase = .draining
        emptyEntrance()
        let leads = partitions.values.count { $0.onCore { $0.isLeader } }
        context.logger.notice("draining", metadata: ["leads": "\(leads)", "sessions": "\(sessions.count)"])
        for partition in sortedPartitions { partition.onCore { $0.receive(.draining(me)) } }
        // Peers must hear this before any leadership transfer.
        for peer in peers.keys.sorted() where peer != me { send(control: .draining, to: peer) }
        handOverLeaderships()
        // Spread the closes over half of the drain time, so that the other nodes are not flooded.
        let slots = sessions.keys.sorted()
        let pace = max(1, slots.count / max(1, configuration.timing.drainMilliseconds / 2 / 20) + 1)
        closePaced(slots[...], pace: pace)
    }

    private func closePaced(_ slots: ArraySlice<UInt32>, pace: Int) {
        for slot in slots.prefix(pace) {
            sessions[slot]?.session.onCore { $0.close(code: 1012, reason: "this node is draining: connect to another") }
        }
        let rest = slots.dropFirst(pace)
        guard !rest.isEmpty else { return }
        schedule(afterMilliseconds: 20) { $0.closePaced(rest, pace: pace) }
    }

    /// A peer is draining. It must not become leader, even by a transfer that has already begun.
    func draining(_ node: NodeID) {
        neighbours[node, default: Neighbour()].isDraining = true
        for partition in sortedPartitions { partition.onCore { $0.receive(.draining(node)) } }
        if phase == .draining { handOverLeaderships() }
    }

    /// The peer's link is gone. If it is still draining, it says so again on the next link.
    func drainingEnded(_ node: NodeID) {
        guard neighbours[node]?.isDraining == true else { return }
        neighbours[node]?.isDraining = false
        for partition in sortedPartitions { partition.onCore { $0.receive(.drainingEnded(node)) } }
    }

    /// Called repeatedly while draining: a transfer may fail, or this node may be re-elected. If all other nodes are
    /// draining too, there is no target.
    func handOverLeaderships() {
        for partition in sortedPartitions {
            partition.onCore { partition in
                guard partition.isLeader, !partition.raft.isTransferring,
                    let target = partition.raft.bestTransferTarget, partition.hasNothingWaiting()
                else { return }
                partition.receive(.transferLeadership(to: target))
            }
        }
    }

    /// Finishes the drain once sessions are closed and leaderships handed over, or the time is up.
    func drained() {
        guard phase == .draining, !drainState.waiters.isEmpty, !drainState.isParting else { return }
        let leading = partitions.values.contains { partition in
            partition.onCore { $0.isLeader && $0.raft.bestTransferTarget != nil }
        }
        if !drainState.isOverdue && (!sessions.isEmpty || leading) {
            guard !drainState.isPolling else { return }
            drainState.isPolling = true
            handOverLeaderships()
            schedule(afterMilliseconds: 50) {
                $0.drainState.isPolling = false
                $0.drained()
            }
            return
        }
        endDrain()
    }

    private func endDrain() {
        let waiters = drainState.waiters
        drainState.waiters.removeAll()
        for waiter in waiters { waiter() }
    }
}
