internal import Foundation
internal import Logging
internal import NIOPosix
internal import RoostBackup
internal import RoostChat
internal import RoostCore
internal import RoostNode
internal import RoostPeers
internal import RoostStorage
internal import RoostSystem

/// How a blank node is taken into a cluster that runs.
enum Joining {
    /// Asks to join until admitted, and saves the result. Does nothing if the node already belongs to a cluster.
    /// - Returns: nil if the node was stopped first.
    static func run(
        _ opened: OpenedStore, config: ClusterConfig, own: ClusterConfig.Node, seed: String, secret: ClusterSecret?,
        tls: PeerTLS?, logger: Logger, isStopping: @Sendable () -> Bool
    ) async throws(NodeRunError) -> NodeFacts? {
        var facts = opened.facts
        guard facts.founded == nil else { return facts }
        guard secret != nil || tls != nil else {
            throw NodeRunError(
                .configuration,
                "--join: with security.peer_tls \"off\" the cluster's secret is needed: --cluster-secret-file or "
                    + "security.cluster_secret_file")
        }
        let hello = JoinHello(
            minVersion: PeerFrameCodec.versions.lowerBound, maxVersion: PeerFrameCodec.versions.upperBound,
            cluster: config.cluster, member: RingMember(own, speaks: config.speaks))
        var said = ""
        while !isStopping() {
            switch await JoinClient.ask(
                seed, hello: hello, secret: secret, tls: tls, group: MultiThreadedEventLoopGroup.singleton)
            {
            case .success(let grant):
                facts.founded = grant.record
                facts.ring = grant.ring
                do {
                    try opened.store.saveFacts(facts)
                } catch {
                    throw .opening(error, directory: own.dataDirectory)
                }
                logger.notice("joined cluster \(grant.record.cluster)", metadata: ["ring": "\(grant.ring.version)"])
                return facts
            case .failure(let refusal):
                guard refusal.retry else {
                    throw NodeRunError(.configuration, "--join \(seed): \(refusal.reason)")
                }
                if refusal.reason != said { logger.warning("not accepted yet: \(refusal.reason); still trying") }
                said = refusal.reason
                try? await Task.sleep(for: .seconds(1))
            }
        }
        return nil
    }

    /// A node that joined takes these settings from the cluster, not from its own file.
    static func adapt(_ config: ClusterConfig, to record: FoundingRecord, node: NodeID) -> ClusterConfig {
        guard !record.members.contains(where: { $0.node == node }) else { return config }
        var config = config
        config.cluster = record.cluster
        config.partitions = Int(record.partitions)
        return config
    }
}
