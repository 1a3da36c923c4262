internal import NIOCore
package import RoostCore
package import RoostModel

/// Consecutive entries of a log. Backups of format 1 are stored in this form.
package struct LogPage: Sendable, Equatable, WireRecord, BinaryCodable {
    package var entries: [RaftEntry]
    /// Whether the backup may end after this page. If so, then for every entry whose content has been erased so far,
    /// the pages include the entry that erased it.
    package var isLast: Bool
    package init(entries: [RaftEntry] = [], isLast: Bool = false) {
        self.entries = entries
        self.isLast = isLast
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.entries, $0.isLast) }, Self.init) }
}

/// Reads the next ids of the partition's conversations, in ascending order. The result is empty after the last id.
package struct ConversationIDsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var after: ConversationID?
    package init(after: ConversationID?) { self.after = after }

    static var tag: UInt8 { 136 }
    static var isExport: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ $0.after }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationID]> {
        let partition = replica.partition
        return .lookUp(for: .everybody, .everything) { store in
            var page = try store.conversations(partition: partition, after: after, limit: 500)
            while page.rows.isEmpty, let next = page.next {
                page = try store.conversations(partition: partition, after: next, limit: 500)
            }
            return page.rows.map(\.id)
        }
    }
}

/// Reads up to `limit` conversations in which a user can read something, including those that the user has left. They
/// are sorted by id.
package struct ReadableConversationsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID
    package var first: ConversationID?
    package static let limit = 1_000
    package init(of user: UserID, from first: ConversationID?) {
        self.user = user
        self.first = first
    }

    static var tag: UInt8 { 129 }
    static var isExport: Bool { true }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.first) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[ConversationID]> {
        .answer(replica.state.changedConversations(of: user, after: 0, from: first, among: [], limit: Self.limit))
    }
}

/// Reads a conversation with up to `limit` of its current and former members, sorted by user.
package struct ArchivedConversationRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var after: UserID?
    package static let limit = 500
    package init(_ conversation: ConversationID, after: UserID?) {
        self.conversation = conversation
        self.after = after
    }

    static var tag: UInt8 { 130 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: .everybody) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.after) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ArchivedConversation?> {
        .answer(replica.state.archived(self))
    }
}

/// Reads when a conversation's last event and last message happened. That tells an import how old a message may be that
/// it adds to the conversation.
package struct ConversationEndRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package init(of conversation: ConversationID) { self.conversation = conversation }

    static var tag: UInt8 { 171 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: .everybody) }
    package static var fields: some WireFields<Self> { FieldList({ $0.conversation }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ConversationEnd> {
        let row = replica.state.position(of: conversation).map { replica.state.conversations[$0].row }
        return .answer(ConversationEnd(lastEvent: row?.lastSentAt ?? 0, lastMessage: row?.lastMessageAt ?? 0))
    }
}

/// The times of a conversation's last event and last message, in microseconds since 1970. They are 0 if it has none.
package struct ConversationEnd: Sendable, Equatable, WireRecord {
    package var lastEvent: Int64
    package var lastMessage: Int64
    package init(lastEvent: Int64, lastMessage: Int64) {
        self.lastEvent = lastEvent
        self.lastMessage = lastMessage
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.lastEvent, $0.lastMessage) }, Self.init) }
}

/// Reads the next messages of a conversation in their current form, with edits applied. The result is empty at the end.
package struct ArchivedMessagesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    /// If this is set, the result has only what this user can read.
    package var reader: UserID?
    package var after: UInt64
    package init(of conversation: ConversationID, for reader: UserID?, after: UInt64) {
        self.conversation = conversation
        self.reader = reader
        self.after = after
    }

    static var tag: UInt8 { 131 }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: .everybody) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.reader, $0.after) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[ArchivedMessage]> {
        let state = replica.state
        let all = SeqRange(
            after: max(after, state.retention(of: conversation).floor), through: state.lastSeq(of: conversation))
        let ranges = reader.map { state.history(for: $0, of: conversation, after: after) } ?? [all]
        let queries = ranges.map { range in
            var query = MessageQuery(
                partition: replica.partition, conversation: conversation, wanted: .messages(for: reader),
                at: replica.time, after: range.after, before: (range.through ?? 0) + 1, limit: 500,
                maxBytes: archivePageBytes,
                changesEnd: reader.map { state.changesEnd(for: $0, in: conversation) } ?? .max,
                hidden: reader.map { state.hidden(by: $0, in: conversation) } ?? [])
            // A full export keeps the real revisions, from which an import learns whether an edit was made before
            // somebody left.
            if reader == nil { query.maxRevision = .max }
            return query
        }
        return .fromArchive(.messages(in: [conversation])) { store in
            var found = [ArchivedMessage]()
            var room = archivePageBytes
            for query in queries where found.isEmpty {
                for message in try store.page(query).messages.map(\.message) where room > 0 {
                    var item = ArchivedMessage(message, reactions: [])
                    // The reactions are not listed for a former member, who must not learn who is still active.
                    if message.state?.reactions.isEmpty == false, query.changesEnd == .max {
                        item.reactions = try store.reactions(
                            partition: query.partition, conversation: conversation, target: message.seq)
                    }
                    room -= 32 * item.reactions.count
                    found.append(item)
                }
            }
            return found
        }
    }
}

package struct ArchivedMessage: Sendable, Equatable, WireRecord {
    package var message: Message
    package var reactions: [UserReactions]
    package init(_ message: Message, reactions: [UserReactions]) {
        self.message = message
        self.reactions = reactions
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.message, $0.reactions) }, Self.init) }
}

private let archivePageBytes = 256 << 10

extension ReadStep {
    /// Runs a database lookup for a backup or an export. Users take turns at the database, and all backups and exports
    /// together count as one more user.
    static func fromArchive(
        _ freshness: Freshness, _ job: @escaping @Sendable (any ChatStore) throws -> Answer?
    ) -> Self {
        .lookUp(for: .everybody, freshness, job) { found, replica in
            // If the replica was removed from this node meanwhile, its tables may have been cleared during the read.
            guard let found, !replica.isGone else { return .refuse(.unavailable) }
            return .answer(found)
        }
    }
}
