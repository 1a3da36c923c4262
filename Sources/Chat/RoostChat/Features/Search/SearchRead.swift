package import RoostCore
package import RoostModel

/// Finds messages that `user` may read. Every word of `text` must be a prefix of a word in the message.
package struct SearchRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var text: String
    package var user: UserID
    /// The conversation to search, or nil to search all of the user's conversations.
    package var conversation: ConversationID?
    /// Only messages that were sent before this time are found. It is in microseconds since 1970.
    package var before: Int64
    package var limit: UInt32
    /// Further conditions for the messages. With a filter, `text` may be empty.
    package var filter: SearchFilter?
    /// With the right to browse, a search of all conversations also covers the open groups that the user may read.
    package var rights: OpenGroupRights = .membership
    package init(for text: String, by user: UserID, in conversation: ConversationID?, before: Int64, limit: UInt32) {
        self.text = text
        self.user = user
        self.conversation = conversation
        self.before = before
        self.limit = limit
    }

    static var tag: UInt8 { 40 }
    var home: HomePartition { conversation.map { .of($0) } ?? .given }
    var needs: StateNeeds {
        StateNeeds(rows: StateRequest(conversations: conversation.map { [$0] } ?? [], memberships: [user]), user: user)
    }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.text, $0.user, Widened($0.conversation, $0.filter), $0.before, $0.limit) }) {
            var read = Self(for: $0, by: $1, in: $2.first, before: $3, limit: $4)
            read.filter = $2.second
            return read
        }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<SearchPage> {
        guard replica.searches else { return .refuse(.unavailable) }
        let state = replica.state
        guard let conversation else {
            guard rights == .membership else { return searchWithOpenGroups(in: replica) }
            return search(state.allConversations(of: user)[...], browsing: [], in: replica)
        }
        guard state.lastSeq(of: conversation) != nil else { return .refuse(.noConversation(conversation)) }
        let isBrowsing = replica.browser(of: conversation, for: user, with: rights) != nil
        guard isBrowsing || !state.readableRanges(user, conversation).isEmpty else { return .refuse(.notMember) }
        return search(
            [ConversationPlace(activeAt: .max, conversation: conversation)],
            browsing: isBrowsing ? [conversation] : [], in: replica)
    }

    /// Searches the user's conversations and the open groups. Only the groups that may have a match are loaded.
    private func searchWithOpenGroups(in replica: ReplicaView) -> ReadStep<SearchPage> {
        let query = query(of: [], in: replica)
        return .lookUp(for: user, .messages(in: [])) {
            try $0.openGroups(mayMatch: query)
        } then: { groups, _ in
            .load(.conversations(groups, for: user)) { replica in
                let state = replica.state
                let browsed: [ConversationPlace] = groups.compactMap(state.position).compactMap { position in
                    state.conversations.reading(position) { $0.isBrowsable(by: user) ? $0.place : nil }
                }
                let places = (state.allConversations(of: user) + browsed).sorted()
                return search(places[...], browsing: Set(browsed.map(\.conversation)), in: replica)
            }
        }
    }

    private func query(of readers: [ConversationReader], in replica: ReplicaView) -> SearchQuery {
        SearchQuery(
            partition: replica.partition, text: text, readers: readers, before: before,
            limit: min(Int(limit), Self.maxFound), filter: filter)
    }

    /// Searches the conversations, which are sorted by their last activity, in steps of `ReadLimits.conversations`.
    /// Other users' reads run between the steps. The search ends when the remaining conversations are too old to have a
    /// message for this page.
    /// - Parameter browsed: those of the conversations that the user reads without being a member.
    private func search(
        _ places: ArraySlice<ConversationPlace>, browsing browsed: Set<ConversationID>,
        adding found: SearchPage = SearchPage(), in replica: ReplicaView
    ) -> ReadStep<SearchPage> {
        let oldest = max(found.reached ?? .min, filter?.after ?? .min)
        guard let first = places.first, first.activeAt >= oldest else { return .answer(found) }
        let conversations = places.prefix(ReadLimits.conversations).map(\.conversation)
        let readers = conversations.compactMap {
            browsed.contains($0) ? replica.browser(of: $0, for: user, with: rights) : replica.reader(of: $0, for: user)
        }
        let query = query(of: readers, in: replica)
        return .lookUp(for: user, .messages(in: conversations)) { store in
            // Indexing fails on a full disk. The search then covers what is indexed already.
            try? store.indexMessages(for: query, maxBytes: Self.indexedFirst)
            return try store.search(query)
        } then: { page, replica in
            let messages = page.messages.filter { message in
                guard browsed.contains(message.conversation) else { return replica.state.shows(message, to: user) }
                return replica.browser(of: message.conversation, for: user, with: rights)?.canRead(message.seq) == true
            }
            let joined = SearchPage.joining(
                [found, SearchPage(messages: messages, reached: page.reached)], limit: query.limit)
            return search(places.dropFirst(conversations.count), browsing: browsed, adding: joined, in: replica)
        }
    }

    /// The most hits that one partition returns.
    private static let maxFound = 100
    /// The most bytes of text that a search indexes before it runs, so that it finds the newest messages.
    private static let indexedFirst = 128 << 10
}

package struct SearchPage: Sendable, Equatable, WireRecord {
    /// The messages that were found, newest first.
    package var messages: [Message]
    /// The time back to which the search is complete, or nil if there are no older matches.
    package var reached: Int64?
    package init(messages: [Message] = [], reached: Int64? = nil) {
        self.messages = messages
        self.reached = reached
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.messages, $0.reached) }, Self.init) }

    /// The most bytes of contents in a joined page, which always fits one message. Each is folded for its excerpt.
    private static let maxBytes: Int = 256 << 10

    /// Joins the pages of different conversations. The result goes back only as far as every page does, so that it has
    /// no gaps.
    package static func joining(_ pages: [SearchPage], limit: Int) -> SearchPage {
        var reached = pages.compactMap(\.reached).max()
        let found = pages.flatMap(\.messages).sorted { $0.sentAt > $1.sentAt }
        var room = maxBytes
        let fitting = found.prefix(limit).prefix { message in
            defer { room -= message.payloadBytes }
            return room > 0
        }
        if fitting.count < found.count, let last = fitting.last { reached = max(reached ?? 0, last.sentAt) }
        return SearchPage(messages: found.filter { $0.sentAt >= reached ?? 0 }, reached: reached)
    }
}

/// What a user looks for in a partition.
package struct SearchQuery: Sendable {
    package var partition: PartitionID
    package var text: String
    /// The conversations to search, as the user sees them.
    package var readers: [ConversationReader]
    /// Only messages that were sent before this time are found.
    package var before: Int64
    package var limit: Int
    package var filter: SearchFilter?
    package init(
        partition: PartitionID, text: String, readers: [ConversationReader], before: Int64 = .max, limit: Int,
        filter: SearchFilter? = nil
    ) {
        self.filter = filter
        self.partition = partition
        self.text = text
        self.readers = readers
        self.before = before
        self.limit = limit
    }
}
