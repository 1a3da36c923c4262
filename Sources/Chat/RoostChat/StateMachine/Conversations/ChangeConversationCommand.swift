package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Changes a conversation's name, avatar, description, message lifetime or rules. A field that is nil keeps its value,
/// and one that is `.some(nil)` removes the value.
package struct ChangeConversationCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var conversation: ConversationID
    package var actor: UserID
    package var name: String??
    package var avatar: String??
    package var description: String??
    /// The lifetime of new messages, in seconds. With 0, they never expire.
    package var ttl: UInt32?
    package var rules: RulesChange?
    /// The protocol version whose rules apply. From version 2 on, every change adds an event to the conversation, not
    /// only a change of name or avatar. Version 3 adds the description and version 4 the rule `membersAdd`, whose
    /// changes add no event. From version 7 on, making a group private ends the invites of those who may not invite.
    package var revision: UInt16 = PeerFrameCodec.roost2
    package var rights: OpenGroupRights = .membership

    package init(
        _ conversation: ConversationID, by actor: UserID, name: String?? = nil, avatar: String?? = nil,
        description: String?? = nil, ttl: UInt32? = nil, rules: RulesChange? = nil
    ) {
        self.conversation = conversation
        self.actor = actor
        self.name = name
        self.avatar = avatar
        self.description = description
        self.ttl = ttl
        self.rules = rules
    }

    package static let tag = CommandTag(21, "changeConversation")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [
        (2, CommandTag(145, "changeConversation2")), (3, CommandTag(216, "changeConversation3")),
        (4, CommandTag(245, "changeConversation4")), (7, CommandTag(174, "changeConversation7")),
    ]
    package var neededVersion: UInt16 { rules?.isClosed != nil ? PeerFrameCodec.roost2 : Self.since }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package var extendedConversation: ConversationID? { conversation }
    package static var fields: some WireFields<Self> {
        FieldList(
            { ($0.conversation, $0.actor, $0.name, Widened($0.avatar, $0.description), Widened($0.ttl, $0.rules)) },
            { Self($0, by: $1, name: $2, avatar: $3.first, description: $3.second, ttl: $4.first, rules: $4.second) })
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation) else { return .rejected(.noConversation(conversation)) }
        if let refusal = refusal(in: state.conversations[position], state.limits) { return .rejected(refusal) }
        let former = state.conversations[position].row
        let formerRules = state.conversations[position].access.rules
        if let name { state.conversations[position].name = name }
        if let avatar { state.conversations[position].avatar = avatar }
        if let ttl { state.conversations[position].ttl = ttl }
        let row = state.conversations[position].row
        let rules = rules?.applied(to: formerRules) ?? formerRules
        let changed = ConversationUpdate.Field.allCases.filter { field in
            switch field {
            case .name: row.name != former.name
            case .avatar: row.avatar != former.avatar
            case .ttl: row.ttl != former.ttl
            case .visibility: rules.visibility != formerRules.visibility
            case .history: rules.history != formerRules.history
            case .slowSeconds: rules.slowSeconds != formerRules.slowSeconds
            case .closed: rules.isClosed != formerRules.isClosed
            }
        }
        if let description, description != state.conversations[position].description {
            state.setDescription(description, at: position, into: &output)
        } else if changed.isEmpty, rules == formerRules {
            return .done
        }
        if rules != formerRules {
            state.write(RulesRow(conversation: conversation, rules: rules), at: position, into: &output)
        }
        let turnsPrivate = changed.contains(.visibility) && rules.visibility == .private
        // A team's admin must not get into a private group by a link that they made while it was open.
        if formerRules.membersAdd && !rules.membersAdd || turnsPrivate && revision >= 7 {
            for invite in state.invites(to: conversation) {
                guard let creator = invite.creator, state.refusal(ofManaging: conversation, by: creator) != nil,
                    !state.mayInvite(creator, to: conversation)
                else { continue }
                state.delete(invite, to: conversation, into: &output)
            }
        }
        if turnsPrivate {
            // Strangers may have joined while the group was open. Writing in a conversation makes a member a contact of
            // the others, who may then see their presence. From now on, only new messages have that effect.
            for user in state.conversations[position].members.forgetWriting() {
                state.memberChanged(user, at: position, into: &output)
            }
        }
        if !changed.isEmpty, revision >= 2 || changed != [.ttl] {
            let update = revision >= 2 ? ConversationUpdate(changed: changed, ttl: row.ttl, rules: rules) : nil
            state.announce(
                .conversation(name: row.name, avatar: row.avatar), update, by: actor, at: position, stamp: stamp,
                into: &output)
        }
        output.changes.append(.conversation(state.conversations[position].row))
        state.relist(at: position, wasOpen: formerRules.visibility == .open, into: &output)
        let members = state.conversations[position].members
        output.news.append((conversation, members.isLarge ? [actor] : members.receivers))
        // A user who blocks the other member is not among the receivers, but their devices must learn of their own
        // change.
        if members.settings(of: actor).hiddenAbove != nil { output.news.append((conversation, [actor])) }
        return .done
    }

    private func refusal(in conversation: ConversationState, _ limits: StateLimits) -> Rejection? {
        guard let role = conversation.role(of: actor, with: rights) else { return .notMember }
        // A direct conversation has no name or rules of its own, and either member may set its message lifetime.
        let isOfGroup = name != nil || avatar != nil || description != nil || rules != nil
        guard conversation.isDirect ? !isOfGroup : role != .member else { return .notAllowed }
        if conversation.isDirect, conversation.members.isShown(0, toWhoBlocked: actor) { return .notAllowed }
        let former = conversation.access.rules
        let wanted = rules?.applied(to: former) ?? former
        let changesAccess = wanted.visibility != former.visibility || wanted.history != former.history
        // The group's own owner and admins decide who can read it, even while it is closed.
        if changesAccess, conversation.members.role(of: actor) ?? .member == .member { return .notAllowed }
        if former.isClosed, wanted.isClosed, changesMoreThanAccess(of: conversation) { return .closed }
        guard ttl.map({ $0 == 0 || MessageDetails.allowedTTL.contains($0) }) ?? true,
            (name.flatMap(\.self)?.utf8.count ?? 0) <= limits.nameBytes,
            (avatar.flatMap(\.self)?.utf8.count ?? 0) <= StateLimits.avatarBytes,
            DescriptionRow.allows(description.flatMap(\.self)),
            rules?.slowSeconds ?? 0 <= ConversationRules.maxSlowSeconds
        else { return .invalid }
        return nil
    }

    private func changesMoreThanAccess(of conversation: ConversationState) -> Bool {
        func differs<Value: Equatable>(_ new: Value?, _ old: Value) -> Bool { new.map { $0 != old } ?? false }
        let former = conversation.access.rules
        return differs(name, conversation.name) || differs(avatar, conversation.avatar)
            || differs(description, conversation.description) || differs(ttl, conversation.ttl)
            || differs(rules?.slowSeconds, former.slowSeconds) || differs(rules?.membersAdd, former.membersAdd)
    }

    /// Returns what the compacted log keeps of this entry. The tables hold the event's details, so only the ids are
    /// needed.
    package func remains(of entry: AppliedEntry, in tables: some RowLookup) -> Remains {
        entry.hasSeq ? .remnant(Command(Self(conversation, by: actor).revised(for: 1))) : .nothing
    }
}
