import GRDB
package import RoostChat
package import RoostCore
package import RoostModel

/// Reads what is remembered about a message's earlier changes: the results of changes that another event has included
/// or overridden, and when each user made their present choice, such as a reaction or a vote.
extension TableStore {
    package func replacedChanges(
        among keys: Set<ChangeIdentity.Key>, partition: PartitionID, conversation: ConversationID, target: UInt64
    ) throws(StoreError) -> [ChangeIdentity.Key: ReplacedChange] {
        try readState(of: partition) { reader in
            let id = ConversationKey(partition: partition, id: conversation)
            guard let stored = try ConversationKeys.select(id, reader.db) else { return [:] }
            var found: [ChangeIdentity.Key: ReplacedChange] = [:]
            for key in keys {
                let row = try reader.db.row(
                    ReplacedChange.table, of: partition, key: stored, target, key.user, key.id)
                found[key] = try row.map { try ReplacedChange(columns: $0, in: conversation) }
            }
            return found
        }
    }

    package func choiceTimes(
        of users: Set<UserID>, kind: MessageChange.Kind, partition: PartitionID, conversation: ConversationID,
        target: UInt64
    ) throws(StoreError) -> [UserID: StoredChoiceTime] {
        try readState(of: partition) { reader in
            let id = ConversationKey(partition: partition, id: conversation)
            guard let stored = try ConversationKeys.select(id, reader.db) else { return [:] }
            var found: [UserID: StoredChoiceTime] = [:]
            for user in users {
                let row = try reader.db.row(
                    StoredChoiceTime.table, of: partition, key: stored, target, user, Int64(kind.tag.rawValue))
                found[user] = try row.map { try StoredChoiceTime(columns: $0, in: conversation) }
            }
            return found
        }
    }
}
