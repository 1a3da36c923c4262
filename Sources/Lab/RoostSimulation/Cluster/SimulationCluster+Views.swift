internal import RoostChat
package import RoostCore
package import RoostModel
import RoostNode
import RoostStorage

/// Queries that span all nodes of the cluster, for checkers and tests.
extension SimulationCluster {
    /// Whether every running node is serving clients.
    package var isServing: Bool {
        nodeIDs.allSatisfy { id in onNode(id) { $0.isServing } ?? true }
    }

    /// Checks the conditions that must hold at any moment, and returns the violations.
    package func checkInvariants() -> [Breach] {
        let broken = nodeIDs.flatMap { id in onNode(id) { $0.checkInvariants(removers: [RemovalWatch.admin]) } ?? [] }
        var found = broken.map { Breach(.invariant, $0) }
        found += failures.map { Breach(.selfHealing, "it ended: \($0)") }
        if network.undecodable > 0 { found.append(Breach(.invariant, "frames that could not be decoded")) }
        return found
    }

    /// Describes where the replicas of a partition differ in their state or their messages. Call this method only when
    /// no change is under way.
    package func differences() -> [String] {
        var first: [PartitionID: (node: NodeID, state: StateSnapshot)] = [:]
        var found: [String] = []
        for id in nodeIDs {
            let states = onNode(id) { $0.snapshots() } ?? [:]
            for (partition, state) in states.sorted(by: { $0.key < $1.key }) {
                if let other = first[partition] {
                    if other.state != state {
                        found.append("partition \(partition): \(other.node) and \(id) differ")
                    } else if let row = state.conversations.first(where: {
                        messages(of: $0, at: id) != messages(of: $0, at: other.node)
                    }) {
                        found.append("\(row.id): \(other.node) and \(id) have different messages")
                    } else if let table = SimulatedFeatures.comparedTables.first(where: {
                        (try? disk(of: id)?.dump($0, of: partition))
                            != (try? disk(of: other.node)?.dump($0, of: partition))
                    }) {
                        found.append("partition \(partition): \(other.node) and \(id) differ in \(table.name)")
                    }
                } else {
                    first[partition] = (id, state)
                }
            }
        }
        return found
    }

    private func messages(of conversation: ConversationRow, at node: NodeID) -> [Message]? {
        try? disk(of: node)?.messages(
            partition: partition(of: conversation.id), conversation: conversation.id,
            after: conversation.retention.floor,
            before: .max, descending: false, skip: 0, limit: 1 << 20, maxBytes: .max
        ).map(\.message)
    }

    /// Returns the first node that believes that it leads the partition.
    package func leader(of partition: PartitionID) -> NodeID? {
        nodeIDs.first { id in onNode(id) { $0.leads(partition) } ?? false }
    }

    package func partition(of conversation: ConversationID) -> PartitionID {
        PartitionID(of: conversation.uuid, count: configuration.partitions)
    }

    /// Returns everything that was sent to each conversation, as the leader of its partition has it.
    func logs() -> [ConversationID: [Node.LedMessage]] {
        nodeIDs.reduce(into: [:]) { logs, id in
            logs.merge(onNode(id) { $0.ledMessages() } ?? [:]) { $1 }
        }
    }

    /// Returns whether retention has removed the message on any running replica.
    func isRemoved(_ seq: UInt64, from conversation: ConversationID) -> Bool {
        nodeIDs.contains { id in
            let rows: [ConversationRow] =
                onNode(id) { $0.snapshots() }?[partition(of: conversation)]?.conversations ?? []
            return rows.contains { $0.id == conversation && seq <= $0.retention.floor }
        }
    }

    /// Returns, for each running node, the seqs of the conversation's messages whose content is on that node's disk.
    package func storedSeqs(of conversation: ConversationID) -> [[UInt64]] {
        nodeIDs.compactMap { running[$0] }.map { life in
            let found = try? life.storage.database.messages(
                partition: partition(of: conversation), conversation: conversation, after: 0, before: .max,
                descending: false, skip: 0, limit: 1 << 20, maxBytes: .max)
            return (found ?? []).map(\.message.seq)
        }
    }
}
