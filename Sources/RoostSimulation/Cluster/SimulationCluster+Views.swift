internal import RoostChat
package import RoostCore
package import RoostModel
import RoostNode
import RoostStorage

/// What checkers and tests ask of all nodes together.
extension SimulationCluster {
    /// Every node that runs serves.
    package var isServing: Bool {
        nodeIDs.allSatisfy { id in onNode(id) { $0.isServing } ?? true }
    }

    /// What must hold at any moment.
    package func checkInvariants() -> [Breach] {
        let broken = nodeIDs.flatMap { id in onNode(id) { $0.checkInvariants(removers: [RemovalWatch.admin]) } ?? [] }
        var found = broken.map { Breach(.invariant, $0) }
        found += failures.map { Breach(.selfHealing, "it ended: \($0)") }
        if network.undecodable > 0 { found.append(Breach(.invariant, "frames that could not be decoded")) }
        return found
    }

    /// Where replicas of a partition differ, in their state or their messages. To be asked once nothing is under way.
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

    /// The node that leads a partition, as it sees itself.
    package func leader(of partition: PartitionID) -> NodeID? {
        nodeIDs.first { id in onNode(id) { $0.leads(partition) } ?? false }
    }

    package func partition(of conversation: ConversationID) -> PartitionID {
        PartitionID(of: conversation.uuid, count: configuration.partitions)
    }

    /// Everything sent to conversations, as their leaders have it.
    func logs() -> [ConversationID: [Node.LedMessage]] {
        nodeIDs.reduce(into: [:]) { logs, id in
            logs.merge(onNode(id) { $0.ledMessages() } ?? [:]) { $1 }
        }
    }

    /// Whether retention has removed the message, by any replica that runs.
    func isRemoved(_ seq: UInt64, from conversation: ConversationID) -> Bool {
        nodeIDs.contains { id in
            let rows: [ConversationRow] =
                onNode(id) { $0.snapshots() }?[partition(of: conversation)]?.conversations ?? []
            return rows.contains { $0.id == conversation && seq <= $0.retention.floor }
        }
    }

    /// For each running replica, the seqs whose content is on its disk.
    package func storedSeqs(of conversation: ConversationID) -> [[UInt64]] {
        nodeIDs.compactMap { running[$0] }.map { life in
            let found = try? life.storage.database.messages(
                partition: partition(of: conversation), conversation: conversation, after: 0, before: .max,
                descending: false, skip: 0, limit: 1 << 20, maxBytes: .max)
            return (found ?? []).map(\.message.seq)
        }
    }
}
