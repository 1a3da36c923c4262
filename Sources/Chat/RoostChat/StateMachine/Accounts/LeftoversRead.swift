package import RoostCore
internal import RoostModel

/// Finds the memberships and messages that a deleted account has left in a partition, a small part at a time. The
/// result is nil when there is nothing more.
package struct LeftoversRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var cleanup: AccountCleanup
    /// The position up to which the search is done. Conversations are searched in the order of their ids.
    package var after: SyncRequest.Place?
    package init(of user: UserID, _ cleanup: AccountCleanup, after: SyncRequest.Place?) {
        self.user = user
        self.cleanup = cleanup
        self.after = after
    }

    static var tag: UInt8 { 80 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.cleanup, $0.after) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Leftovers?> {
        // The user leaves a group before it is searched. That bounds the seqs to search, so that the search ends.
        guard let (conversation, mustLeave, seqs) = replica.state.nextToClean(self), let end = seqs.through else {
            return .answer(nil)
        }
        if mustLeave {
            let place = SyncRequest.Place(conversation: conversation, seq: seqs.after)
            let leaving = ChangeMembersCommand(conversation: conversation, actor: user, users: [user], action: .remove)
            let heirs = UnfitHeirsRead(after: leaving)
            return ReadStep.load(heirs.needs) { heirs.answer(in: $0) }.then {
                .answer(Leftovers(place: place, mustLeave: true, messages: [], unfitHeirs: $0))
            }
        }
        let query = MessageQuery(
            partition: replica.partition, conversation: conversation, wanted: .messages(for: nil), at: 0,
            after: seqs.after, before: end + 1, limit: Self.messagesPerScan, maxBytes: ReadLimits.bytes)
        return .lookUp(for: user, .messages(in: [conversation])) {
            try $0.page(query)
        } then: { page, replica in
            // If the replica is being removed, its tables may wrongly look empty.
            guard !replica.isGone else { return .refuse(.unavailable) }
            let own = page.messages.map(\.message).filter { $0.sender == user && $0.state?.isDeleted != true }
            let seqs = own.prefix(Self.messagesPerResult).map(\.seq)
            let reached = own.count > seqs.count ? own[seqs.count].seq - 1 : page.isWhole ? end : page.reached
            let place = SyncRequest.Place(conversation: conversation, seq: reached)
            return .answer(Leftovers(place: place, mustLeave: false, messages: seqs))
        }
    }

    private static let messagesPerScan = 1_024
    /// The most messages in one result, which are then deleted together.
    private static let messagesPerResult = 128
}

package struct Leftovers: Sendable, Equatable, WireRecord {
    /// The conversation, and how far it was searched.
    package var place: SyncRequest.Place
    /// Whether the conversation is a group or channel that the user still belongs to, or a direct conversation that is
    /// still open.
    package var mustLeave: Bool
    /// The seqs of the user's messages that were found.
    package var messages: [UInt64]
    package var unfitHeirs = UnfitHeirs()

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.place, WidenedFlag($0.mustLeave, $0.unfitHeirs, unless: UnfitHeirs()), $0.messages) }) {
            Self(place: $0, mustLeave: $1.first, messages: $2, unfitHeirs: $1.second ?? UnfitHeirs())
        }
    }

    /// Returns the commands that remove these leftovers. They are commands that the user could have proposed.
    func commands(for user: UserID, using generator: inout SeededGenerator) -> [Command] {
        let conversation = place.conversation
        var commands = messages.map { seq in
            let id = MessageID(.version4(using: &generator))
            return Command.send(SendCommand(.delete, of: seq, in: conversation, by: user, id: id))
        }
        if mustLeave, conversation.isDerived {
            commands.append(Command(SetMemberSettingsCommand(conversation, of: user, isGone: true)))
        } else if mustLeave {
            commands.append(
                ChangeMembersCommand(conversation: conversation, actor: user, users: [user], action: .remove)
                    .passingOver(unfitHeirs))
        }
        return commands
    }
}
