internal import RoostChat
internal import RoostCore
internal import RoostModel
import RoostStorageAPI

/// Gathers the metrics that the node contributes to the endpoint `/metrics`.
extension Node {
    private typealias Family = MetricsView.Family
    private typealias Sample = MetricsView.Sample

    package func metrics() async -> MetricsView {
        let ofFeatures = features.all.flatMap(\.metrics)
        return MetricsView(
            families: context.counters.families + gauges + clusterFamilies + ofFeatures + storageFamilies)
    }

    private var gauges: [Family] {
        [
            .gauge("roost_sessions", "Sessions on this node.", Double(users.deviceCount)),
            .gauge(
                "roost_presence_subscriptions", "Pairs of a session here and a user it watches.",
                Double(watchers.watch.subscriptions)),
            .gauge(
                "roost_replicas_unfilled", "Replicas here that are being filled and have no vote.",
                Double(mover.unfilled)),
            .gauge(
                "roost_problems", "Problems that need an operator; roost doctor names them.", Double(problems.count)),
            .gauge("roost_calls_pending", "Proposals and reads not yet answered.", Double(leaders.unanswered)),
        ]
    }

    private var clusterFamilies: [Family] {
        let me = context.id
        let links = linkViews
        let views = replicas.all.map { $0.onCore { $0.view() } }
        func perPartition(_ value: (NodeView.PartitionView) -> Double) -> [Sample] {
            views.map { Sample(labels: [("partition", $0.id.description)], value: value($0)) }
        }
        func perLink(_ value: (LinkInfo) -> Double) -> [Sample] {
            links.map { Sample(labels: [("peer", $0.node.name)], value: value($0)) }
        }
        return [
            .gauge("roost_raft_term", "Term of the partition's group.", perPartition { Double($0.term) }),
            .gauge("roost_raft_leader", "1 if this node leads.", perPartition { $0.leader == me ? 1 : 0 }),
            .gauge(
                "roost_raft_lag_entries", "Committed entries not yet applied here.",
                perPartition { Double($0.commitIndex - min($0.commitIndex, $0.appliedIndex)) }),
            .gauge(
                "roost_raft_follower_lag_entries", "Entries the slowest replica lacks, as its leader sees it.",
                views.filter { $0.leader == me }.map { view in
                    let slowest = view.replicas.compactMap(\.matchIndex).min() ?? view.lastIndex
                    return Sample(
                        labels: [("partition", view.id.description)],
                        value: Double(view.lastIndex - min(view.lastIndex, slowest)))
                }),
            .gauge(
                "roost_log_entries", "Entries here that are not compacted yet.",
                Double(replicas.all.reduce(0) { $0 + $1.onCore { $0.raft.lastIndex - $0.raft.baseIndex } })),
            .gauge(
                "roost_replicas_without_state", "Replicas here that wait for a snapshot.",
                Double(keeper.refills.partitions.count)),
            .gauge(
                "roost_snapshot_missing_pieces", "Pieces that the snapshots being installed here still lack.",
                keeper.refills.installations.reduce(0) { $0 + Double($1.header.pieces) - Double($1.pieces) }),
            .gauge("roost_raft_hibernating", "1 if the group is hibernating.", perPartition { $0.hibernating ? 1 : 0 }),
            .gauge("roost_link_up", "1 if the link to the peer is up.", perLink { $0.connected ? 1 : 0 }),
            .gauge(
                "roost_link_relayed", "1 while frames for the peer go through a third node.",
                perLink { $0.isRelayed ? 1 : 0 }),
            .gauge("roost_link_queue_bytes", "Bytes waiting for the peer.", perLink { Double($0.queuedBytes) }),
            .gauge(
                "roost_link_round_trip_seconds", "Last round trip.",
                perLink { Double($0.roundTripMicroseconds ?? 0) / 1e6 }),
            .gauge("roost_link_bytes_in", "Bytes received on the link.", perLink { Double($0.bytesIn) }),
            .gauge("roost_link_bytes_out", "Bytes sent on the link.", perLink { Double($0.bytesOut) }),
            .gauge(
                "roost_clock_skew_seconds",
                "How far this machine's clock is ahead of the other nodes'; 0 if they agree.", Double(clock.skew) / 1e6),
            .gauge(
                "roost_clock_difference_seconds", "How far the peer's clock is ahead of this one.",
                clock.differences.map {
                    Sample(labels: [("peer", $0.node.name)], value: Double($0.ahead) / 1e6)
                }),
            .gauge(
                "roost_swim_local_health",
                "SWIM's local health score: 0 is healthy, and each point lengthens this node's timeouts.",
                Double(gossip.swim.healthScore)),
            .gauge(
                "roost_presence_version", "Version of each node's part of the presence table.",
                gossip.presence.versions.map { Sample(labels: [("node", $0.node.name)], value: Double($0.version)) }),
            .gauge("roost_presence_devices", "Devices online in the cluster.", Double(gossip.presence.onlineDevices)),
        ]
    }

    private var storageFamilies: [Family] {
        let metrics = context.storage.metrics()
        let view = storageView
        return [
            .histogram("roost_commit_batch_writes", "Writes gathered in one transaction.", metrics.batchSize),
            .histogram("roost_commit_seconds", "Time of a transaction with its sync.", metrics.commitSeconds),
            .counter("roost_log_entries_total", "Log entries committed to disk here.", metrics.entries),
            .counter(
                "roost_log_bytes_total", "Payload bytes of the log entries committed to disk here.", metrics.entryBytes),
            .counter("roost_commit_failures_total", "Transactions that failed.", metrics.failedCommits),
            .gauge("roost_storage_queue_writes", "Writes waiting.", Double(metrics.queuedWrites)),
            .gauge("roost_storage_queue_bytes", "Bytes waiting to be written.", Double(metrics.queuedBytes)),
            .gauge("roost_storage_queue_reads", "Reads waiting.", Double(metrics.queuedReads)),
            .gauge("roost_storage_full", "1 while the disk is full or read-only.", view.isFull ? 1 : 0),
            .gauge("roost_storage_stalled", "1 while the disk hangs or is very slow.", view.isStalled ? 1 : 0),
            .gauge(
                "roost_storage_waiting_rows", "Damaged rows of the log not yet repaired from another replica.",
                Double(view.waitingRows)),
            .counter("roost_scrub_rows_total", "Rows read and checked in the background.", view.scrubbedRows),
            .gauge("roost_scrub_progress", "Part of the pass that is done, 0 to 1.", view.scrubProgress),
            .gauge(
                "roost_scrub_last_pass_timestamp_seconds",
                "When the last full scrub ended; 0 if none has since the start.",
                Double(view.lastScrubAt ?? 0) / 1e6),
            .counter(
                "roost_storage_given_back_bytes_total", "Bytes of the database given back to the file system.",
                context.storage.store.bytesGivenBack),
            .gauge("roost_storage_size_bytes", "Size of the database at the last scrub step.", Double(scrub.bytes)),
            .gauge(
                "roost_cache_bytes", "Estimated size of the accounts and conversations in memory.",
                Double(replicas.cachedBytes)),
        ]
    }
}

extension MetricsView.Family {
    fileprivate static func histogram(_ name: String, _ help: String, _ histogram: StorageHistogram) -> Self {
        var samples: [MetricsView.Sample] = []
        var total: UInt64 = 0
        for (index, count) in histogram.counts.enumerated() {
            total += count
            let bound = index < histogram.bounds.count ? "\(histogram.bounds[index])" : "+Inf"
            samples.append(.init(suffix: "_bucket", labels: [("le", bound)], value: Double(total)))
        }
        samples.append(.init(suffix: "_sum", value: histogram.sum))
        samples.append(.init(suffix: "_count", value: Double(total)))
        return Self(name: name, help: help, kind: .histogram, samples: samples)
    }
}
