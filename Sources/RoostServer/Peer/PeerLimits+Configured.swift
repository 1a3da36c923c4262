package import RoostNode

extension PeerLimits {
    package init(_ limits: ClusterConfig.Limits) { self.init(maxQueueBytes: limits.maxLinkQueueBytes) }
}
