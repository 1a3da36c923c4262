internal import RoostModel

/// An unread message that will expire at the time `at`, in UNIX seconds.
struct ExpiringMessage: Codable, Equatable, Sendable {
    var seq: UInt64
    var at: Double
    var mentionsMe: Bool
}

/// Without a connection, no node reports that an unread message has expired, so the device lowers the unread counts
/// itself.
extension ConversationRecord {
    /// The most messages whose expiry is tracked. Further messages stay counted as unread until a node corrects the
    /// counts.
    private static let maxExpiring: Int = 256

    /// Starts or stops tracking the expiry of one of the conversation's messages, according to this copy of it. Only
    /// unread messages are tracked.
    mutating func watchExpiry(of message: MessageRecord, me: UserID) {
        var watched = (expiring ?? []).filter { $0.seq != message.seq && $0.seq > readSeq }
        if let at = message.expiresAt, message.isPlain, message.sender != me, message.seq > readSeq,
            message.seq <= lastSeq, watched.count < Self.maxExpiring
        {
            let mentionsMe = message.mentions?.contains { $0 == "all" || $0 == me.description } ?? false
            watched.append(ExpiringMessage(seq: message.seq, at: at, mentionsMe: mentionsMe))
        }
        expiring = watched.isEmpty ? nil : watched.sorted { $0.seq < $1.seq }
    }

    mutating func uncountExpired(at now: Double) {
        let gone = (expiring ?? []).filter { $0.at <= now && $0.seq > max(readSeq, clearedTo) }
        expiring?.removeAll { $0.at <= now }
        let count = min(gone.count, unread ?? 0)
        guard count > 0 else { return }
        unread = unread.map { $0 - count }
        totalUnread = totalUnread.map { max(0, $0 &- count) }
        if let mentions { lowerMentions(to: max(0, mentions &- gone.count(where: \.mentionsMe))) }
        guard let mark = ownMark else { return }
        ownMark?.unseen = max(0, mark.unseen &- gone.count { $0.seq > mark.seq })
    }
}
