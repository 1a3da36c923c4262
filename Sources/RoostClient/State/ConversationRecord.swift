internal import RoostModel

/// A user as nodes spell one. In a list of members it has a role and marks.
struct PersonRecord: Codable, Equatable, Sendable {
    var id: UserID
    var username: String?
    var name: String?
    var avatar: String?
    var deleted: Bool?
    var role: String?
    var deliveredSeq: UInt64?
    var readSeq: UInt64?

    private enum CodingKeys: String, CodingKey {
        case id = "user_id", username, name, avatar, deleted, role, deliveredSeq = "delivered_seq", readSeq = "read_seq"
    }
}

/// A conversation as nodes spell it, with what a device has to remember beside that. Of one that the user has left,
/// nodes tell only the id and the user's own settings.
struct ConversationRecord: Codable, Equatable, Sendable {
    var id: ConversationID
    var type: String?
    var name: String?
    var avatar: String?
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
    @OrZero var lastSeq: UInt64 = 0
    @OrZero var readSeq: UInt64 = 0
    @OrZero var clearedTo: UInt64 = 0
    /// Nil while a node cannot look it up.
    var unread: Int?
    var mentions: Int?
    /// The unread messages that this device has seen, so that it can take one out of the counts without asking.
    var counted: [Counted]?
    /// Up to here every frame has arrived.
    @OrZero var wholeTo: UInt64 = 0
    /// How far the user has read, where the read mark had to stay behind.
    @OrZero var seenTo: UInt64 = 0
    /// The answer that holds it back, until that ends.
    @OrZero var heldBy: UInt64 = 0

    private enum CodingKeys: String, CodingKey {
        case id, type, name, avatar, ttl, visibility, history, members, archived, pinned, left, unread, mentions
        case slowSeconds = "slow_seconds", createdAt = "created_at", memberCount = "member_count"
        case silencedUntil = "silenced_until", mutedUntil = "muted_until", lastMessage = "last_message"
        case lastSeq = "last_seq", readSeq = "read_seq", clearedTo = "cleared_to", counted, wholeTo = "whole_to"
        case seenTo = "seen_to", heldBy = "held_by"
    }

    var hasLeft: Bool { left == true }
    /// The user may read what was sent while they were no member.
    var readsAll: Bool { history == "all" && !hasLeft }
    var nextExpiry: Double? {
        (stillCounted.compactMap(\.expiresAt) + [lastMessage?.isDeleted == false ? lastMessage?.expiresAt : nil])
            .compactMap { $0 }.min()
    }

    /// An answer may be older than the frames that came meanwhile: then their counts stand.
    mutating func merge(_ told: Self) {
        let isBehind = told.lastSeq < lastSeq || told.clearedTo < clearedTo || told.unread == nil
        let isOlder = isBehind || told.readSeq < readSeq
        clear(to: told.clearedTo)
        read(to: told.readSeq)
        guard told.type != nil else {
            (mutedUntil, archived, pinned, left) = (told.mutedUntil, told.archived, told.pinned, told.left)
            return
        }
        let before = self
        self = told
        (readSeq, clearedTo, wholeTo) = (before.readSeq, before.clearedTo, before.wholeTo)
        (seenTo, heldBy) = (before.seenTo, before.heldBy)
        lastSeq = max(told.lastSeq, before.lastSeq)
        if isBehind { lastMessage = before.lastMessage }
        if isOlder { (unread, mentions) = (before.unread, before.mentions) }
        // The node may have counted what has just expired here.
        counted = isOlder ? before.counted : before.stillCounted
        for member in before.members ?? [] {
            mark(member.id, delivered: member.deliveredSeq ?? 0, read: member.readSeq ?? 0)
        }
    }

    mutating func mark(_ user: UserID, delivered: UInt64, read: UInt64) {
        guard let place = members?.firstIndex(where: { $0.id == user }), let known = members?[place] else { return }
        members?[place].deliveredSeq = max(known.deliveredSeq ?? 0, delivered, read)
        members?[place].readSeq = max(known.readSeq ?? 0, read)
    }

    /// Returns whether the counts do not include this seq yet.
    private mutating func reach(_ seq: UInt64) -> Bool {
        if seq == wholeTo + 1 { wholeTo = seq }
        defer { lastSeq = max(lastSeq, seq) }
        return seq > lastSeq
    }

    mutating func add(_ message: MessageRecord, me: UserID) {
        let isNews = reach(message.seq)
        guard message.seq > clearedTo else { return }
        // An own change may have been accepted before this has arrived.
        if isNews || message.seq >= lastMessage?.seq ?? .max {
            lastMessage = lastMessage?.retold(as: message) ?? message
        }
        if message.sender == me { return read(to: message.seq) }
        if message.isDeleted { uncount { $0.seq == message.seq } } else { count(message, me: me, isNews: isNews) }
    }

    mutating func apply(_ change: ChangeRecord, me: UserID) {
        let isNews = reach(change.seq ?? 0)
        guard let target = change.target else {
            if isNews { follow(change, me: me) }
            return
        }
        if lastMessage?.seq == target { lastMessage = lastMessage?.after(change, me: me) }
        if change.kind == "edit", target == heldBy { heldBy = 0 }
        if change.kind == "delete" { uncount(isNews: isNews) { $0.seq == target } }
        if change.kind == "edit", change.mentions != nil { mention(target, change.mentions.names(me), isNews: isNews) }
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
        all += added.map { PersonRecord(id: $0, role: "member") }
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
        if let last = lastMessage, seqs.contains(last.seq) { lastMessage = nil }
    }

    mutating func expire(at now: Double) {
        uncount { now >= $0.expiresAt ?? .infinity }
        lastMessage = lastMessage?.erased(at: now)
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
