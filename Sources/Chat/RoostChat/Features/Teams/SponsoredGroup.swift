package import RoostCore
package import RoostModel

/// A group to which new users are added on the authority of a sponsor. The sponsor's permission is checked each time,
/// or an admin could get into a private group by creating an account.
package struct SponsoredGroup: Sendable, Equatable, WireRecord {
    package var id: ConversationID
    package var sponsor: UserID

    package init(_ id: ConversationID, by sponsor: UserID) {
        self.id = id
        self.sponsor = sponsor
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.sponsor) }, Self.init) }
}

/// Returns a short description of the group, if the sponsor may bring people into it: because it is open to them, or
/// because they may add members. Otherwise the result is nil.
package struct SponsoredGroupRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var group: SponsoredGroup

    package init(_ group: SponsoredGroup) { self.group = group }

    static var tag: UInt8 { 61 }
    var home: HomePartition { .of(group.id) }
    var needs: StateNeeds { .conversations([group.id], for: group.sponsor) }
    package static var fields: some WireFields<Self> { FieldList({ $0.group }, Self.init(_:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<Listing?> {
        let state = replica.state
        let id = group.id
        let sponsor = group.sponsor
        guard let found = state.position(of: id).map({ state.conversations[$0] }), found.canBeJoined,
            !found.isClosed, !found.access[sponsor].isBanned
        else { return .answer(nil) }
        let mayAdd =
            state.refusal(ofManaging: id, by: sponsor) == nil
            || state.mayInvite(sponsor, to: id) && !state.isSilenced(sponsor, in: id, at: replica.time)
        return .answer(found.isOpen || mayAdd ? Listing(found) : nil)
    }
}

/// Returns the owner and the admins of a group, in the order of their ids.
package struct ManagersRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// The most users who are returned.
    package static let limit: Int = 64

    package var conversation: ConversationID

    package init(of conversation: ConversationID) { self.conversation = conversation }

    static var tag: UInt8 { 173 }
    static var since: UInt16 { PeerFrameCodec.roost2 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: nil) }
    package static var fields: some WireFields<Self> { FieldList({ $0.conversation }, Self.init(of:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[UserID]> {
        guard let position = replica.state.position(of: conversation) else { return .answer([]) }
        return .answer(Array(replica.state.conversations[position].members.managers.prefix(Self.limit)))
    }
}
