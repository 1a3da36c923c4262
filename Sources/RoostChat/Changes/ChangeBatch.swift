internal import OrderedCollections
package import RoostModel

/// The changes of one message that a leader has accepted for one entry: several choices of a tally, or a single change of
/// another kind.
package struct ChangeBatch {
    /// The changes that take effect, in their order.
    package private(set) var changes: [SendCommand] = []
    /// The changes in `changes`, and every earlier change that they override.
    private var covered: OrderedDictionary<ChangeIdentity.Key, ChangeIdentity> = [:]

    package init() {}

    /// Returns the change with this id that the batch has or overrides already, if there is one.
    package func covering(_ key: ChangeIdentity.Key) -> ChangeIdentity? { covered[key] }

    /// - Parameter isStored: whether a change that this one overrides is known to the partition already.
    package mutating func add(_ change: SendCommand, isStored: (ChangeIdentity.Key) -> Bool) {
        changes.append(change)
        let overridden: [ChangeIdentity] = (change.terms?.replaced ?? []).filter {
            covered[$0.key] == nil && !isStored($0.key)
        }
        for identity in overridden + [ChangeIdentity(of: change)] { covered[identity.key] = identity }
    }

    /// The entry goes under the id of the last change, which no other has overridden, and names these beside it.
    package var replaced: [ChangeIdentity] {
        covered.values.filter { $0.key.id != changes.last?.id || $0.key.user != changes.last?.sender }
    }
}

extension PartitionState {
    /// Whether the user has an event with this id in the conversation.
    package func hasEvent(_ key: ChangeIdentity.Key, in conversation: ConversationID, known: some KnownMessages) -> Bool
    {
        pending[PendingMessages.Identity(conversation: conversation, sender: key.user, id: key.id)] != nil
            || known.knownMessage(partition: partition, conversation: conversation, sender: key.user, id: key.id) != nil
    }
}
