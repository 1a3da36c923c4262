package import RoostNode
internal import RoostSystem

extension PeerLimits {
    /// Creates the limits of the peer port from `cluster.json`. Connections that have not finished their handshake get
    /// only their share of the process's open files.
    package init(_ limits: ClusterConfig.Limits) {
        self.init(maxQueueBytes: limits.maxLinkQueueBytes)
        let share = FileBudget.current.peerHandshakes
        maxStrangers = min(maxStrangers, share)
        maxHandshakes = min(maxHandshakes, share)
    }
}
