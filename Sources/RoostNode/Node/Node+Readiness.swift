import Logging
internal import RoostChat
import RoostModel

/// A node that has started serves its clients as soon as it can. It is ready, which tells a rollout to stop the next
/// node, only once it can stand in for that one: it needs a link of its own to every living peer.
extension Node {
    /// How many ticks to wait for those links: twice as long as DNS answers are usually cached.
    private static let patience = 600

    /// Peers that have no link with this node although others reach them, or that have not confirmed their link yet.
    var awaitedPeers: [NodeID] {
        guard !startup.isReady else { return [] }
        return peers.keys.sorted().filter { node in
            guard node != me else { return false }
            if isUp(node) { return neighbours[node]?.reaches.contains(me) != true }
            return neighbours.values.contains { $0.reaches.contains(node) }
        }
    }

    /// Called every tick while the node serves. It stays ready when a link is lost later.
    func checkReady() {
        guard !startup.isReady else { return }
        startup.servingTicks += 1
        let awaited = awaitedPeers
        if !awaited.isEmpty {
            guard startup.servingTicks > Self.patience else { return }
            let names = awaited.map(\.name).joined(separator: ", ")
            context.logger.warning("ready without a link to \(names): stop no other node until it is up")
        }
        startup.isReady = true
        let waiting = startup.waiters
        startup.waiters.removeAll()
        for waiter in waiting { waiter() }
    }

    package func untilReady() async {
        if startup.isReady || phase == .draining { return }
        await withCheckedContinuation { (continuation: CheckedContinuation<Void, Never>) in
            startup.waiters.append { continuation.resume() }
        }
    }

    /// Logs why a start is taking long, once per reason.
    func tellWaiting() {
        guard phase != .draining, let reason = waitingFor, reason != startup.said else { return }
        startup.said = reason
        context.logger.notice("not \(phase == .serving ? "ready" : "serving") yet: \(reason)")
    }

    /// Nil if the node is ready.
    package var waitingFor: String? {
        switch phase {
        case .founding: return founding.waitingFor
        case .starting:
            let leaderless = receivers.filter { $0.leader == nil }.count
            return leaderless > 0 ? "\(leaderless) partitions have no leader yet" : "the first signing key"
        case .draining: return "this node is draining"
        case .serving:
            let names = awaitedPeers.map(\.name).joined(separator: ", ")
            return names.isEmpty ? nil : "no link to \(names) yet"
        }
    }
}
