internal import OrderedCollections
package import RoostCore

/// Where the sessions of this node subscribe. `SubscriptionTable` is the leaders' side of it.
package struct OwnSubscriptions: Sendable {
    /// These sessions subscribe to all these partitions, and so can share a request.
    package typealias Group = (partitions: [PartitionID], sessions: [SubscribedSession])

    private var bySlot: [UInt32: PartitionSet] = [:]
    /// By partition.
    private var digests: [DigestHistory]
    /// What was added since the last `takeJoining`, by slot.
    private var joining: [UInt32: (session: SubscribedSession, partitions: PartitionSet)] = [:]

    package init(partitions: Int) { digests = Array(repeating: DigestHistory(), count: partitions) }

    package var hasJoining: Bool { !joining.isEmpty }

    package func partitions(of slot: UInt32) -> PartitionSet { bySlot[slot] ?? PartitionSet() }

    /// Returns those that are new to the session.
    package mutating func add(_ session: SubscribedSession, to wanted: PartitionSet, now: UInt64) -> [PartitionID] {
        var own = partitions(of: session.slot)
        let new = wanted.all.filter { !own[$0] && Int($0.value) < digests.count }
        guard !new.isEmpty else { return [] }
        var waiting = joining[session.slot]?.partitions ?? PartitionSet()
        for partition in new {
            (own[partition], waiting[partition]) = (true, true)
            digests[Int(partition.value)].toggle(session.digest, now: now)
        }
        (bySlot[session.slot], joining[session.slot]) = (own, (session, waiting))
        return new
    }

    /// Returns where it subscribed.
    package mutating func remove(_ session: SubscribedSession, now: UInt64) -> [PartitionID] {
        joining[session.slot] = nil
        let former = bySlot.removeValue(forKey: session.slot)?.all ?? []
        for partition in former { digests[Int(partition.value)].toggle(session.digest, now: now) }
        return former
    }

    /// Whether a leader's digest is of the sessions that subscribe to its partition, or did a moment ago.
    package mutating func matches(_ status: StreamStatus, now: UInt64) -> Bool {
        digests[Int(status.partition.value)].matches(status.digest, now: now)
    }

    /// The new subscribers of each partition, by slot.
    package mutating func takeJoining() -> [PartitionID: [SubscribedSession]] {
        Self.byPartition(exchange(&joining, with: [:]).values.sorted { $0.session.slot < $1.session.slot })
    }

    /// Those of `sessions` that subscribe to each of these partitions.
    package func subscribers(
        of wanted: [PartitionID], among sessions: [SubscribedSession]
    ) -> [PartitionID: [SubscribedSession]] {
        Self.byPartition(sessions.map { ($0, partitions(of: $0.slot)) }, among: PartitionSet(wanted))
    }

    /// Puts partitions with the same subscribers together.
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
