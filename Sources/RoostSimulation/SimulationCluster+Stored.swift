package import RoostModel
import RoostNode
import RoostStorage

extension SimulationCluster {
    /// Everything sent to conversations, as their leaders have it.
    func logs() -> [ConversationID: [Node.LedMessage]] {
        nodeIDs.reduce(into: [:]) { logs, id in
            logs.merge(onNode(id) { $0.ledMessages() } ?? [:]) { $1 }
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
