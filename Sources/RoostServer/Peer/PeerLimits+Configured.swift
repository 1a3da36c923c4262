package import RoostNode

extension PeerLimits {
    package init(_ limits: ClusterConfig.Limits) {
        self.init(maxQueueBytes: limits.maxLinkQueueBytes)
        let share: Int = FileBudget.current.peerHandshakes
        maxStrangers = min(maxStrangers, share)
        maxHandshakes = min(maxHandshakes, share)
    }
}
