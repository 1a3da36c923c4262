package import NIOCore
package import RoostCore
package import RoostModel

/// Creates or revokes an invite to a conversation, or a sign-up invite.
package struct ChangeInvitesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package enum Step: Sendable, Equatable {
        case create(Invite)
        case revoke(InviteID)
    }

    /// The conversation that the invite leads to. It is nil for sign-up invites, whose HTTP routes check who may change
    /// them.
    package var conversation: ConversationID?
    package var actor: UserID
    package var step: Step
    package var rights: OpenGroupRights = .membership

    package init(of conversation: ConversationID?, by actor: UserID, _ step: Step) {
        self.conversation = conversation
        self.actor = actor
        self.step = step
    }

    package static let tag = CommandTag(140, "changeInvites")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { conversation.map { .of($0) } ?? .first }
    package var loads: (conversation: ConversationID, user: UserID)? { conversation.map { ($0, actor) } }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.actor, $0.step) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let conversation, let refusal = state.refusal(ofManaging: conversation, by: actor, with: rights) {
            guard state.mayInvite(actor, to: conversation), !state.isSilenced(actor, in: conversation, at: state.time)
            else {
                return .rejected(refusal)
            }
            if case .revoke(let id) = step, state.invite(id, to: conversation)?.creator != actor {
                return .rejected(.unknownInvite)
            }
        }
        switch step {
        case .create(let invite):
            if let conversation, state.isClosed(conversation) { return .rejected(.closed) }
            let all = state.invites(to: conversation)
            if all.contains(where: { $0.id == invite.id }) { return .rejected(.conflict) }
            // Expired and used-up invites stay until their room is needed, so that their codes can be told from wrong
            // codes.
            if all.count >= (conversation == nil ? Invite.maxSignUps : Invite.maxOfConversation) {
                guard let ended = all.first(where: { !$0.admits(nil, at: state.time(at: stamp)) }) else {
                    return .rejected(.limitExceeded)
                }
                state.delete(ended, to: conversation, into: &output)
            }
            state.write(invite, to: conversation, into: &output)
        case .revoke(let id):
            guard let invite = state.invite(id, to: conversation) else { return .rejected(.unknownInvite) }
            if conversation == nil, !state.limits.planted.contains(.revokedSignUpForgotten) {
                state.write(invite.revoked, to: nil, into: &output)
            } else if !state.limits.planted.contains(.revokedInviteKept) {
                state.delete(invite, to: conversation, into: &output)
            }
        }
        return .done
    }
}

extension ChangeInvitesCommand.Step: WireValue {
    private enum Tag: UInt8, WireTag {
        case create = 1
        case revoke = 2
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .create(let invite): buffer.write(Tag.create, invite)
        case .revoke(let id): buffer.write(Tag.revoke, id)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("step of an invite", as: Tag.self) {
        case .create: self = .create(try buffer.read())
        case .revoke: self = .revoke(try buffer.read())
        }
    }
}

/// Lets a user join a conversation by themselves. An invite's uses are counted when the command is applied, so
/// `maxUses` is exact. A user who is already a member takes no use.
package struct JoinCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    /// The invite with which the user joins. Without an invite, the conversation must be open.
    package var invite: InviteID?
    /// The version of the rules by which the command is applied. From revision 3 on, a banned user's invite admits
    /// nobody, and an expired invite still succeeds for a user who is already a member.
    package var revision: UInt16 = 3

    package init(_ conversation: ConversationID, as user: UserID, by invite: InviteID? = nil) {
        self.conversation = conversation
        self.user = user
        self.invite = invite
    }

    package static let tag = CommandTag(141, "join")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(3, CommandTag(187, "join3"))]
    static var firstRevision: UInt16 { 2 }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package var extendedConversation: ConversationID? { conversation }
    package var entrants: (conversation: ConversationID, users: [UserID])? { (conversation, [user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.invite) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        // A stranger learns nothing of a conversation that they cannot get into.
        let unknown: Rejection = invite == nil ? .unknownConversation : .unknownInvite
        let used = invite.flatMap { state.invite($0, to: conversation) }
        guard let position = state.position(of: conversation), state.conversations[position].canBeJoined,
            invite == nil || used != nil
        else { return .rejected(unknown) }
        let isMember = state.conversations[position].members.isCurrent(user)
        if revision >= 3 {
            if let used, state.isCreatorBanned(of: used, to: conversation) { return .rejected(unknown) }
            if isMember { return .done }
        }
        if used?.isExpired(at: state.time(at: stamp)) == true { return .rejected(.inviteEnded) }
        if isMember { return .done }
        let isOpen = state.conversations[position].isOpen || state.limits.planted.contains(.privateJoined)
        guard invite != nil || isOpen else { return .rejected(unknown) }
        if used?.isUsedUp == true, !state.limits.planted.contains(.usesUncounted) { return .rejected(.inviteEnded) }
        if let refusal = state.refusal(ofAdding: [user], by: .admin, to: state.conversations[position]),
            invite != nil || !state.limits.planted.contains(.openToBanned)
        {
            return .rejected(refusal)
        }
        if var used {
            used.uses += 1
            state.write(used, to: conversation, into: &output)
        }
        state.carryOut(MembersChange(added: [user]), by: user, at: position, stamp: stamp, into: &output)
        return .done
    }
}

/// Takes one use of a sign-up invite, before the account is made. Repeating the command for the same user takes no
/// further use.
package struct UseSignUpInviteCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var invite: InviteID
    package var user: UserID

    package init(_ invite: InviteID, for user: UserID) {
        self.invite = invite
        self.user = user
    }

    package static let tag = CommandTag(142, "useSignUpInvite")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .first }
    package static var fields: some WireFields<Self> { FieldList({ ($0.invite, $0.user) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var invite = state.invite(invite, to: nil) else { return .rejected(.unknownInvite) }
        guard invite.admits(user, at: state.time(at: stamp)) else { return .rejected(.inviteEnded) }
        invite.use(toSignUp: user)
        if !state.limits.planted.contains(.signUpsUncounted) { state.write(invite, to: nil, into: &output) }
        return .done
    }
}
