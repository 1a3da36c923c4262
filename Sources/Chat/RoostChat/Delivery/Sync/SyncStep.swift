package import RoostCore
package import RoostModel

/// A step through what a user may read in a partition: conversation after conversation, each from its oldest wanted message
/// on. Small steps, so that others' work passes between them.
package struct SyncRequest: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Place: Sendable, Hashable, WireRecord {
        package var conversation: ConversationID
        /// The last seq already read.
        package var seq: UInt64
        package init(conversation: ConversationID, seq: UInt64) { (self.conversation, self.seq) = (conversation, seq) }
        package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }
    }
    package var user: UserID
    /// Only messages sent after this, in microseconds since 1970.
    package var after: Int64
    /// Only messages sent up to this time. Nil means now.
    package var through: Int64?
    /// Where the step begins; nil: with the first conversation.
    package var place: Place?
    /// Only these conversations. Empty means all.
    package var conversations: [ConversationID]
    /// Messages; 0 asks only whether there may be some.
    package var limit: UInt32
    package init(
        user: UserID, after: Int64, through: Int64? = nil, place: Place? = nil, conversations: [ConversationID] = [],
        limit: UInt32
    ) {
        self.user = user
        self.after = after
        self.through = through
        self.place = place
        self.conversations = conversations
        self.limit = limit
    }

    static var tag: UInt8 { 8 }
    var needs: StateNeeds { .lists([user]) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.after, $0.through, $0.place, $0.conversations, $0.limit) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<SyncReply> {
        let state = replica.state
        let through = through ?? state.lastSentAt
        func end(_ next: Place?) -> ReadStep<SyncReply> {
            .answer(SyncReply(messages: [], through: through, next: next))
        }
        guard after < through else { return end(nil) }
        let changed = state.changedConversations(
            of: user, after: after, from: place?.conversation, among: conversations, limit: Self.conversationsAStep + 1)
        guard let first = changed.first else { return end(nil) }
        guard limit > 0 else { return end(Place(conversation: first, seq: 0)) }
        let sources = changed.prefix(Self.conversationsAStep).compactMap { conversation in
            let read = place?.conversation == conversation ? place?.seq ?? 0 : 0
            return replica.reader(of: conversation, for: user).map {
                Source(
                    reader: $0, ranges: state.readable(user, conversation, after: read),
                    floor: state.retention(of: conversation, for: user).floor)
            }
        }
        let rest = changed.dropFirst(Self.conversationsAStep).first.map { Place(conversation: $0, seq: 0) }
        return .lookUp(for: user, .messages(in: sources.map(\.conversation))) { store in
            var reply = SyncReply(messages: [], through: through, next: rest)
            var room = ReadLimits.bytes
            for source in sources {
                guard let stop = try read(source, from: store, &room, into: &reply) else {
                    continue
                }
                reply.next = Place(conversation: source.conversation, seq: stop)
                break
            }
            return reply
        } then: { (reply: SyncReply, replica) in
            // Rows removed during the read must not look like the end of the data.
            guard !replica.isGone,
                sources.allSatisfy({ replica.state.retention(of: $0.conversation, for: user).floor == $0.floor })
            else { return .refuse(.unavailable) }
            var reply = reply
            reply.messages.removeAll { !replica.state.shows($0, to: user) }
            return .answer(reply)
        }
    }

    private static let conversationsAStep = 32

    private struct Source: Sendable {
        var reader: ConversationReader
        var ranges: [SeqRange]
        var floor: UInt64

        var conversation: ConversationID { reader.conversation }
    }

    /// Returns the last seq read if the reply is full, or nil if the conversation is finished.
    private func read(
        _ source: Source, from store: any ChatStore, _ room: inout Int, into reply: inout SyncReply
    ) throws(StoreError) -> UInt64? {
        guard !source.ranges.isEmpty else { return nil }
        let first = try store.lastSeq(
            partition: source.reader.partition, conversation: source.conversation, sentBefore: after + 1)
        for range in source.ranges {
            var low = max(range.after, first)
            let high = range.through ?? low
            while low < high {
                let left = Int(limit) - reply.messages.count
                guard left > 0, room > 0 else { return low }
                let query = source.reader.messages(in: SeqRange(after: low, through: high), limit: left, maxBytes: room)
                let part = try store.page(query).messages
                guard let last = part.last else { break }
                for item in part {
                    guard item.message.sentAt <= reply.through else { return nil }
                    reply.messages.append(item.message)
                    room -= item.message.payloadBytes
                }
                low = last.message.seq
            }
        }
        return nil
    }
}

package struct SyncReply: Sendable, Equatable, WireRecord {
    package var messages: [Message]
    /// The request's `through`, or the newest message's time. Future messages have a later time.
    package var through: Int64
    /// Where the next step begins; nil: nothing is left up to `through`.
    package var next: SyncRequest.Place?

    package static var fields: some WireFields<Self> { FieldList({ ($0.messages, $0.through, $0.next) }, Self.init) }
}
