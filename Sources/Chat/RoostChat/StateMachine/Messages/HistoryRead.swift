package import RoostCore
package import RoostModel

/// Returns a page of the messages that `user` may read. With only `before` set, they come newest first, and with only
/// `after` set, oldest first. Both bounds are exclusive seqs.
package struct HistoryRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var before: UInt64?
    package var after: UInt64?
    package var skip: UInt32
    package var limit: UInt32
    package var selection: MessageSelection?
    package var rights: OpenGroupRights = .membership
    package init(
        of conversation: ConversationID, for user: UserID, before: UInt64?, after: UInt64?, skip: UInt32 = 0,
        limit: UInt32, selection: MessageSelection? = nil
    ) {
        self.conversation = conversation
        self.user = user
        self.before = before
        self.after = after
        self.skip = skip
        self.limit = limit
        self.selection = selection
    }

    static var tag: UInt8 { 7 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.before, Widened($0.after, $0.selection), $0.skip, $0.limit) }) {
            Self(of: $0, for: $1, before: $2, after: $3.first, skip: $4, limit: $5, selection: $3.second)
        }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[Message]> { answer(in: replica) { try $0.page($1) } }

    /// - Parameter paging: reads a page from one of the ranges of seqs that the user may read.
    func answer(
        in replica: ReplicaView, paging: @escaping @Sendable (any ChatStore, MessageQuery) throws -> MessagePage
    ) -> ReadStep<[Message]> {
        let state = replica.state
        let browser = replica.browser(of: conversation, for: user, with: rights)
        guard let reader = browser ?? replica.reader(of: conversation, for: user) else {
            return .refuse(.noConversation(conversation))
        }
        guard browser != nil || !state.readableRanges(user, conversation).isEmpty else { return .refuse(.notMember) }
        let ranges =
            browser?.history.map { SeqRange(after: max($0.after, after ?? 0), through: $0.through) }
            ?? state.history(for: user, of: conversation, after: after ?? 0)
        let floor = state.retention(of: conversation).floor
        let descending = after == nil
        return .lookUp(for: user, .messages(in: [conversation])) { store in
            // The user has few ranges, so each is read separately, in the requested order.
            var found: [Message] = []
            var toSkip = Int(skip)
            var room = ReadLimits.bytes
            for range in descending ? ranges.reversed() : ranges {
                let high = min((range.through ?? range.after) + 1, before ?? .max)
                guard high > range.after + 1, found.count < Int(limit), room > 0 else { continue }
                var query = reader.messages(
                    in: SeqRange(after: range.after, through: high - 1), limit: Int(limit) - found.count, maxBytes: room
                )
                // A result that is cut short has at least half of the limit, so that its caller can tell it from the
                // end.
                query.minBytes = room - ReadLimits.bytes / 2
                query.descending = descending
                query.skip = toSkip
                query.selection = selection
                let page = try paging(store, query)
                room -= page.bytes
                toSkip -= page.skipped
                found += page.messages.lazy.map { $0.message }
                // The byte limit cut this range short. Reading the next one would leave a gap.
                if !page.isWhole { break }
            }
            return found
        } then: { messages, replica in
            // If retention or a rebuild of the replica has removed rows during the read, that must not look like the
            // end of the history.
            let isWhole = !replica.isGone && replica.state.retention(of: conversation).floor == floor
            return isWhole ? .answer(messages) : .refuse(.unavailable)
        }
    }
}
