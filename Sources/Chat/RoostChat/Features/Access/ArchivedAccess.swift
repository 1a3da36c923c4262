package import RoostCore
package import RoostModel

/// A conversation's rules, invites and restrictions, as they are exported. This is also the command that imports them.
/// It changes only a conversation that has never had members, because a second import must not bring back a revoked
/// invite.
package struct ArchivedAccess: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var rules: ConversationRules
    package var invites: [Invite]
    package var restrictions: [Restraint]

    package init(
        of conversation: ConversationID, rules: ConversationRules = .init(), invites: [Invite] = [],
        restrictions: [Restraint] = []
    ) {
        self.conversation = conversation
        self.rules = rules
        self.invites = invites
        self.restrictions = restrictions
    }

    package static let tag = CommandTag(144, "importAccess")
    package var neededVersion: UInt16 { rules.isClosed ? PeerFrameCodec.roost2 : Self.since }
    package var home: HomePartition { .of(conversation) }
    package var conversations: [ConversationID] { [conversation] }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.rules, $0.invites, $0.restrictions) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation) else { return .rejected(.unknownConversation) }
        guard !state.conversations[position].isDirect else { return .rejected(.invalid) }
        guard state.conversations[position].members.everCount == 0 else { return .done }
        state.write(RulesRow(conversation: conversation, rules: rules), at: position, into: &output)
        for invite in invites { state.write(invite, to: conversation, into: &output) }
        for restraint in restrictions { state.write(restraint, at: position, into: &output) }
        return .done
    }
}

/// Reads a conversation's rules, invites and restrictions for an export.
package struct ArchivedAccessRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID

    package init(of conversation: ConversationID) { self.conversation = conversation }

    static var tag: UInt8 { 144 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: .everybody) }
    package static var fields: some WireFields<Self> { FieldList({ $0.conversation }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ArchivedAccess> {
        let state = replica.state
        let access = state.position(of: conversation).map { state.conversations[$0].access } ?? ConversationAccess()
        return .answer(
            ArchivedAccess(
                of: conversation, rules: access.rules, invites: state.invites(to: conversation),
                restrictions: access.restrictions))
    }
}
