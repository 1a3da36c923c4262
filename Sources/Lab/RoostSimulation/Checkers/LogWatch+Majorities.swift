internal import RoostCore

/// Checks which entries are on a majority of the voting disks.
///
/// A lost disk counts with what it held, because its confirmation may still be in flight. `DamageBook` ensures that not
/// too many are lost at once.
extension LogWatch {
    private func quorums(of partition: PartitionID) -> [Quorum] {
        if let known = quorums[partition] { return known }
        var found: [Quorum] = []
        for node in replicas.keys.sorted() {
            guard let voters = replicas[node]?[partition]?.configurations.last?.voters else { continue }
            // With an even number, the leader may be removing a voter in an entry that is on no disk yet.
            let quorum = Quorum(voters: voters, size: (voters.count + 1) / 2)
            if !found.contains(quorum) { found.append(quorum) }
        }
        // The founding's voters are in no log. Until they change, no other disk is sent any entries.
        if found.isEmpty { found = [Quorum(voters: disks, size: majority)] }
        quorums[partition] = found
        return found
    }

    private func holds(_ peer: RaftPeer, _ index: Int, _ item: Item, _ partition: PartitionID) -> Bool {
        guard let replica = disk(of: peer)?[partition], index <= min(replica.log.count, replica.heldThrough ?? .max)
        else { return false }
        return replica.log[index - 1] == item
    }

    /// A disk may hold a partition under one identity after the other.
    private func disk(of peer: RaftPeer) -> [PartitionID: Replica]? {
        if stores[peer.node]?.replicaNumber(of: peer.store) != nil { return replicas[peer.node] }
        return shelf.first { $0.key.replicaNumber(of: peer.store) != nil }?.value
    }

    func standsOnMajority(_ index: Int, _ item: Item, _ partition: PartitionID) -> Bool {
        if let list = established[partition], list.count >= index, list[index - 1] == item { return true }
        return quorums(of: partition).contains { quorum in
            quorum.voters.count { holds($0, index, item, partition) } >= quorum.size
        }
    }

    func establish(_ index: Int, _ item: Item?, _ partition: PartitionID) {
        guard let item, standsOnMajority(index, item, partition) else { return }
        var list = established.removeValue(forKey: partition) ?? []
        if list.count < index { list += [Item?](repeating: nil, count: index - list.count) }
        list[index - 1] = item
        established[partition] = list
    }

    /// For messages: of each set of voters, who holds it.
    func holders(of index: Int, _ item: Item, _ partition: PartitionID) -> String {
        quorums(of: partition).map { quorum in
            let names = quorum.voters.map { voter in
                holds(voter, index, item, partition) ? voter.node.name : "not \(voter.node.name)"
            }
            return "\(names.joined(separator: ", ")) (\(quorum.size) needed)"
        }.joined(separator: "; ")
    }
}
