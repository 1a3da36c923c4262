internal import RoostCore
internal import RoostModel
import RoostStorage

/// The node's part of `/metrics`.
extension Node {
    private typealias Family = MetricsView.Family
    private typealias Sample = MetricsView.Sample

    package func metrics() async -> MetricsView {
        let ofFeatures = features.all.flatMap(\.metrics)
        return MetricsView(families: sessionFamilies + clusterFamilies + ofFeatures + storageFamilies + cacheFamilies)
    }

    private var sessionFamilies: [Family] {
        let counters = context.counters
        return [
            .gauge("roost_sessions", "Sessions on this node.", Double(users.deviceCount)),
            .counter("roost_sessions_opened_total", "Sessions opened.", counters.sessionsOpened.value),
            .counter(
                "roost_sessions_put_off_total", "Sessions told to come back later, because too many came at once.",
                counters.sessionsPutOff.value),
            .counter(
                "roost_sessions_revoked_total", "Sessions ended because their token was revoked.",
                counters.sessionsRevoked.value),
            .counter(
                "roost_sends_limited_total", "Sends refused because a device or user was too fast.",
                counters.sendsLimited.value),
            .counter(
                "roost_sessions_replaced_total", "Sessions ended by a newer one of their device.",
                counters.sessionsReplaced.value),
            .counter("roost_frames_received_total", "Client frames received.", counters.framesReceived.value),
            .counter("roost_frames_rejected_total", "Client frames that broke a rule.", counters.framesRejected.value),
            .counter(
                "roost_messages_accepted_total", "Sends of this node's sessions that were committed.",
                counters.accepted.value),
            .counter("roost_messages_delivered_total", "Messages written to sessions.", counters.delivered.value),
            .counter(
                "roost_messages_redelivered_total", "Delivered messages that were read from the log, not streamed.",
                counters.redelivered.value),
            .counter("roost_messages_acknowledged_total", "Deliveries acknowledged.", counters.acknowledged.value),
            .counter("roost_presence_told_total", "Presence frames written to sessions.", counters.presenceTold.value),
            .gauge(
                "roost_presence_subscriptions", "Pairs of a session here and a user it watches.",
                Double(watchers.watch.subscriptions)),
            .counter("roost_sends_unavailable_total", "Sends whose outcome is unknown.", counters.unavailable.value),
            .counter("roost_elections_total", "Elections this node stood in.", counters.elections.value),
            .counter("roost_deaths_total", "Times this node declared another one dead.", counters.deaths.value),
            .counter("roost_proposals_resent_total", "Proposals and reads sent again.", counters.proposalsResent.value),
            .counter("roost_streams_reopened_total", "IncomingStreams opened again.", counters.streamsReopened.value),
            .counter("roost_stream_gaps_total", "Gaps noticed in streams.", counters.streamGaps.value),
            .counter(
                "roost_catch_up_bytes_total", "Bytes sent to replicas that were far behind.",
                counters.catchUpBytes.value),
            .gauge(
                "roost_replicas_unfilled", "Replicas here that are being filled and have no vote.",
                Double(mover.unfilled)),
            .gauge(
                "roost_problems", "Problems that need an operator; roost doctor names them.", Double(problems.count)),
            .gauge("roost_calls_pending", "Proposals and reads not yet answered.", Double(leaders.unanswered)),
        ]
    }

    private var clusterFamilies: [Family] {
        let (me, links) = (context.id, context.transport.linkInfo())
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
            .gauge("roost_raft_hibernating", "1 if the group is hibernating.", perPartition { $0.hibernating ? 1 : 0 }),
            .gauge("roost_link_up", "1 if the link to the peer is up.", perLink { $0.connected ? 1 : 0 }),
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
        let (metrics, view, counters) = (context.storage.metrics(), storageView, context.counters)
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
            .counter(
                "roost_internal_errors_total", "Database reads and writes that failed because of a bug.",
                counters.internalErrors.value),
            .gauge("roost_storage_full", "1 while the disk is full or read-only.", view.isFull ? 1 : 0),
            .counter("roost_storage_damaged_rows_total", "Rows found damaged.", view.damagedRows),
            .counter("roost_storage_repaired_rows_total", "Damaged rows that were repaired.", view.repairedRows),
            .gauge(
                "roost_storage_waiting_rows", "Damaged rows of the log not yet repaired from another replica.",
                Double(view.waitingRows)),
            .counter(
                "roost_storage_rebuilt_partitions_total", "Partitions whose tables were rebuilt from the log.",
                view.statesRebuilt),
            .counter("roost_scrub_rows_total", "Rows read and checked in the background.", view.scrubbedRows),
            .gauge("roost_scrub_progress", "Part of the pass that is done, 0 to 1.", view.scrubProgress),
            .gauge(
                "roost_scrub_last_pass_timestamp_seconds",
                "When the last full scrub ended; 0 if none has since the start.",
                Double(view.lastScrubAt ?? 0) / 1e6),
            .counter(
                "roost_retention_floors_raised_total", "Times that the floor of a conversation here was raised.",
                counters.floorsRaised.value),
            .counter(
                "roost_retention_messages_removed_total", "Messages here whose content was removed.",
                counters.messagesRemoved.value),
            .counter(
                "roost_retention_ids_forgotten_total", "Removed messages here whose ids are no longer known.",
                counters.idsForgotten.value),
            .counter(
                "roost_storage_given_back_bytes_total", "Bytes of the database given back to the file system.",
                context.storage.store.bytesGivenBack),
            .gauge("roost_storage_size_bytes", "Size of the database at the last scrub step.", Double(scrub.bytes)),
        ]
    }

    private var cacheFamilies: [Family] {
        [
            .gauge(
                "roost_cache_bytes", "Estimated size of the accounts and conversations in memory.", Double(caches.bytes)
            ),
            .counter(
                "roost_cache_rows_read_total", "Rows read to load accounts and conversations; a lookup counts as 16.",
                context.counters.stateRowsRead.value),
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
