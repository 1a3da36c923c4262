package import RoostCore
package import RoostModel
package import RoostProtocol

/// As one of its members sees it; without a viewer: as an operator does.
package struct ConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID?
    package init(_ conversation: ConversationID, for viewer: UserID?) {
        (self.conversation, self.viewer) = (conversation, viewer)
    }

    static var tag: UInt8 { 5 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.viewer) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ConversationSnapshot?> {
        guard let found = replica.state.conversation(conversation, for: viewer) else { return .answer(nil) }
        guard let viewer else { return .answer(found) }
        guard replica.state.isMember(viewer, of: conversation) else { return .refuse(.notMember) }
        return ConversationsRead.describe([found], for: viewer, in: replica).then { .answer($0.first) }
    }
}

/// A former member's own settings. Nil for a current member, and for a stranger.
package struct FormerMemberRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package init(_ user: UserID, of conversation: ConversationID) {
        (self.conversation, self.user) = (conversation, user)
    }

    static var tag: UInt8 { 41 }
    static var since: UInt16 { 2 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<MemberSettings?> {
        .answer(replica.state.settings(ofFormer: user, in: conversation))
    }
}

/// Several conversations as this user sees them. Omits those that the user is not in.
package struct ConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversations: [ConversationID]
    package var viewer: UserID
    package init(_ conversations: [ConversationID], for viewer: UserID) {
        (self.conversations, self.viewer) = (conversations, viewer)
    }

    static var tag: UInt8 { 6 }
    var needs: StateNeeds { .conversations(Array(conversations.prefix(ReadLimits.conversations)), for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversations, $0.viewer) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationSnapshot]> {
        let own = conversations.prefix(ReadLimits.conversations).filter { replica.state.isMember(viewer, of: $0) }
        return Self.describe(own.compactMap { replica.state.conversation($0, for: viewer) }, for: viewer, in: replica)
    }

    /// Adds the member's unread counts and last message. Omits them if the tables cannot be read right now.
    fileprivate static func describe(_ conversations: [ConversationSnapshot], for user: UserID, in replica: ReplicaView)
        -> ReadStep<[ConversationSnapshot]>
    {
        let (state, partition, time) = (replica.state, replica.partition, replica.time)
        let sources = conversations.map { conversation in
            // What they missed before they came back is not unread.
            let joined = state.readableRanges(user, conversation.id).last?.after ?? 0
            let ranges = state.readable(user, conversation.id, after: 0)
            let seen = ranges.last { $0.after >= joined } ?? SeqRange(after: joined, through: joined)
            let read = max(seen.after, state.marks(of: conversation.id, [user], for: user).first?.read ?? 0)
            let fresh = SeqRange(after: read, through: seen.through)
            let history = state.history(for: user, of: conversation.id, after: 0)
            return (conversation, ranges: history, fresh: fresh, end: state.changesEnd(for: user, in: conversation.id))
        }
        return .lookUp(for: user, .messages(in: conversations.map(\.id)), otherwise: .answer(conversations)) { store in
            try sources.map { conversation, ranges, fresh, end in
                var conversation = conversation
                let unread = try store.unread(
                    partition: partition, conversation: conversation.id, by: user, in: fresh,
                    hidden: conversation.settings.hidden, at: time)
                var last: Message?
                for range in ranges.reversed() where last == nil {
                    let query = MessageQuery(
                        partition: partition, conversation: conversation.id, wanted: .messages(for: user), at: time,
                        after: range.after, before: (range.through ?? range.after) + 1, descending: true, limit: 1,
                        maxBytes: .max, changesEnd: end, hidden: conversation.settings.hidden)
                    last = try store.page(query).messages.first?.message
                }
                conversation.reading = ReadingState(
                    readSeq: fresh.after, unread: unread.messages, mentions: unread.mentions, lastMessage: last)
                return conversation
            }
        }
    }
}

/// The list positions of the user's conversations in this partition, starting after `after`.
package struct ConversationListRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var after: ConversationPlace?
    package var limit: UInt32
    package init(of user: UserID, after: ConversationPlace?, limit: UInt32) {
        (self.user, self.after, self.limit) = (user, after, limit)
    }

    static var tag: UInt8 { 26 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.after, $0.limit) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationPlace]> {
        .answer(replica.state.conversations(of: user, after: after, limit: min(Int(limit), ReadLimits.conversations)))
    }
}

/// A conversation's position in its members' lists, which are sorted by latest activity.
package struct ConversationPlace: Sendable, Hashable, Comparable, WireRecord, BinaryCodable {
    /// When something was sent last, or it was made; microseconds since 1970.
    package var activeAt: Int64
    package var conversation: ConversationID
    package init(activeAt: Int64, conversation: ConversationID) {
        (self.activeAt, self.conversation) = (activeAt, conversation)
    }
    package static func < (a: Self, b: Self) -> Bool {
        (b.activeAt, a.conversation) < (a.activeAt, b.conversation)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.activeAt, $0.conversation) }, Self.init) }
}

/// How many of the partition's conversations the user is in.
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

/// A page of members. The viewer must be a member.
package struct MembersRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID
    package var after: UserID?
    package var limit: UInt32
    /// Members to whom this message was not sent are given as having received and read nothing.
    package var seq: UInt64?
    package init(of conversation: ConversationID, for viewer: UserID, after: UserID?, limit: UInt32, seq: UInt64? = nil)
    {
        (self.conversation, self.viewer, self.after, self.limit, self.seq) = (conversation, viewer, after, limit, seq)
    }

    static var tag: UInt8 { 28 }
    var neededVersion: UInt16 { seq == nil ? 1 : 2 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewer) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.viewer, Widened($0.after, $0.seq), $0.limit) }) {
            Self(of: $0, for: $1, after: $2.first, limit: $3, seq: $2.second)
        }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[MemberSnapshot]?> {
        guard replica.state.isMember(viewer, of: conversation) else {
            return replica.state.lastSeq(of: conversation) == nil ? .answer(nil) : .refuse(.notMember)
        }
        let limit = min(Int(limit), ReadLimits.members)
        var members = replica.state.members(of: conversation, after: after, limit: limit, for: viewer)
        guard let seq else { return .answer(members) }
        for place in members.indices {
            let wasSent = replica.state.readableRanges(members[place].user, conversation).contains { $0.contains(seq) }
            if !wasSent { (members[place].delivered, members[place].read) = (0, 0) }
        }
        return .answer(members)
    }
}
