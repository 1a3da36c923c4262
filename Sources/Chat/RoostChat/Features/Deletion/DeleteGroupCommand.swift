package import RoostCore
package import RoostModel
internal import RoostProtocol

enum DeletionFeature: Feature {
    static let commands: [any StoredCommand.Type] = [DeleteGroupCommand.self, EraseGroupCommand.self]
    static let rows: [any TableRow.Type] = [GroupErasure.self]
}

/// Removes all members of a group, and clears its history for everybody who was ever in it. Its messages may be too
/// many to erase in one log entry, so the leader's `GroupErasureDuty` erases them afterwards.
///
/// Clients that know nothing of deletion already obey a removal and `cleared_to`. A ban on everybody marks the group as
/// deleted, so that not even an operator can add a member. Ids, times and memberships stay, and the group's id cannot
/// be used again.
package struct DeleteGroupCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var actor: UserID

    package init(_ conversation: ConversationID, by actor: UserID) {
        self.conversation = conversation
        self.actor = actor
    }

    package static let tag = CommandTag(115, "deleteGroup")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package var extendedConversation: ConversationID? { conversation }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.actor) }, Self.init) }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        guard let group = state.position(of: conversation).map({ state.conversations[$0] }), !group.isDeleted else {
            return .rejected(.noConversation(conversation))
        }
        guard let role = group.role(ofActor: actor) else { return .rejected(.notMember) }
        return role == .owner && !group.isDirect ? nil : .rejected(.notAllowed)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let result = earlyAnswer(in: state, at: stamp) { return result }
        guard let position = state.position(of: conversation) else { return .rejected(.unknownConversation) }
        let members = Array(state.conversations[position].members.users)
        let end = state.conversations[position].lastSeq
        state.conversations[position].name = nil
        state.conversations[position].avatar = nil
        state.setDescription(nil, at: position, into: &output)
        // The event must fit in a frame, so it may not name all members. The others learn of their removal from the
        // change of their settings below.
        let named = MembersChange(removed: Array(members.prefix(StateLimits.largeConversation)))
        state.announce(.members(named), by: actor, at: position, stamp: stamp, into: &output)
        state.leaveAndSetRoles(MembersChange(removed: members), by: actor, at: position, into: &output)
        for user in state.conversations[position].members.everyone {
            state.set(MemberSettings(clearedTo: end, isGone: true), of: user, at: position, into: &output)
        }
        state.write(Restraint(of: .everybody, isBanned: true), at: position, into: &output)
        dropRows(from: &state, into: &output)
        state.resident[GroupErasure.self].write(GroupErasure(conversation: conversation, end: end), into: &output)
        return .done
    }

    private func dropRows(from state: inout PartitionState, into output: inout ApplyOutput) {
        for invite in state.invites(to: conversation) { state.delete(invite, to: conversation, into: &output) }
        for hook in state.hooks(of: conversation) { state.resident[IncomingHook.self].delete(hook, into: &output) }
        state.dropScheduled(into: &output) { $0.conversation == conversation }
        for report in state.reports where report.conversation == conversation {
            state.resident[MessageReport.self].delete(report, into: &output)
        }
        for answer in state.openAnswers where answer.id.conversation == conversation {
            state.resident[OpenAnswer.self].delete(answer, into: &output)
        }
    }
}

extension ConversationState {
    /// Whether the group is deleted, which is stored as a ban of `UserID.everybody`.
    var isDeleted: Bool { access[.everybody].isBanned }
}
