package import RoostChat
package import RoostCore
package import RoostModel

/// One partition's tables, as its leader's duties read them.
package struct PartitionTables: DutyTables {
    let store: any NodeStore
    let partition: PartitionID

    /// Turns a duty's read into a job for `Storage.read`.
    package static func reading<T>(
        _ partition: PartitionID, _ read: @escaping @Sendable (any DutyTables) throws -> T
    ) -> @Sendable (any NodeStore) throws(StoreError) -> T {
        { (store: any NodeStore) throws(StoreError) -> T in
            do {
                return try read(PartitionTables(store: store, partition: partition))
            } catch {
                throw error as? StoreError ?? .internalError("\(error)")
            }
        }
    }

    package func devices(after last: DeviceSighting?, limit: Int) throws -> [DeviceSighting] {
        try store.readState(of: partition) { try $0.devices(after: last, limit: limit) }
    }

    package func conversations(
        after id: ConversationID?, limit: Int
    ) throws -> (rows: [ConversationRow], next: ConversationID?) {
        try store.readState(of: partition) { try $0.conversations(after: id, limit: limit) }
    }

    package func lastSeq(of conversation: ConversationID, sentBefore stamp: Int64) throws -> UInt64 {
        try store.lastSeq(partition: partition, conversation: conversation, sentBefore: stamp)
    }

    package func lastSeq(of conversation: ConversationID, throughIndex index: UInt64) throws -> UInt64 {
        try store.lastSeq(partition: partition, conversation: conversation, throughIndex: index)
    }

    package func expiring(by time: Int64, newestFirst: Bool, limit: Int) throws -> ExpiringMessages {
        try store.expiring(partition: partition, by: time, newestFirst: newestFirst, limit: limit)
    }

    package func events(after: UInt64, through: UInt64, at time: Int64) throws -> EventPage {
        try store.events(partition: partition, after: after, through: through, at: time)
    }
}
