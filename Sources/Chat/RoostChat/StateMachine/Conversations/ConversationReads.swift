package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

/// Returns a conversation as one of its members sees it or, if `viewer` is nil, as an operator does.
package struct ConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID?
    package var rights: OpenGroupRights = .membership
    package init(_ conversation: ConversationID, for viewer: UserID?) {
        self.conversation = conversation
        self.viewer = viewer
    }

    static var tag: UInt8 { 5 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.viewer) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ConversationSnapshot?> {
        guard let found = replica.state.conversation(conversation, for: viewer) else { return .answer(nil) }
        guard let viewer else { return .answer(found) }
        guard replica.state.isMember(viewer, of: conversation) else {
            guard replica.state.isManaged(conversation, with: rights) else { return .refuse(.notMember) }
            var outline = found
            outline.members = found.members.map(\.withoutMarks)
            return .answer(outline)
        }
        return replica.describe([found], for: viewer).then { .answer($0.first) }
    }
}

/// Returns a former member's own settings for a conversation. The result is nil for a current member, and for somebody
/// who never was one.
package struct FormerMemberRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package init(_ user: UserID, of conversation: ConversationID) {
        self.conversation = conversation
        self.user = user
    }

    static var tag: UInt8 { 41 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<MemberSettings?> {
        .answer(replica.state.settings(ofFormer: user, in: conversation))
    }
}

/// Returns several conversations as the viewer sees them. It omits those that the viewer is not in.
package struct ConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversations: [ConversationID]
    package var viewer: UserID
    package init(_ conversations: [ConversationID], for viewer: UserID) {
        self.conversations = conversations
        self.viewer = viewer
    }

    static var tag: UInt8 { 6 }
    var needs: StateNeeds { .conversations(Array(conversations.prefix(ReadLimits.conversations)), for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversations, $0.viewer) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationSnapshot]> {
        replica.describe(snapshots(in: replica.state), for: viewer)
    }

    fileprivate func snapshots(in state: PartitionState) -> [ConversationSnapshot] {
        conversations.prefix(ReadLimits.conversations).filter { state.isMember(viewer, of: $0) }
            .compactMap { state.conversation($0, for: viewer) }
    }
}

/// A `ConversationsRead` that does not count mentions by users whom the viewer has blocked. The read carries those
/// users, because blocks are stored in the viewer's account, which the conversations' partition cannot see.
package struct BlockersConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var read: ConversationsRead
    package var blocked: [UserID]
    package init(_ read: ConversationsRead, blocked: [UserID]) {
        self.read = read
        self.blocked = blocked
    }

    static var tag: UInt8 { 180 }
    var needs: StateNeeds { read.needs }
    package static var fields: some WireFields<Self> { FieldList({ ($0.read, $0.blocked) }, Self.init(_:blocked:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationSnapshot]> {
        replica.describe(read.snapshots(in: replica.state), for: read.viewer, blocked: Set(blocked))
    }
}

/// Returns the list positions of the user's conversations in this partition, starting after `after`.
package struct ConversationListRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var after: ConversationPlace?
    package var limit: UInt32
    /// If this is true, only the conversations that the user has pinned are listed, and if it is false, only the
    /// others.
    package var isPinned: Bool?
    package init(of user: UserID, after: ConversationPlace?, limit: UInt32, isPinned: Bool? = nil) {
        self.user = user
        self.after = after
        self.limit = limit
        self.isPinned = isPinned
    }

    static var tag: UInt8 { 26 }
    var needs: StateNeeds { .lists([user]) }
    var pageSize: Int { min(Int(limit), ReadLimits.conversations) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, Widened($0.after, $0.isPinned), $0.limit) }) {
            Self(of: $0, after: $1.first, limit: $2, isPinned: $1.second)
        }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationPlace]> {
        .answer(replica.state.conversations(of: user, after: after, limit: pageSize, isPinned: isPinned))
    }
}

/// A conversation's position in its members' lists, which are sorted by latest activity.
package struct ConversationPlace: Sendable, Hashable, Comparable, WireValue, BinaryCodable {
    /// When something was last sent to the conversation, or else when it was created, in microseconds since 1970.
    package var activeAt: Int64
    package var conversation: ConversationID
    package init(activeAt: Int64, conversation: ConversationID) {
        self.activeAt = activeAt
        self.conversation = conversation
    }
    package static func < (a: Self, b: Self) -> Bool {
        (b.activeAt, a.conversation) < (a.activeAt, b.conversation)
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeInteger(activeAt)
        buffer.writeID(conversation)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(activeAt: buffer.readFixed(), conversation: buffer.readID())
    }
}

/// Returns how many of the partition's conversations the user is in.
package struct ConversationCountRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package init(of user: UserID) { self.user = user }

    static var tag: UInt8 { 27 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<UInt64> {
        .answer(UInt64(replica.state.currentConversationCount(of: user)))
    }
}

/// Returns a page of a conversation's members. The viewer must be a member, or manage it for the team.
package struct MembersRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID
    package var after: UserID?
    package var limit: UInt32
    /// The seq of a message whose receipts are wanted. Members to whom that message was not sent are reported as having
    /// received and read nothing.
    package var seq: UInt64?
    package var rights: OpenGroupRights = .membership
    package init(of conversation: ConversationID, for viewer: UserID, after: UserID?, limit: UInt32, seq: UInt64? = nil)
    {
        self.conversation = conversation
        self.viewer = viewer
        self.after = after
        self.limit = limit
        self.seq = seq
    }

    static var tag: UInt8 { 28 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewer) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.viewer, Widened($0.after, $0.seq), $0.limit) }) {
            Self(of: $0, for: $1, after: $2.first, limit: $3, seq: $2.second)
        }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[MemberSnapshot]?> {
        let isMember = replica.state.isMember(viewer, of: conversation)
        guard isMember || replica.state.isManaged(conversation, with: rights) else {
            return replica.state.lastSeq(of: conversation) == nil ? .answer(nil) : .refuse(.notMember)
        }
        let limit = min(Int(limit), ReadLimits.members)
        var members = replica.state.members(of: conversation, after: after, limit: limit, for: viewer)
        guard isMember else { return .answer(members.map(\.withoutMarks)) }
        guard let seq else { return .answer(members) }
        for place in members.indices {
            let wasSent = replica.state.readableRanges(members[place].user, conversation).contains { $0.contains(seq) }
            if !wasSent { members[place] = members[place].withoutMarks }
        }
        return .answer(members)
    }
}
