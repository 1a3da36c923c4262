package import RoostCore
package import RoostModel

/// Reads the invites that are valid or used up, oldest first. A `conversation` of nil selects the sign-up invites.
package struct InvitesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID?
    package var viewer: UserID
    package var rights: OpenGroupRights = .membership

    package init(of conversation: ConversationID?, for viewer: UserID) {
        self.conversation = conversation
        self.viewer = viewer
    }

    static var tag: UInt8 { 140 }
    /// Exports may use this read, because they need the sign-up invites. About a conversation, it reveals no more than
    /// `ArchivedAccessRead`, which they use too.
    static var isExport: Bool { true }
    var home: HomePartition { conversation.map { .of($0) } ?? .first }
    var needs: StateNeeds { .conversations(conversation.map { [$0] } ?? [], for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.viewer) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Invite]> {
        let refusal: Rejection? = conversation.flatMap {
            replica.state.refusal(ofManaging: $0, by: viewer, with: rights)
        }
        if let conversation, let refusal, !replica.state.mayInvite(viewer, to: conversation) {
            return .refuse(refusal)
        }
        return .answer(
            replica.state.invites(to: conversation).filter {
                !$0.isExpired(at: replica.time) && !replica.state.isCreatorBanned(of: $0, to: conversation)
                    && (refusal == nil || $0.creator == viewer)
            })
    }
}

/// Checks an invite without taking one of its uses. The result describes the conversation that the invite leads to, and
/// is nil for a sign-up invite.
package struct InviteRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var invite: InviteID
    package var conversation: ConversationID?
    /// The user who asks. A used-up invite still passes if this user has taken one of its last uses, or is a member of
    /// the conversation.
    package var user: UserID?

    package init(_ invite: InviteID, to conversation: ConversationID?, for user: UserID? = nil) {
        self.invite = invite
        self.conversation = conversation
        self.user = user
    }

    static var tag: UInt8 { 141 }
    var home: HomePartition { conversation.map { .of($0) } ?? .first }
    var needs: StateNeeds { .conversations(conversation.map { [$0] } ?? [], for: .everybody) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.invite, $0.conversation, $0.user) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Listing?> {
        let state = replica.state
        guard let found = state.invite(invite, to: conversation), !state.isCreatorBanned(of: found, to: conversation)
        else {
            return .refuse(.unknownInvite)
        }
        let isMember: Bool = if let user, let conversation { state.isMember(user, of: conversation) } else { false }
        guard isMember || found.admits(user, at: replica.time) else { return .refuse(.inviteEnded) }
        guard let position = conversation.flatMap(state.position) else { return .answer(nil) }
        let target = state.conversations[position]
        return target.canBeJoined ? .answer(Listing(target)) : .refuse(.unknownInvite)
    }
}
