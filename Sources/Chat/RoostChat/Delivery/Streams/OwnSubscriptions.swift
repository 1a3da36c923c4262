internal import OrderedCollections
package import RoostCore

/// Records the partitions to which each session of this node subscribes. A session is identified by its *slot*, a
/// number that is unique on this node. Leaders keep the other side of this in `SubscriptionTable`.
package struct OwnSubscriptions: Sendable {
    /// Sessions that all subscribe to the same partitions, and that can therefore share one call to a leader.
    package typealias Group = (partitions: [PartitionID], sessions: [SubscribedSession])

    private var bySlot: [UInt32: PartitionSet] = [:]
    /// For each partition, the current and recent digests of the sessions that subscribe to it. Comparing a digest with
    /// the leader's shows whether both sides agree.
    private var digests: [DigestHistory]
    /// The subscriptions that were added since the last `takeJoining`, by slot.
    private var joining: [UInt32: (session: SubscribedSession, partitions: PartitionSet)] = [:]

    package init(partitions: Int) { digests = Array(repeating: DigestHistory(), count: partitions) }

    package var hasJoining: Bool { !joining.isEmpty }

    package func partitions(of slot: UInt32) -> PartitionSet { bySlot[slot] ?? PartitionSet() }

    /// Subscribes the session to the partitions. Returns the partitions to which it did not subscribe before.
    package mutating func add(_ session: SubscribedSession, to wanted: PartitionSet, now: UInt64) -> [PartitionID] {
        var own = partitions(of: session.slot)
        let new = wanted.all.filter { !own[$0] && Int($0.value) < digests.count }
        guard !new.isEmpty else { return [] }
        var waiting = joining[session.slot]?.partitions ?? PartitionSet()
        for partition in new {
            own[partition] = true
            waiting[partition] = true
            digests[Int(partition.value)].toggle(session.digest, now: now)
        }
        bySlot[session.slot] = own
        joining[session.slot] = (session, waiting)
        return new
    }

    /// Removes the session, and returns the partitions to which it subscribed.
    package mutating func remove(_ session: SubscribedSession, now: UInt64) -> [PartitionID] {
        joining[session.slot] = nil
        let former = bySlot.removeValue(forKey: session.slot)?.all ?? []
        for partition in former { digests[Int(partition.value)].toggle(session.digest, now: now) }
        return former
    }

    /// Returns whether a leader's digest matches the sessions that subscribe to its partition, or that did so a moment
    /// ago.
    package mutating func matches(_ status: StreamStatus, now: UInt64) -> Bool {
        digests[Int(status.partition.value)].matches(status.digest, now: now)
    }

    /// Returns the sessions that have subscribed to each partition since the last call, sorted by slot.
    package mutating func takeJoining() -> [PartitionID: [SubscribedSession]] {
        Self.byPartition(exchange(&joining, with: [:]).values.sorted { $0.session.slot < $1.session.slot })
    }

    /// Returns, for each wanted partition, those of `sessions` that subscribe to it.
    package func subscribers(
        of wanted: [PartitionID], among sessions: [SubscribedSession]
    ) -> [PartitionID: [SubscribedSession]] {
        Self.byPartition(sessions.map { ($0, partitions(of: $0.slot)) }, among: PartitionSet(wanted))
    }

    /// Groups the partitions that have the same subscribers.
    package static func groups(of partitions: [PartitionID], _ sessions: [PartitionID: [SubscribedSession]]) -> [Group]
    {
        OrderedDictionary(grouping: partitions) { sessions[$0]?.map(\.slot) ?? [] }.values.map {
            (same: [PartitionID]) in
            (same, same.first.flatMap { sessions[$0] } ?? [])
        }
    }

    private static func byPartition(
        _ subscriptions: [(session: SubscribedSession, partitions: PartitionSet)], among wanted: PartitionSet? = nil
    ) -> [PartitionID: [SubscribedSession]] {
        var found: [PartitionID: [SubscribedSession]] = [:]
        for (session, partitions) in subscriptions {
            for partition in partitions.all where wanted?[partition] ?? true {
                found[partition, default: []].append(session)
            }
        }
        return found
    }

    package func checkInvariants(_ sessions: [SubscribedSession]) -> [String] {
        var expected = [UInt64](repeating: 0, count: digests.count)
        for session in sessions {
            for partition in partitions(of: session.slot).all { expected[Int(partition.value)] ^= session.digest }
        }
        return expected == digests.map(\.current) ? [] : ["the digests are not of the sessions that are here"]
    }
}
