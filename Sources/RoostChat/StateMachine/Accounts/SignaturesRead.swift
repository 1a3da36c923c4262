package import RoostCore
internal import RoostModel
internal import RoostProtocol

/// The lookups with which deleted accounts are erased.
package protocol ErasureStore {
    /// Deleted accounts that are cleaned up, and still have their username.
    func accountsToErase(partition: PartitionID, limit: Int) throws(StoreError) -> [UserID]
    /// Searches the beginning of the command's range for signed events. `reached` is nil if it has searched all.
    func signatures(for command: UnsignCommand, partition: PartitionID) throws(StoreError)
        -> (last: UInt64?, reached: UInt64?)
    /// Searches the end of the read's range, whose entries must be applied.
    func deletions(for read: DeletionsRead, partition: PartitionID) throws(StoreError) -> Deletions
}

/// Looks for a deleted account's signed events in a partition, a small part at a time. The answer is nil at the end.
package struct SignaturesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    /// Conversations are visited in the order of their ids; everything up to this place is done.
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
            // Tables that are being removed look empty.
            guard !replica.isGone else { return .refuse(.unavailable) }
            return .answer(
                Signatures(
                    place: SyncRequest.Place(conversation: rest.conversation, seq: found.reached ?? .max),
                    unsign: found.last.map {
                        UnsignCommand(user, in: rest.conversation, after: rest.after, through: $0)
                    }))
        }
    }

    /// What is left of the first conversation that is not done.
    private func rest(in state: PartitionState) -> UnsignCommand? {
        var rest: UnsignCommand?
        state.forEachConversation(of: user) { conversation in
            let id = conversation.id
            guard rest == nil, id >= after?.conversation ?? id else { return }
            let ranges = conversation.members.ranges(of: user)
            let done = max(after?.conversation == id ? after?.seq ?? 0 : 0, ranges.first?.after ?? 0)
            // A former member can still hide messages, which leaves `hidden` or `clearedTo` set.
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
    /// Nil if nothing was found.
    package var unsign: UnsignCommand?

    package static var fields: some WireFields<Self> { FieldList({ ($0.place, $0.unsign) }, Self.init) }
}
