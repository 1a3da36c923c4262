internal import OrderedCollections
package import RoostModel

/// The changes of one message that a leader has accepted for one log entry: several users' reactions or votes, or a
/// single change of another kind.
///
/// A user's edit, reaction, vote or pin is a *choice*, which overrides their earlier choice of the same kind.
package struct ChangeBatch {
    /// The changes that take effect, in their order.
    package private(set) var changes: [SendCommand] = []
    /// The changes in `changes`, and every earlier change that they override.
    private var covered: OrderedDictionary<ChangeIdentity.Key, ChangeIdentity> = [:]
    private let stored: [UserID: StoredChoiceTime]
    /// When each user made their last choice in `changes`.
    private var times: OrderedDictionary<UserID, ChoiceTime> = [:]

    /// - Parameter stored: when each user made the choice that is stored for them now.
    package init(after stored: [UserID: StoredChoiceTime]) { self.stored = stored }

    /// Returns the change with this id, if the batch already contains or overrides it.
    package func covering(_ key: ChangeIdentity.Key) -> ChangeIdentity? { covered[key] }

    /// Adds a change. It takes no effect if its user has made a later choice on another device.
    /// - Parameter isStored: returns whether the partition already knows a change that this one overrides.
    package mutating func add(_ change: SendCommand, arrivedAt time: Int64, isStored: (ChangeIdentity.Key) -> Bool) {
        if takesEffect(change, arrivedAt: time) { changes.append(change) }
        let overridden: [ChangeIdentity] = (change.terms?.replaced ?? []).filter {
            covered[$0.key] == nil && !isStored($0.key)
        }
        for identity in overridden + [ChangeIdentity(of: change)] { covered[identity.key] = identity }
    }

    /// Notes when the user made the change. Returns false if they have made a later choice on another device.
    private mutating func takesEffect(_ change: SendCommand, arrivedAt time: Int64) -> Bool {
        guard var choice = ChoiceTime(of: change, arrivedAt: time) else { return true }
        let present = times[choice.user] ?? stored[choice.user]?.time
        if let present, choice.isOlder(than: present, now: time) {
            guard choice.device == present.device || change.terms?.ageMilliseconds ?? 0 == 0 else { return false }
            choice.chosenAt = present.chosenAt
        }
        times[choice.user] = choice
        return true
    }

    /// What the batch's entry says about the changes that it covers. The entry takes the id of the last change, which
    /// no other has overridden, and these terms list all the others.
    package var terms: ChangeTerms {
        var terms = ChangeTerms(
            replaced: covered.values.filter { $0.key.id != changes.last?.id || $0.key.user != changes.last?.sender })
        terms.times = Array(times.values)
        return terms
    }

    /// The command for a batch in which every change is older than its user's stored choice. It records that the
    /// changes were overridden. For any other batch this is nil.
    package var overriding: Command? {
        guard changes.isEmpty else { return nil }
        let event: ChangeEvent? = covered.keys.compactMap { stored[$0.user]?.event }.max { $0.seq < $1.seq }
        return event.map { Command(OverrideChangesCommand(changes: Array(covered.values), event: $0)) }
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
