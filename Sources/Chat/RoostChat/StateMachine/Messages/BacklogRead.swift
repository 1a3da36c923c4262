package import NIOCore
package import RoostCore
package import RoostModel

/// Returns the next messages of a conversation for a device of `user`: those with seqs above `after`, in order. It
/// skips any that were sent before `since`, the device's start time.
package struct BacklogRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var after: UInt64
    package var since: Int64
    package var limit: UInt32
    package init(of conversation: ConversationID, for user: UserID, after: UInt64, since: Int64, limit: UInt32) {
        self.conversation = conversation
        self.user = user
        self.after = after
        self.since = since
        self.limit = limit
    }

    static var tag: UInt8 { 13 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: user) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.after, $0.since, $0.limit) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<Backlog> {
        let state = replica.state
        let ranges = state.readable(user, conversation, after: after)
        let head = state.lastSeq(of: conversation) ?? 0
        let lost = state.lost(by: user, in: conversation, after: after, before: nil)
        guard !ranges.isEmpty || lost != nil && since > 0, let reader = replica.reader(of: conversation, for: user)
        else {
            return .answer(Backlog(messages: [], through: max(head, after), lost: lost))
        }
        var events = reader.messages(
            in: SeqRange(after: 0, through: head), limit: Int(limit), maxBytes: ReadLimits.bytes)
        events.wanted = .events(for: user)
        // A device that has acknowledged nothing yet usually has a start time after the conversation's first event.
        // Reading only that event is enough to find this out.
        let probes = after == 0 && state.viewing(conversation, as: user) { $0.createdAt < since } == true
        return .lookUp(for: user, .messages(in: [conversation])) { [query = events] store -> Page in
            var first = query
            if probes { first.limit = min(1, query.limit) }
            let page = try Page(first, in: ranges, after: 0, from: store)
            guard since > 0, page.messages.first.map({ $0.sentAt < since }) ?? true else {
                return try probes ? Page(query, in: ranges, after: 0, from: store) : page
            }
            let start = try store.lastSeq(partition: query.partition, conversation: conversation, sentBefore: since)
            return try Page(query, in: ranges, after: start, from: store)
        } then: { page, replica in
            guard replica.isLeader || !page.isBehind else { return .refuse(.unavailable) }
            let reached = max(page.reached, page.start)
            let isWhole = reached > 0 && reached >= ranges.last?.through ?? head || ranges.isEmpty
            // This uses the current state, so that it also reports what retention has removed during the read.
            let lost = replica.state.lost(
                by: user, in: conversation, after: max(after, page.start), before: page.messages.first?.seq)
            var messages = page.messages.filter { replica.state.shows($0, to: user) }
            // In a large conversation, events about other members are left out, or each member would download the ids
            // of all who joined after them.
            if replica.state.isLarge(conversation) { messages.removeAll(where: changesOnlyOtherMembers) }
            return .answer(Backlog(messages: messages, through: isWhole ? head : max(after, reached), lost: lost))
        }
    }

    private func changesOnlyOtherMembers(_ message: Message) -> Bool {
        guard case .members(let members)? = message.change?.kind else { return false }
        return !members.users.contains(user)
    }

    private struct Page: Sendable {
        var messages: [Message] = []
        /// The last seq that was sent before the device's start time.
        var start: UInt64
        /// The last seq that was looked at.
        var reached: UInt64 = 0
        var isBehind = false

        /// - Parameter whole: the query for the whole conversation, with the limits of the page.
        init(_ whole: MessageQuery, in ranges: [SeqRange], after start: UInt64, from store: any ChatStore) throws {
            self.start = start
            var query = whole
            for range in ranges where query.limit > 0 && query.maxBytes > 0 {
                let end = range.through ?? whole.before - 1
                guard end > start else { continue }
                query.after = max(range.after, start)
                query.before = end + 1
                let part = try store.page(query)
                query.limit -= part.messages.count
                query.maxBytes -= part.bytes
                messages += part.messages.map(\.message)
                reached = max(reached, part.reached)
                isBehind = isBehind || part.isBehind
                // If this range is unfinished, for example because retention has just removed messages from it, the
                // next range is not read.
                if part.reached < end { break }
            }
        }
    }
}

/// What a device reads next in a conversation.
package struct Backlog: Sendable, Equatable {
    package var messages: [Message]
    /// The seq up to which nothing that the user may read has been left out.
    package var through: UInt64
    /// The seqs before the first of `messages` that the user could have read if retention had not removed them.
    package var lost: ClosedRange<UInt64>?
}

extension Backlog: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeArray(messages)
        buffer.writeVarint(through)
        buffer.writeLost(lost)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            messages: try buffer.readArray(), through: try buffer.readVarint(), lost: try buffer.readLost())
    }
}
