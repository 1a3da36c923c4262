internal import RoostModel

/// A message in the JSON form that nodes send, plus the fields that only the device keeps. Times are UNIX seconds.
struct MessageRecord: Codable, Equatable, Sendable {
    var id: MessageID
    var conversation: ConversationID
    var seq: UInt64
    var sender: UserID
    var sentAt: Double
    var type: String
    var content: JSONValue?
    var replyTo: UInt64?
    var mentions: [String]?
    var attachments: [Attachment]?
    var meta: JSONValue?
    var expiresAt: Double?
    var editedAt: Double?
    var deleted: Bool?
    var pinned: Bool?
    var forwarded: Bool?
    var streaming: Bool?
    var done: Bool?
    var interrupted: Bool?
    var reactions: [String: Int]?
    var myReactions: [String]?
    /// Whether the user has deleted the message for themselves, so that it has no placeholder.
    var hidden: Bool?
    /// Whether this device has erased the content, because the message has expired by the device's estimate of the
    /// time.
    var erased: Bool?
    var thread: UInt64?
    var alsoInMain: Bool?
    var replies: RepliesRecord?
    var poll: PollRecord?
    var myVotes: [Int]?
    var preview: LinkPreview?
    var call: CallSummary?
    var buttons: Buttons?, agent: String?
    var scheduled: Bool?
    /// Orders the copies of this message. It is nil in those that version 1.2 or earlier has stored. The user's own
    /// message has 0 until a node has sent a copy of it.
    var revision: UInt64?
    /// The event, such as somebody joining, if this record is not a message but stands for that event among the
    /// messages.
    var event: StoredEvent?
    /// The seq of a change by the user that a node has accepted, and that this copy already shows although its revision
    /// is lower.
    var acceptedSeq: UInt64?

    private enum CodingKeys: String, CodingKey {
        case id, seq, type, content, mentions, attachments, meta, deleted, pinned, forwarded, reactions
        case conversation = "conversation_id", sender = "sender_id", sentAt = "sent_at", replyTo = "reply_to"
        case expiresAt = "expires_at", editedAt = "edited_at", myReactions = "my_reactions"
        case streaming, done, interrupted, hidden, erased, event, thread, replies, poll, preview
        case alsoInMain = "also_in_main", myVotes = "my_votes", call, revision, buttons, agent, scheduled
        case acceptedSeq = "accepted_seq"
    }

    var place: MessagePlace { MessagePlace(conversation, seq) }
    var isDeleted: Bool { deleted == true }
    /// Whether the message is shown, if only as a placeholder. A deleted message that has `expiresAt` has expired, and
    /// is not shown.
    var isShown: Bool { hidden != true && !(isDeleted && expiresAt != nil) }
    /// Whether the device updates the unread counts for this message by itself. For other messages it relies on a
    /// node's counts.
    var isPlain: Bool { thread == nil && call == nil && agent == nil && scheduled != true && !isDeleted }

    func hasExpired(at now: Double) -> Bool { now >= expiresAt ?? .infinity }

    var tombstone: Self {
        Self(
            id: id, conversation: conversation, seq: seq, sender: sender, sentAt: sentAt, type: "deleted",
            replyTo: thread == nil ? nil : replyTo, deleted: true, thread: thread, alsoInMain: alsoInMain,
            replies: replies, revision: revision)
    }

    /// Returns this event without the conversation's name and avatar, because the later event with this seq has
    /// replaced them. Returns nil if this record is not such an earlier event, or was replaced already.
    func replaced(by seq: UInt64) -> Self? {
        guard let event, event.kind == "conversation", event.seq < seq, !event.isReplaced else { return nil }
        var copy = self
        copy.event = event.replaced
        return copy
    }

    /// Returns the message without its content if it has expired, and otherwise unchanged.
    func erased(at now: Double) -> Self {
        guard !isDeleted, hasExpired(at: now) else { return self }
        var rest = tombstone
        rest.expiresAt = expiresAt
        rest.erased = true
        return rest
    }

    /// Returns the copy with the higher revision, or `later` if the revisions are equal. A copy that was stored
    /// without a revision counts as unchanged since it was sent.
    func newer(_ later: Self) -> Self { later.rank >= rank ? later : self }

    /// A copy that shows an accepted change ranks just below the node's copy of that change.
    private var rank: (UInt64, Int) { acceptedSeq.map { ($0, 0) } ?? (revision ?? seq, 1) }

    /// The number of reactions with each emoji. Different Unicode spellings of an emoji are counted together.
    var reactionCounts: [String: Int] {
        Dictionary((reactions ?? [:]).map { (Emoji.qualified($0.key), $0.value) }, uniquingKeysWith: &+)
    }

    /// The reactions as an app shows them, with the most frequent first.
    var shownReactions: [ChatMessage.Reaction] {
        guard reactions != nil else { return [] }
        let mine = Emoji.distinct(myReactions ?? [])
        return reactionCounts.filter { $0.value > 0 }.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            .map { ChatMessage.Reaction(emoji: $0.key, count: $0.value, isMine: mine.contains($0.key)) }
    }
}

extension MessageRecord {
    /// Creates a record that stands for a message that the user cannot read any more.
    init(hiddenAt place: MessagePlace, revision: UInt64? = nil) {
        self.init(
            id: MessageID(.zero), conversation: place.conversation, seq: place.seq, sender: .everybody, sentAt: 0,
            type: "deleted", deleted: true, hidden: true, revision: revision)
    }

    /// Decodes an item of a page of history, which is a message or an event.
    struct Entry: Decodable {
        let record: MessageRecord

        private enum Keys: String, CodingKey { case kind, conversation = "conversation_id" }
        init(from decoder: any Decoder) throws {
            let fields = try decoder.container(keyedBy: Keys.self)
            guard fields.contains(.kind) else {
                record = try MessageRecord(from: decoder)
                return
            }
            let event = try StoredEvent(from: decoder)
            record = MessageRecord(
                id: event.id, conversation: try fields.decode(ConversationID.self, forKey: .conversation),
                seq: event.seq, sender: event.sender, sentAt: event.sentAt, type: event.kind, event: event)
        }
    }
}

extension [String]? {
    /// Whether this list of mentions includes the user, by id or through `all`.
    func names(_ user: UserID) -> Bool { self?.contains { $0 == "all" || $0 == user.description } ?? false }
}
