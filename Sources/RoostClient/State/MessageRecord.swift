internal import RoostModel

/// A message as nodes spell it, with what a device has to remember beside that. Times are UNIX seconds.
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
    /// The user's choice as `reactions` includes it, if that is an older one.
    var counted: [String]?
    /// Gone without a placeholder.
    var hidden: Bool?
    /// It is `hidden` because it has expired, and not because the user has deleted it for themselves.
    var expired: Bool?
    var thread: UInt64?
    var alsoInMain: Bool?
    var replies: RepliesRecord?
    var poll: PollRecord?
    var myVotes: [Int]?
    /// The user's choice as the poll's counts include it, if that may be an older one.
    var countedVotes: [Int]?
    var preview: LinkPreview?
    var call: CallSummary?
    /// The seq of the newest change of each kind.
    var changes: [String: UInt64]?
    /// Set if it is no message, but stands among them for an event of the conversation.
    var event: StoredEvent?

    private enum CodingKeys: String, CodingKey {
        case id, seq, type, content, mentions, attachments, meta, deleted, pinned, forwarded, reactions
        case conversation = "conversation_id", sender = "sender_id", sentAt = "sent_at", replyTo = "reply_to"
        case expiresAt = "expires_at", editedAt = "edited_at", myReactions = "my_reactions"
        case streaming, done, interrupted, counted, hidden, changes, event, expired, thread, replies, poll, preview
        case alsoInMain = "also_in_main", myVotes = "my_votes", countedVotes = "counted_votes", call
    }

    var isDeleted: Bool { deleted == true }
    /// By the device's own reckoning, which no node has confirmed.
    var wasErased: Bool { isDeleted && expiresAt != nil }

    /// Whether it was deleted or edited, either of which may have changed how it is counted.
    var isAltered: Bool { isDeleted || editedAt != nil }
    /// Whether it is shown, if only as a placeholder.
    var isShown: Bool { hidden != true && !wasErased }
    /// A node gave this streamed message without its end, because the user had left or had blocked its sender.
    var lacksEnd: Bool { interrupted == true && editedAt == nil }

    func hasExpired(at now: Double) -> Bool { now >= expiresAt ?? .infinity }

    private func tombstone(isHidden: Bool, hasExpired: Bool = false) -> Self {
        Self(
            id: id, conversation: conversation, seq: seq, sender: sender, sentAt: sentAt, type: "deleted",
            replyTo: thread == nil ? nil : replyTo, deleted: true, hidden: isHidden ? true : nil,
            expired: hasExpired ? true : nil, thread: thread, alsoInMain: alsoInMain, replies: replies)
    }

    /// Without its content once it has expired.
    func erased(at now: Double) -> Self {
        guard !isDeleted, hasExpired(at: now) else { return self }
        var rest = tombstone(isHidden: false)
        rest.expiresAt = expiresAt
        return rest
    }

    /// A node has given it again. It stays deleted, unless only this device has reckoned so or it has expired since.
    func retold(as told: Self) -> Self {
        seq == told.seq && (hidden == true || isDeleted && !wasErased && !told.wasErased) ? withReplies(of: told) : told
    }

    private func withReplies(of told: Self) -> Self {
        var next: Self = self
        next.replies = told.replies
        return next
    }

    /// History has given it again, and may be older than what is held.
    func corrected(by told: Self) -> Self {
        let isOpen: Bool = streaming == true || lacksEnd
        let isReplaced: Bool = isOpen || isDeleted || told.isDeleted || told.editedAt ?? 0 > editedAt ?? 0
        return isReplaced ? retold(as: told) : withReplies(of: told)
    }

    /// Changes come in any order, and again: of each kind the newest counts.
    func after(_ change: ChangeRecord, me: UserID) -> Self {
        if let reply = change.reply {
            var (root, all): (Self, RepliesRecord) = (self, replies ?? RepliesRecord())
            all.apply(change, reply: reply)
            root.replies = all
            return root
        }
        if ["poll", "vote", "close_poll"].contains(change.kind) { return after(pollChange: change, me: me) }
        let endsExpired = change.kind == "delete" && (change.expired == true || hasExpired(at: change.sentAt ?? 0))
        if change.whom == "me" { return tombstone(isHidden: true) }
        if endsExpired { return hidden == true ? self : tombstone(isHidden: true, hasExpired: true) }
        // It was deleted before it would have expired, while this device was away.
        if change.kind == "delete", wasErased { return tombstone(isHidden: false) }
        guard !isDeleted, change.seq ?? .max > changes?[change.kind] ?? 0 else { return self }
        var next = self
        if let seq = change.seq { next.changes = (changes ?? [:]).merging([change.kind: seq]) { $1 } }
        switch change.kind {
        case "edit":
            // A page of history may have a newer edit already.
            if change.seq != nil, change.sentAt ?? 0 < editedAt ?? 0 { return self }
            (next.type, next.content, next.editedAt) = (change.type ?? "text", change.content, change.sentAt)
            (next.streaming, next.done, next.interrupted) = (nil, change.done, change.interrupted)
            next.mentions = change.mentions ?? mentions
            // Only the frames of a node have a sender.
            next.preview = change.sender == nil ? preview?.kept(with: change.content) : change.preview
        case "delete": return tombstone(isHidden: false)
        case "pin": next.pinned = change.pinned ?? true
        case "react":
            let isCounted = change.seq ?? .max <= changes?["reactions"] ?? 0
            next.counted = isCounted ? change.emoji : counted ?? myReactions ?? []
            next.myReactions = change.emoji
        case "reactions":
            let mine = change.users?.first { $0.user == me }?.emoji
            let isOvertaken = change.seq ?? 0 < changes?["react"] ?? 0
            next.reactions = change.counts?.ofEmoji
            if let mine, !isOvertaken {
                next.myReactions = mine
                // Choices that a node has stored together share this seq, and their answers may come later.
                next.changes?["react"] = change.seq
            }
            next.counted = mine ?? (isOvertaken ? counted : next.myReactions)
        default: return self
        }
        return next
    }

    /// With the user's newest choice, the most frequent first.
    var shownReactions: [ChatMessage.Reaction] {
        guard reactions != nil || myReactions != nil else { return [] }
        let mine = Emoji.distinct(myReactions ?? [])
        var counts: [String: Int] = [:]
        for (emoji, count) in reactions ?? [:] { counts[Emoji.qualified(emoji), default: 0] &+= count }
        for emoji in counted.map(Emoji.distinct) ?? mine { counts[emoji, default: 0] &-= 1 }
        for emoji in mine { counts[emoji, default: 0] &+= 1 }
        return counts.filter { $0.value > 0 }.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            .map { ChatMessage.Reaction(emoji: $0.key, count: $0.value, isMine: mine.contains($0.key)) }
    }
}

extension MessageRecord {
    /// A message or an event, as history gives them.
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
    /// Of mentions.
    func names(_ user: UserID) -> Bool { self?.contains { $0 == "all" || $0 == user.description } ?? false }
}
