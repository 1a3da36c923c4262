internal import NIOCore
internal import RoostModel

/// What the list of conversations shows of one conversation's newest events, so that most lists need no lookup in the
/// tables. The leader keeps the summary with the cached conversation. It holds only facts that do not change as time
/// passes.
struct ConversationSummary: Sendable, Equatable {
    /// The size of the largest message that a summary keeps. A larger one is read from the database.
    private static let maxBytes: Int = 2_048

    /// The seq of the last event that the summary covers. The summary is valid only while this is the conversation's
    /// last seq.
    private(set) var lastSeq: UInt64
    /// The seq above which all events are messages that mention nobody, never expire and count alike for all members.
    private(set) var plainAfter: UInt64
    /// The newest message, if it is known.
    private(set) var last: Message?
    /// The sender of the newest message in the main line (the conversation outside its threads), if that is known.
    private(set) var lastSender: UserID?
    /// The unread counts and last messages that were looked up for single members. It is nil until a lookup has shown
    /// that no message of the conversation will expire.
    @OutOfLine fileprivate(set) var members: MemberReadings?

    /// Creates a summary from the result of a lookup. With only `lastSeq`, the summary knows nothing about the events
    /// so far.
    init(lastSeq: UInt64, plainAfter: UInt64? = nil, last: Message? = nil) {
        self.lastSeq = lastSeq
        self.plainAfter = plainAfter ?? lastSeq
        self.last = last.flatMap(Self.kept)
    }

    var heapBytes: Int { 192 + (last.map(Self.heapBytes(of:)) ?? 0) + (members?.heapBytes ?? 0) }

    static func heapBytes(of message: Message) -> Int {
        message.content.storageCapacity + (message.details == nil ? 0 : 256)
    }

    mutating func add(_ event: Message) {
        if event.seq != lastSeq &+ 1 { self = ConversationSummary(lastSeq: event.seq &- 1) }
        lastSeq = event.seq
        if let change = event.change {
            plainAfter = event.seq
            if change.target == last?.seq { last = nil }
            // A change of members affects only the users whom it names. What is remembered for them stops matching,
            // because its version changes, so `members` can stay.
            if case .members = change.kind { return }
        } else {
            if let details = event.details, !details.mentions.isEmpty || details.ttl != nil { plainAfter = event.seq }
            if event.details?.movesReadMark == false { plainAfter = event.seq }
            if event.details?.thread != nil { plainAfter = event.seq }
            last = Self.kept(event)
            if event.isInMainLine { lastSender = event.sender }
        }
        members = nil
    }

    /// Adds what another summary of the same events knows.
    mutating func merge(_ other: ConversationSummary) {
        plainAfter = min(plainAfter, other.plainAfter)
        last = last ?? other.last
        lastSender = lastSender ?? other.lastSender
        members = members ?? other.members
    }

    /// Returns how many messages are unread for a member who has read up to `seq`, or nil if only the tables can tell.
    /// If there is a count, none of the counted messages mentions the member.
    func unread(after seq: UInt64) -> UInt64? {
        if seq >= last?.seq ?? lastSeq { return 0 }
        return seq >= plainAfter ? lastSeq - seq : nil
    }

    private static func kept(_ message: Message) -> Message? {
        // Only a message that looks the same to everybody is kept. A reader is shown which reactions are their own, and
        // extensions such as polls may add similar details.
        guard message.expiresAt == nil, message.state?.reactions.isEmpty ?? true,
            message.details.map({ $0.extensions == $0.extensions.asSent }) ?? true
        else { return nil }
        return compact(message)
    }

    /// Returns a copy of the message that holds on to little memory, or nil if the message is too large to cache.
    static func compact(_ message: Message) -> Message? {
        guard message.payloadBytes + (message.details?.meta?.readableBytes ?? 0) <= maxBytes else { return nil }
        guard message.content.storageCapacity > maxBytes else { return message }
        // A slice would keep a much larger buffer in memory.
        var copy = message
        copy.content = ByteBuffer(buffer: message.content)
        return copy
    }
}

extension PartitionState {
    package var summaries: ConversationSummaries { ConversationSummaries(conversations: conversations) }
}

/// The summaries of a partition's cached conversations.
package struct ConversationSummaries {
    fileprivate let conversations: RowCache<ConversationID, ConversationState>

    /// Adds new events to the summaries of their conversations. The leader calls this after it has applied entries.
    package func add(_ events: [CommittedMessage]) {
        for event in events {
            guard let position = conversations.peek(event.message.conversation) else { continue }
            conversations.refresh(position) { conversation in
                var summary = conversation.summary ?? ConversationSummary(lastSeq: 0)
                summary.add(event.message)
                conversation.summary = summary
            }
        }
    }

    /// Keeps the summary that a lookup has found, unless it is out of date, or its message is not the conversation's
    /// newest.
    func complete(_ id: ConversationID, with found: ConversationSummary) {
        guard let position = conversations.peek(id), conversations[position].lastSeq == found.lastSeq,
            found.last?.number == conversations[position].lastNumber
        else { return }
        var summary = found
        if let known = conversations[position].summary, known.lastSeq == found.lastSeq { summary.merge(known) }
        conversations.refresh(position) { $0.summary = summary }
    }

    /// Keeps the counts and the last message that a lookup has found for one member, unless they already follow from
    /// the conversation's summary.
    func remember(_ reading: ReadingState, from lookup: ReadingLookup) {
        guard let position = conversations.peek(lookup.conversation.id),
            conversations.reading(
                position, { $0.lastSeq == lookup.conversation.lastSeq && lookup.reading(in: $0) == nil })
        else { return }
        conversations.refresh(position) { conversation in
            let lastSeq = conversation.lastSeq
            // The values are moved out of their heap storage first, so that their arrays can change without being
            // copied.
            var summary = conversation.summary.take() ?? ConversationSummary(lastSeq: lastSeq)
            if summary.lastSeq != lastSeq { summary = ConversationSummary(lastSeq: lastSeq) }
            var members = summary.members.take() ?? MemberReadings()
            members.remember(reading, for: lookup.reader.user, version: lookup.version)
            summary.members = members
            conversation.summary = summary
        }
    }

    func forget(_ id: ConversationID) {
        if let position = conversations.peek(id) { conversations.refresh(position) { $0.summary = nil } }
    }
}
