package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// The lookups with which deleted accounts are erased.
package protocol ErasureStore {
    /// Returns deleted accounts that have left their groups, but still have their username.
    func accountsToErase(partition: PartitionID, limit: Int) throws(StoreError) -> [UserID]
    /// Searches the beginning of the command's range for events that still name the user's device. `last` is the seq of
    /// the last such event. `reached` is the seq at which the search stopped, or nil if it covered the whole range.
    func signatures(for command: UnsignCommand, partition: PartitionID) throws(StoreError)
        -> (last: UInt64?, reached: UInt64?)
    /// Searches the end of the read's range of log entries for deletions of accounts. Those entries must have been
    /// applied.
    func deletions(for read: DeletionsRead, partition: PartitionID) throws(StoreError) -> Deletions
}

/// Looks in a partition for a deleted account's *signed* events, which still name the device that sent them. It
/// searches a small part at a time, and its result is nil when there is nothing more.
package struct SignaturesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    /// The position up to which the search is done. Conversations are searched in the order of their ids.
    package var after: SyncRequest.Place?
    package init(of user: UserID, after: SyncRequest.Place?) {
        self.user = user
        self.after = after
    }

    static var tag: UInt8 { 81 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.after) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Signatures?> {
        guard let rest = rest(in: replica.state) else { return .answer(nil) }
        return .lookUp(for: user, .messages(in: [rest.conversation])) { [partition = replica.partition] in
            try $0.signatures(for: rest, partition: partition)
        } then: { found, replica in
            // If the replica is being removed, its tables may wrongly look empty.
            guard !replica.isGone else { return .refuse(.unavailable) }
            return .answer(
                Signatures(
                    place: SyncRequest.Place(conversation: rest.conversation, seq: found.reached ?? .max),
                    unsign: found.last.map {
                        UnsignCommand(user, in: rest.conversation, after: rest.after, through: $0)
                    }))
        }
    }

    /// Returns the range that remains to be searched in the first unfinished conversation, as the command that would
    /// erase the device names in it.
    private func rest(in state: PartitionState) -> UnsignCommand? {
        var rest: UnsignCommand?
        state.forEachConversation(of: user) { conversation in
            let id = conversation.id
            guard rest == nil, id >= after?.conversation ?? id else { return }
            let ranges = conversation.members.ranges(of: user)
            let done = max(after?.conversation == id ? after?.seq ?? 0 : 0, ranges.first?.after ?? 0)
            // A former member can still hide messages, which adds events after their membership. If they have, `hidden`
            // or `clearedTo` is set, and the search goes to the conversation's end.
            let settings = conversation.members.settings(of: user)
            let end = settings.hidden.isEmpty && settings.clearedTo == 0 ? ranges.last?.through : nil
            let through = end ?? conversation.lastSeq
            if done < through { rest = UnsignCommand(user, in: id, after: done, through: through) }
        }
        return rest
    }
}

package struct Signatures: Sendable, Equatable, WireRecord {
    /// The conversation, and how far it was searched.
    package var place: SyncRequest.Place
    /// The command that erases the device names that were found, or nil if none were found.
    package var unsign: UnsignCommand?

    package static var fields: some WireFields<Self> { FieldList({ ($0.place, $0.unsign) }, Self.init) }
}
