package import RoostModel

extension PartitionTables {
    package func conversationsToPush(
        activeSince stamp: Int64, after id: ConversationID?, limit: Int
    ) throws -> (ids: [ConversationID], next: ConversationID?) {
        try store.readState(of: partition) { try $0.conversationsToPush(activeSince: stamp, after: id, limit: limit) }
    }
}
