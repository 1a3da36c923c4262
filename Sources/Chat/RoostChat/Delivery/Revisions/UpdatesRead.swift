package import NIOCore
package import RoostCore
package import RoostModel
package import RoostProtocol

/// One session's request for new copies of the parts of a conversation that have changed.
package struct UpdateRequest: Sendable, Equatable, WireRecord {
    /// A message that was added, changed or removed in a way that may change the unread counts or the last message.
    package struct Touch: Sendable, Hashable, WireRecord {
        package var seq: UInt64
        /// The seq of the first message of the message's thread, or 0 if it is in no thread.
        package var root: UInt64
        package var isInMainLine: Bool

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.seq, $0.root, $0.isInMainLine) }, Self.init)
        }
    }

    package var user: UserID
    /// The seqs of the messages whose new copies the session needs.
    package var messages: [UInt64] = []
    /// The session needs a new copy of the conversation if any of these messages concerns its user.
    package var touches: [Touch] = []
    /// Whether the session needs a new copy of the conversation in any case.
    package var needsConversation: Bool = false

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.messages, $0.touches, $0.needsConversation) }, Self.init)
    }
}

/// The result of an `UpdatesRead`.
package struct Updates: Sendable, Equatable, WireRecord {
    /// The result of one session's request.
    package struct Item: Sendable, Equatable, WireRecord {
        /// The indexes of the session's messages in `Updates.copies`. A message that the user cannot read is left out.
        package var copies: [UInt32] = []
        /// The new copy of the conversation, without its members and its last message.
        var conversation: ConversationSnapshot?
        /// The index of the conversation's last message in `Updates.copies`.
        var lastMessage: UInt32?
        /// Whether the conversation was requested, but the user is no longer a member.
        package var hasLeft: Bool = false

        package var hasMentions: Bool { conversation?.hasMentions ?? false }

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.copies, $0.conversation, $0.lastMessage, $0.hasLeft) }, Self.init)
        }
    }

    /// The new copies of messages. Users to whom a message looks the same share one copy.
    package var copies: [MessageUpdate] = []
    /// The results of the first requests, in the same order. The other requests did not fit, and must be sent again.
    package var items: [Item] = []

    package static var fields: some WireFields<Self> { FieldList({ ($0.copies, $0.items) }, Self.init) }

    /// Returns the item's conversation with its last message filled in.
    package func conversation(of item: Item) -> ConversationSnapshot? {
        var conversation = item.conversation
        if let place = item.lastMessage, case .shown(let message)? = copies.dropFirst(Int(place)).first {
            conversation?.reading?.lastMessage = message
        }
        return conversation
    }
}

/// Reads the new copies that many sessions of one node need for one conversation. Most members are shown the same, so
/// this costs little more than a read for one session.
package struct UpdatesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package static let maxRequests: Int = 512
    /// The most messages that one request may ask for.
    package static let maxMessages: Int = 16

    package var conversation: ConversationID
    package var requests: [UpdateRequest]

    package init(of conversation: ConversationID, _ requests: [UpdateRequest]) {
        self.conversation = conversation
        self.requests = requests
    }

    static var tag: UInt8 { 240 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: requests.first?.user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.requests) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Updates> {
        guard let position = replica.state.position(of: conversation) else {
            return .answer(Updates(items: requests.map { _ in Updates.Item() }))
        }
        let state = replica.state.conversations[position]
        let lookups: [UpdateLookup] = requests.prefix(Self.maxRequests).map { UpdateLookup($0, of: state, in: replica) }
        if let known = UpdatesBuilder.withoutTables(lookups) { return .answer(known) }
        let index = replica.state.appliedIndex
        let counted = lookups.first { $0.isWorthRemembering }
        return .lookUp(for: requests.first?.user, .messages(in: [conversation])) { store in
            (
                updates: try UpdatesBuilder.build(lookups, from: store),
                isLasting: try counted?.reading.isLasting(in: store) ?? false
            )
        } then: { found, replica in
            guard !replica.isGone else { return .refuse(.unavailable) }
            if found.isLasting, !replica.state.journal.hasAnyChange(in: conversation, after: index) {
                Self.remember(found.updates, of: lookups, in: replica.state)
            }
            return .answer(found.updates)
        }
    }

    /// Keeps the counts that were looked up, so that the next change of members needs no lookup.
    private static func remember(_ updates: Updates, of lookups: [UpdateLookup], in state: PartitionState) {
        for (lookup, item) in zip(lookups, updates.items) where lookup.isWorthRemembering {
            // While the disk is full, a lookup does not wait until the member's own changes are in the tables. Its
            // counts may then be stale, and must not be kept.
            guard lookup.reading.lastOwnChange <= state.durableIndex,
                let reading = updates.conversation(of: item)?.reading
            else { continue }
            state.summaries.remember(reading, from: lookup.reading)
        }
    }
}

extension MessageUpdate: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .shown(let message): buffer.write(true, message)
        case .hidden(let conversation, let seq, let revision): buffer.write(false, conversation, seq, revision)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self =
            try buffer.readFlag("shown")
            ? .shown(buffer.read()) : .hidden(buffer.read(), seq: buffer.read(), revision: buffer.read())
    }
}
