internal import RoostModel

/// A user as nodes spell one. In a list of members it has a role and marks.
struct PersonRecord: Codable, Equatable, Sendable {
    var id: UserID
    var username: String?
    var name: String?
    var avatar: String?
    var about: String?
    var bot: Bool?
    var deleted: Bool?
    var role: String?
    var deliveredSeq: UInt64?
    var readSeq: UInt64?
    var missed: [Missed]?

    /// Seqs that were not sent to a member. Both ends are included.
    struct Missed: Codable, Equatable, Sendable {
        var from: UInt64
        var to: UInt64
    }

    func wasSent(_ seq: UInt64) -> Bool { missed?.contains { $0.from <= seq && seq <= $0.to } != true }

    private enum CodingKeys: String, CodingKey {
        case id = "user_id", username, name, avatar, deleted, role, deliveredSeq = "delivered_seq", readSeq = "read_seq"
        case about, bot, missed
    }
}

/// A conversation as nodes spell it, with what a device has to remember beside that. Of one that the user has left,
/// nodes tell only the id and the user's own settings.
struct ConversationRecord: Codable, Equatable, Sendable {
    var id: ConversationID
    var type: String?
    var name: String?
    var avatar: String?
    /// Its change takes no seq.
    var description: String?
    var ttl: UInt32?
    var visibility: String?
    var history: String?
    var slowSeconds: UInt32?
    var createdAt: String?
    var memberCount: Int?
    var members: [PersonRecord]?
    var silencedUntil: Double?
    var mutedUntil: Double?
    var archived: Bool?
    var pinned: Bool?
    var left: Bool?
    var lastMessage: MessageRecord?
    /// The newest message that is known to be there still when the last one has expired.
    var outlasting: MessageRecord?
    /// Its place in the list.
    var activeAt: Double?
    @OrZero var lastSeq: UInt64 = 0
    @OrZero var readSeq: UInt64 = 0
    @OrZero var clearedTo: UInt64 = 0
    /// Nil while a node cannot look it up.
    var unread: Int?
    var mentions: Int?
    /// The unread messages that this device has seen, so that it can take one out of the counts without asking.
    var counted: [Counted]?
    /// When a node last said that something is unread.
    var countedAt: Double?
    /// Name, rules and members are as they were at this seq. If it is nil, that is `lastSeq`.
    var describedTo: UInt64?
    /// Up to here every frame has arrived.
    @OrZero var wholeTo: UInt64 = 0
    /// How far the user has read, where the read mark had to stay behind.
    @OrZero var seenTo: UInt64 = 0
    /// The answer that holds it back, until that ends.
    @OrZero var heldBy: UInt64 = 0
    /// A node has to be asked about it, even if it lists no change.
    var isUnsure: Bool?
    /// Nil until a node of version 1.2 or later has described it.
    var threadUnread: Int?
    var threadMarks: [WaitingMark]?
    /// Its messages were stored before `threadUnread` was known, so they are loaded again when it is next open.
    var isOutdated: Bool?

    private enum CodingKeys: String, CodingKey {
        case id, type, name, avatar, ttl, visibility, history, members, archived, pinned, left, unread, mentions
        case slowSeconds = "slow_seconds", createdAt = "created_at", memberCount = "member_count"
        case description, silencedUntil = "silenced_until", mutedUntil = "muted_until", lastMessage = "last_message"
        case lastSeq = "last_seq", readSeq = "read_seq", clearedTo = "cleared_to", counted, wholeTo = "whole_to"
        case seenTo = "seen_to", heldBy = "held_by", outlasting, activeAt = "active_at", countedAt = "counted_at"
        case describedTo = "described_to", isUnsure = "unsure", threadUnread = "thread_unread"
        case threadMarks = "thread_marks", isOutdated = "outdated"
    }

    var hasLeft: Bool { left == true }
    /// The user may read what was sent while they were no member.
    var readsAll: Bool { history == "all" && !hasLeft }
    var nextExpiry: Double? {
        let copies: [MessageRecord] = [lastMessage, outlasting].compactMap { $0 }.filter { !$0.isDeleted }
        return (stillCounted.compactMap(\.expiresAt) + copies.compactMap(\.expiresAt)).min()
    }

    /// Whether an answer lacks messages, changes or a clearing that are known here.
    func isAhead(of told: Self) -> Bool { told.lastSeq < lastSeq || told.clearedTo < clearedTo }

    /// An answer may be older than the messages and changes that came meanwhile: then these stand.
    mutating func merge(_ told: Self, at now: Double) {
        let isBehind = isAhead(of: told) || told.unread == nil
        let isOlder = isBehind || told.readSeq < readSeq
        clear(to: told.clearedTo)
        read(to: told.readSeq)
        (mutedUntil, archived, pinned) = (told.mutedUntil, told.archived, told.pinned)
        guard told.type != nil else { return left = told.left }
        (type, createdAt, silencedUntil) = (told.type, told.createdAt, told.silencedUntil)
        description = told.description
        if threadUnread == nil, told.threadUnread != nil { isOutdated = true }
        threadUnread = told.threadUnread ?? threadUnread
        if told.lastSeq >= describedTo ?? lastSeq { describe(as: told) }
        for member in told.members ?? [] { mark(member) }
        (describedTo, lastSeq) = (describedTo ?? lastSeq, max(told.lastSeq, lastSeq))
        activeAt = [activeAt, told.activeAt].compactMap { $0 }.max()
        if !isBehind { keepOutlasting(exchange(&lastMessage, with: told.lastMessage)) }
        guard !isOlder else { return }
        // The node may have counted what has just expired here.
        (unread, mentions, counted) = (told.unread, told.mentions, told.unread == 0 ? [] : stillCounted)
        if told.unread != 0 { countedAt = now }
    }

    private mutating func describe(as told: Self) {
        (name, avatar, ttl, visibility, history) = (told.name, told.avatar, told.ttl, told.visibility, told.history)
        (slowSeconds, memberCount, left, describedTo) = (told.slowSeconds, told.memberCount, told.left, told.lastSeq)
        for member in exchange(&members, with: told.members) ?? [] { mark(member) }
    }

    /// An answer that a frame has overtaken, with the settings that are known here in place of its own. No seq says
    /// which are newer, so a node has to be asked again if they differ.
    func overtaking(_ told: Self) -> Self {
        var kept: Self = told
        if told.mutedUntil != mutedUntil { kept.mutedUntil = mutedUntil }
        if told.archived ?? false != archived ?? false { kept.archived = archived }
        if told.pinned ?? false != pinned ?? false { kept.pinned = pinned }
        if told.type != nil { (kept.silencedUntil, kept.description) = (silencedUntil, description) }
        if told.threadUnread != nil { kept.threadUnread = threadUnread ?? told.threadUnread }
        if told.type == nil, told.hasLeft != hasLeft { kept.left = left }
        return kept
    }

    /// Raises a member's marks. In a direct conversation, the seqs that they have missed come with these.
    mutating func mark(_ told: PersonRecord) {
        guard let place = members?.firstIndex(where: { $0.id == told.id }), let known = members?[place] else { return }
        let (delivered, read): (UInt64, UInt64) = (told.deliveredSeq ?? 0, told.readSeq ?? 0)
        if type == "direct", delivered >= known.deliveredSeq ?? 0 {
            members?[place].missed = told.missed ?? known.missed
        }
        members?[place].deliveredSeq = max(known.deliveredSeq ?? 0, delivered, read)
        members?[place].readSeq = max(known.readSeq ?? 0, read)
    }

    /// Keeps the newest message that will still be there when the last one has expired, so that the list can show it
    /// even without a connection.
    private mutating func keepOutlasting(_ candidate: MessageRecord?) {
        guard let last = lastMessage else { return outlasting = nil }
        let end: Double = last.hidden == true ? 0 : last.expiresAt ?? .infinity
        outlasting = [candidate, outlasting].compactMap { $0 }
            .filter { $0.isShown && $0.seq < last.seq && $0.expiresAt ?? .infinity > end }.max { $0.seq < $1.seq }
    }

    /// Changes the copies of messages that the conversation holds.
    private mutating func updateCopies(_ change: (MessageRecord) -> MessageRecord?) {
        (lastMessage, outlasting) = (lastMessage.flatMap(change), outlasting.flatMap(change))
    }

    /// Returns whether the counts do not include this seq yet.
    private mutating func reach(_ seq: UInt64) -> Bool {
        if seq == wholeTo + 1 { wholeTo = seq }
        describedTo = describedTo ?? lastSeq
        defer { lastSeq = max(lastSeq, seq) }
        return seq > lastSeq
    }

    mutating func add(_ message: MessageRecord, for reader: Reader) {
        let isNews = reach(message.seq)
        activeAt = max(activeAt ?? 0, message.sentAt)
        guard message.seq > clearedTo else { return }
        let former: MessageRecord? = lastMessage
        if isNews || message.seq == former?.seq { lastMessage = former?.retold(as: message) ?? message }
        keepOutlasting(isNews ? former : message)
        if message.sender == reader.id, message.thread == nil, message.call == nil { return read(to: message.seq) }
        if message.isDeleted { return uncount { $0.seq == message.seq } }
        count(message, for: reader, isNews: isNews)
    }

    /// History has given this message, which a node has counted already.
    mutating func loaded(_ told: MessageRecord, for reader: Reader) {
        guard told.seq <= lastSeq, told.event == nil else { return }
        count(told, for: reader, isNews: false)
        updateCopies { $0.seq == told.seq ? $0.corrected(by: told) : $0 }
        if told.seq > outlasting?.seq ?? 0 { keepOutlasting(told) }
    }

    mutating func apply(_ change: ChangeRecord, for reader: Reader) {
        let isNews = reach(change.seq ?? 0)
        guard let target = change.target else {
            // `lastSeq` cannot say whether it is new, because the acceptance of the user's own message may overtake it.
            guard let seq = change.seq, seq > describedTo ?? 0 else { return }
            describedTo = seq
            return follow(change, me: reader.id)
        }
        updateCopies { $0.seq == target ? $0.after(change, me: reader.id) : $0 }
        if change.kind == "edit", target == heldBy { heldBy = 0 }
        if change.kind == "delete" { uncount(isNews: isNews) { $0.seq == target } }
        if change.kind == "edit", change.mentions != nil { mention(after: change, for: reader, isNews: isNews) }
    }

    private mutating func follow(_ event: ChangeRecord, me: UserID) {
        if event.kind == "conversation" {
            (name, avatar) = (event.name, event.avatar)
            // Events of 1.0 have no more than that.
            guard event.visibility != nil else { return }
            (ttl, visibility, history, slowSeconds) = (event.ttl, event.visibility, event.history, event.slowSeconds)
        }
        guard let added = event.added, let removed = event.removed else { return }
        var all = (members ?? []).filter { !removed.contains($0.id) && !added.contains($0.id) }
        // The conversation that follows this change has the exact seqs of somebody who was a member before.
        let missed: [PersonRecord.Missed] = [.init(from: 1, to: max(1, event.seq ?? 0) - 1)]
        all += added.map { PersonRecord(id: $0, role: "member", missed: missed) }
        for place in all.indices { all[place].role = event.roles?[all[place].id.description] ?? all[place].role }
        (members, memberCount) = (all, (memberCount ?? 0) + added.count - removed.count)
        left = hasLeft ? !added.contains(me) : removed.contains(me)
    }

    mutating func read(to seq: UInt64, leaving rest: Int? = nil) {
        guard seq > readSeq else { return }
        countAfter(seq, rest: rest)
        readSeq = seq
    }

    mutating func clear(to seq: UInt64) {
        guard seq > clearedTo else { return }
        countAfter(seq, rest: nil)
        remove(0...seq)
        clearedTo = seq
    }

    mutating func remove(_ seqs: ClosedRange<UInt64>) {
        uncount { seqs.contains($0.seq) }
        updateCopies { seqs.contains($0.seq) ? nil : $0 }
    }

    mutating func expire(at now: Double) {
        uncount { now >= $0.expiresAt ?? .infinity }
        updateCopies { $0.erased(at: now) }
    }
}

/// A seq that may be missing.
@propertyWrapper
struct OrZero: Codable, Equatable, Sendable {
    var wrappedValue: UInt64
    init(wrappedValue: UInt64) { self.wrappedValue = wrappedValue }
    init(from decoder: any Decoder) throws { wrappedValue = min(try UInt64(from: decoder), Message.seqs.upperBound) }
    func encode(to encoder: any Encoder) throws { try wrappedValue.encode(to: encoder) }
}

extension KeyedDecodingContainer {
    func decode(_ type: OrZero.Type, forKey key: Key) throws -> OrZero {
        try decodeIfPresent(type, forKey: key) ?? OrZero(wrappedValue: 0)
    }
}
