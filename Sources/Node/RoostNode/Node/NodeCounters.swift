import Synchronization

/// Counters for `/metrics`. Written on the core executor, read from anywhere.
package final class NodeCounters: Sendable {
    let sessionsOpened = Counter("roost_sessions_opened_total", "Sessions opened.")
    let sessionsPutOff = Counter(
        "roost_sessions_put_off_total", "Sessions told to come back later, because too many came at once.")
    let sessionsRevoked = Counter("roost_sessions_revoked_total", "Sessions ended because their token was revoked.")
    let sessionsOutdated = Counter(
        "roost_sessions_outdated_total", "Sessions ended because they had missed more news than could be repeated.")
    let sendsLimited = Counter("roost_sends_limited_total", "Sends refused because a device or user was too fast.")
    let sessionsReplaced = Counter("roost_sessions_replaced_total", "Sessions ended by a newer one of their device.")
    let framesReceived = Counter("roost_frames_received_total", "Client frames received.")
    let framesRejected = Counter("roost_frames_rejected_total", "Client frames that broke a rule.")
    let accepted = Counter("roost_messages_accepted_total", "Sends of this node's sessions that were committed.")
    let delivered = Counter("roost_messages_delivered_total", "Messages written to sessions.")
    let redelivered = Counter(
        "roost_messages_redelivered_total", "Delivered messages that were read from the log, not streamed.")
    let acknowledged = Counter("roost_messages_acknowledged_total", "Deliveries acknowledged.")
    let presenceTold = Counter("roost_presence_told_total", "Presence frames written to sessions.")
    let unavailable = Counter("roost_sends_unavailable_total", "Sends whose outcome is unknown.")
    let elections = Counter("roost_elections_total", "Elections this node stood in.")
    let failovers = Counter("roost_failover_elections_total", "Elections this node stood in after losing a leader.")
    let deaths = Counter("roost_deaths_total", "Times this node declared another one dead.")
    let proposalsResent = Counter("roost_proposals_resent_total", "Proposals and reads sent again.")
    let streamsReopened = Counter("roost_streams_reopened_total", "Streams opened again.")
    let streamGaps = Counter("roost_stream_gaps_total", "Gaps noticed in streams.")
    let catchUpBytes = Counter("roost_catch_up_bytes_total", "Bytes sent to replicas that were far behind.")
    package let entriesCompacted = Counter("roost_log_compacted_entries_total", "Log entries compacted here.")
    package let snapshotsInstalled = Counter(
        "roost_snapshots_installed_total", "Replicas here that a snapshot has filled.")
    package let snapshotBytes = Counter("roost_snapshot_bytes_total", "Bytes of snapshots installed here.")
    let internalErrors = Counter(
        "roost_internal_errors_total", "Database reads and writes that failed because of a bug.")
    let damagedRows = Counter("roost_storage_damaged_rows_total", "Rows found damaged.")
    let repairedRows = Counter("roost_storage_repaired_rows_total", "Damaged rows that were repaired.")
    package let statesRebuilt = Counter(
        "roost_storage_rebuilt_partitions_total", "Partitions whose tables were found damaged and built anew.")
    let floorsRaised = Counter(
        "roost_retention_floors_raised_total", "Times that the floor of a conversation here was raised.")
    package let messagesRemoved = Counter(
        "roost_retention_messages_removed_total", "Messages here whose content was removed.")
    let idsForgotten = Counter(
        "roost_retention_ids_forgotten_total", "Removed messages here whose ids are no longer known.")
    package let stateRowsRead = Counter(
        "roost_cache_rows_read_total", "Rows read to load accounts and conversations; a lookup counts as 16.")

    var families: [MetricsView.Family] {
        [
            sessionsOpened.family, sessionsPutOff.family, sessionsRevoked.family, sessionsOutdated.family,
            sendsLimited.family,
            sessionsReplaced.family, framesReceived.family, framesRejected.family, accepted.family, delivered.family,
            redelivered.family, acknowledged.family, presenceTold.family, unavailable.family, elections.family,
            failovers.family,
            deaths.family, proposalsResent.family, streamsReopened.family, streamGaps.family, catchUpBytes.family,
            entriesCompacted.family, snapshotsInstalled.family, snapshotBytes.family,
            internalErrors.family, damagedRows.family, repairedRows.family, statesRebuilt.family, floorsRaised.family,
            messagesRemoved.family, idsForgotten.family, stateRowsRead.family,
        ]
    }

    package struct Counter: ~Copyable, Sendable {
        private let name: String
        private let help: String
        private let count = Atomic<UInt64>(0)

        fileprivate init(_ name: String, _ help: String) {
            self.name = name
            self.help = help
        }

        @inline(__always)
        func increment(by amount: UInt64 = 1) { count.wrappingAdd(amount, ordering: .relaxed) }
        package var value: UInt64 { count.load(ordering: .relaxed) }
        fileprivate var family: MetricsView.Family { .counter(name, help, value) }
    }
}
