internal import RoostCore

/// Checks that a Raft peer keeps what it has confirmed, and never returns after its removal. `LogWatch` drives it.
struct PeerWatch {
    private struct Place: Hashable {
        var partition: PartitionID
        var index: UInt64
        var term: UInt64
    }
    /// The log index each peer has confirmed, lowered if it truncated since.
    private var confirmed: [RaftPeer: [PartitionID: UInt64]] = [:]
    private var configurations: [Place: RaftConfiguration] = [:]
    /// The voters of the latest configuration applied anywhere, and all earlier voters.
    private var voters: [PartitionID: Set<RaftPeer>] = [:]
    private var removed: [PartitionID: Set<RaftPeer>] = [:]

    mutating func truncated(_ peer: RaftPeer, _ partition: PartitionID, from first: UInt64) {
        // Whichever replica of the store it is.
        for other in confirmed.keys
        where other.node == peer.node && peer.store.replicaNumber(of: other.store) != nil {
            guard let said = confirmed[other]?[partition], said >= first else { continue }
            confirmed[other]?[partition] = first - min(first, 1)
        }
    }

    mutating func appended(_ entry: RaftEntry, to partition: PartitionID) {
        guard entry.kind == .configuration else { return }
        let place = Place(partition: partition, index: entry.index, term: entry.term)
        configurations[place] = entry.configuration
    }

    /// The entry is applied for the first time, anywhere. Peers that were removed and are members again.
    mutating func applied(_ partition: PartitionID, _ index: UInt64, term: UInt64) -> [RaftPeer] {
        guard let now = configurations[Place(partition: partition, index: index, term: term)] else { return [] }
        let present = Set(now.voters + now.learners)
        let back = present.intersection(removed[partition] ?? []).sorted()
        removed[partition, default: []].formUnion((voters[partition] ?? []).subtracting(present))
        voters[partition] = Set(now.voters)
        return back
    }

    mutating func confirms(_ peer: RaftPeer, _ partition: PartitionID, through index: UInt64) {
        confirmed[peer, default: [:]][partition] = max(confirmed[peer]?[partition] ?? 0, index)
    }

    /// If the peer has fewer entries than it confirmed, returns how many it confirmed.
    func lacks(_ peer: RaftPeer, _ partition: PartitionID, has count: Int) -> UInt64? {
        guard let said = confirmed[peer]?[partition], UInt64(count) < said else { return nil }
        return said
    }
}
