package import RoostCore
package import RoostModel

package protocol OwnerlessStore {
    /// Returns the groups and channels that have no owner, sorted by id. This includes those that everybody has left.
    func ownerlessGroups(partition: PartitionID, after: ConversationID?, limit: Int) throws(StoreError)
        -> [ConversationID]
}

extension ConversationState {
    fileprivate var needsOwner: Bool { canBeJoined && !members.hasOwner }

    /// Returns why the admin may not name this owner, or nil if they may. Only a current member can be named, or an
    /// admin could get into a private group with a second account.
    fileprivate func refusal(ofNaming owner: UserID, by admin: UserID) -> Rejection? {
        guard members.isCurrent(owner) else { return .notMember }
        return owner == admin && !isOpen ? .notAllowed : nil
    }
}

/// Returns a page of a partition's groups and channels that have members but no owner.
package struct OwnerlessRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Page: Sendable, Equatable, WireRecord {
        package var groups: [Listing]
        /// The conversation after which the next page begins, or nil on the last page.
        package var next: ConversationID?

        package static var fields: some WireFields<Self> { FieldList({ ($0.groups, $0.next) }, Self.init) }
    }

    package var after: ConversationID?

    package init(after: ConversationID?) { self.after = after }

    static var tag: UInt8 { 77 }
    package static var fields: some WireFields<Self> { FieldList({ $0.after }, Self.init(after:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<Page> {
        .lookUp(for: nil, .everything) { [partition = replica.partition] in
            try $0.ownerlessGroups(partition: partition, after: after, limit: ReadLimits.conversations)
        } then: { ids, _ in
            .load(.conversations(ids, for: nil)) { replica in
                let found = ids.compactMap { replica.state.position(of: $0).map { replica.state.conversations[$0] } }
                let next = ids.count == ReadLimits.conversations ? ids.last : nil
                return .answer(Page(groups: found.filter(\.needsOwner).map { Listing($0) }, next: next))
            }
        }
    }
}

/// Returns those among the first members of an ownerless group whom this admin may name as its owner. The members'
/// accounts are not checked.
package struct OwnerCandidatesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var admin: UserID

    package init(of conversation: ConversationID, for admin: UserID) {
        self.conversation = conversation
        self.admin = admin
    }

    static var tag: UInt8 { 75 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: admin) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.admin) }, Self.init(of:for:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserID]> {
        let state = replica.state
        guard let group = state.position(of: conversation).map({ state.conversations[$0] }), group.needsOwner else {
            return .refuse(.unknownConversation)
        }
        let members = group.members.page(after: nil, limit: ReadLimits.members)
        return .answer(members.filter { group.refusal(ofNaming: $0, by: admin) == nil })
    }
}

/// Lets a team's admin, who need not be a member, name the owner of a group or channel that has none. The HTTP route
/// has checked the accounts of the admin and of the new owner.
package struct NameOwnerCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var owner: UserID
    package var conversation: ConversationID
    package var admin: UserID

    package init(_ owner: UserID, of conversation: ConversationID, by admin: UserID) {
        self.owner = owner
        self.conversation = conversation
        self.admin = admin
    }

    package static let tag = CommandTag(126, "nameOwner")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, admin) }
    package var extendedConversation: ConversationID? { conversation }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.owner, $0.conversation, $0.admin) }, Self.init(_:of:by:))
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation), !state.conversations[position].isDirect else {
            return .rejected(.unknownConversation)
        }
        if state.conversations[position].members.role(of: owner) == .owner { return .done }
        guard state.conversations[position].needsOwner else { return .rejected(.unknownConversation) }
        if let refusal = state.conversations[position].refusal(ofNaming: owner, by: admin) { return .rejected(refusal) }
        let change = MembersChange(roles: [RoleChange(user: owner, role: .owner)])
        state.carryOut(change, by: admin, at: position, stamp: stamp, into: &output)
        return .done
    }
}
