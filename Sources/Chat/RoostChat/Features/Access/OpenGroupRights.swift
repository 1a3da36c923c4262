internal import NIOCore
internal import RoostCore
internal import RoostModel

/// What a user may do in open groups besides what their membership allows. That depends on their account, which a
/// conversation's partition cannot see. So the node that has the user's request adds the rights to its command or read,
/// and the partition decides whether the group is open.
///
/// The rights thus end in the same log entry that makes the group private. A session's change of a message is first
/// proposed without rights, and again with them only if it is refused. So ordinary messages cost nothing more, and
/// exactly the uses of an admin's right are audited. A reader who has not joined leaves no state, and is told of no
/// change.
package enum OpenGroupRights: UInt8, Sendable, WireTag {
    /// Only the user's membership counts.
    case membership = 0
    /// The user is no guest, and may *browse* an open group, which is to read it without joining.
    case browse = 1
    /// The user is an admin of the team, and so counts as an admin of every open group.
    case manage = 2

    /// The byte that precedes the rights, before an encoded command or read. No command or read has this tag.
    static let prefix: UInt8 = 254

    /// Writes the rights before a command or read. Nothing is written if only membership counts.
    func encodeAsPrefix(into buffer: inout ByteBuffer) {
        guard self != .membership else { return }
        buffer.writeByte(Self.prefix)
        buffer.write(self)
    }
}

extension ConversationState {
    /// Returns whether the rights make their user an admin of this conversation.
    func isManaged(with rights: OpenGroupRights) -> Bool { rights == .manage && isOpen && canBeJoined }

    /// Returns the role with which a user acts in the conversation. The cluster's operator may do what the owner may.
    func role(ofActor user: UserID, with rights: OpenGroupRights = .membership) -> MemberRole? {
        if user == ChangeMembersCommand.theOperator { return .owner }
        return role(of: user, with: rights)
    }

    func role(of user: UserID, with rights: OpenGroupRights) -> MemberRole? {
        let own = members.role(of: user)
        return own != .owner && isManaged(with: rights) ? .admin : own
    }

    /// Returns whether somebody who is neither a guest nor a member may read the conversation. They may if joining
    /// would show them its history, and also if it takes no members only because it is closed.
    func isBrowsable(by user: UserID) -> Bool {
        isOpen && access.rules.history == .all && canBeJoined && !members.isCurrent(user) && !access[user].isBanned
    }
}

extension PartitionState {
    func isManaged(_ id: ConversationID, with rights: OpenGroupRights) -> Bool {
        position(of: id).map { conversations[$0].isManaged(with: rights) } ?? false
    }
}

extension ReplicaView {
    /// Returns the view of a user who browses a group, or nil if they are a member or may not browse it.
    func browser(of id: ConversationID, for user: UserID, with rights: OpenGroupRights) -> ConversationReader? {
        guard rights != .membership, let position = state.position(of: id) else { return nil }
        return state.conversations.reading(position) {
            $0.isBrowsable(by: user) ? ConversationReader(browsing: $0, for: user, in: self) : nil
        }
    }

    /// Returns why the user may not see who has reacted to a message or voted in it, or nil if they may.
    func refusal(ofResponsesTo seq: UInt64, in id: ConversationID, for user: UserID, with rights: OpenGroupRights)
        -> Rejection?
    {
        if let browser = browser(of: id, for: user, with: rights) {
            return browser.canRead(seq) ? nil : .unknownMessage
        }
        guard state.canRead(user, id, seq) else { return .unknownMessage }
        // Former members are refused, because the responses would show them who is still active.
        return state.isMember(user, of: id) ? nil : .notMember
    }
}
