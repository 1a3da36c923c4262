internal import RoostModel

/// `unread` and `mentions` of the main line, between two answers of a node. `isNews` says that the counts do not
/// include something yet.
extension ConversationRecord {
    struct Counted: Codable, Equatable {
        var seq: UInt64
        var isMention = false
        /// Who has mentioned the user, blocked or not.
        var mentioner: UserID?
        var expiresAt: Double?
        /// It has been taken out, so its deletion changes nothing.
        var isGone = false
    }

    /// The user for whom messages are counted.
    struct Reader {
        var id: UserID
        var blocked: Set<UserID>

        /// A mention by somebody whom the user has blocked does not count.
        func heeds(_ mentioner: UserID?) -> Bool { mentioner.map { !blocked.contains($0) } ?? false }
    }

    /// About older ones a node is asked.
    static let maxCounted = 256
    /// A node's counts may already lack a message that is deleted or expires within this many seconds of them.
    private static let unsureSeconds: Double = 10

    var stillCounted: [Counted] { counted?.filter { !$0.isGone } ?? [] }

    /// What the user has seen of an answer that goes on, and behind it, is not shown as unread.
    var shownCounts: (unread: Int, mentions: Int) {
        var shown = self
        if heldBy > readSeq { shown.countAfter(seenTo, rest: nil) }
        return hasLeft ? (0, 0) : (shown.unread ?? 0, shown.mentions ?? 0)
    }

    mutating func count(_ message: MessageRecord, for reader: Reader, isNews: Bool) {
        guard message.sender != reader.id, !message.isDeleted, message.isInMain, message.seq > max(readSeq, clearedTo),
            message.call?.isMissed != false, counted?.contains(where: { $0.seq == message.seq }) != true
        else { return }
        let mentioner: UserID? = message.mentions.names(reader.id) ? message.sender : nil
        let entry = Counted(
            seq: message.seq, isMention: reader.heeds(mentioner), mentioner: mentioner, expiresAt: message.expiresAt)
        counted = ((counted ?? []) + [entry]).sorted { $0.seq < $1.seq }.suffix(Self.maxCounted)
        if isNews { (unread, mentions) = ((unread ?? 0) + 1, (mentions ?? 0) + (entry.isMention ? 1 : 0)) }
    }

    mutating func uncount(isNews: Bool = true, _ isGone: (Counted) -> Bool) {
        let gone = stillCounted.filter(isGone)
        guard !gone.isEmpty else { return }
        counted = counted?.map { isGone($0) ? Counted(seq: $0.seq, isGone: true) : $0 }
        if isNews { subtract(gone) }
    }

    mutating func mention(after edit: ChangeRecord, for reader: Reader, isNews: Bool) {
        guard let place = counted?.firstIndex(where: { $0.seq == edit.target && !$0.isGone }) else { return }
        let mentioner: UserID? = edit.mentions.names(reader.id) ? edit.sender : nil
        let (was, isMention): (Bool, Bool) = (counted?[place].isMention == true, reader.heeds(mentioner))
        counted?[place].mentioner = mentioner
        counted?[place].isMention = isMention
        if isNews, isMention != was { mentions = max(0, (mentions ?? 0) + (isMention ? 1 : -1)) }
    }

    /// The user has blocked or unblocked somebody. A node is asked for the counts.
    mutating func followBlocks(of reader: Reader) {
        counted = counted?.map { entry in
            var entry: Counted = entry
            if entry.mentioner != nil { entry.isMention = reader.heeds(entry.mentioner) }
            return entry
        }
    }

    /// Whether `mentions` may change when the user blocks or unblocks somebody.
    var dependsOnBlocks: Bool {
        guard !hasLeft else { return false }
        return mentions ?? 0 > 0 || unread ?? 0 > stillCounted.count || stillCounted.contains { $0.mentioner != nil }
    }

    /// Unless it is known how many come after `seq`, there can't be more than fit behind it.
    mutating func countAfter(_ seq: UInt64, rest: Int?) {
        let passed = stillCounted.filter { $0.seq <= seq }
        counted?.removeAll { $0.seq <= seq }
        subtract(passed)
        let last = lastMessage?.seq ?? lastSeq
        let count = rest ?? min(unread ?? 0, Int(clamping: last - min(last, seq)))
        (unread, mentions) = (count, min(mentions ?? 0, count))
    }

    private mutating func subtract(_ entries: [Counted]) {
        let staying = stillCounted
        unread = max(staying.count, (unread ?? 0) - entries.count)
        mentions = max(staying.count(where: \.isMention), (mentions ?? 0) - entries.count(where: \.isMention))
    }

    /// Whether only a node can say what the counts and the last message are, whatever has changed the conversation.
    /// - Parameter isTold: it was a node's answer.
    func needsRecount(since before: Self, isTold: Bool, at now: Double) -> Bool {
        guard !hasLeft, self != before else { return false }
        // Another message may be the last one now. Nothing is left before one that was cleared.
        let seq: UInt64 = (lastMessage ?? before.lastMessage)?.seq ?? 0
        let wasThere: Bool = before.lastMessage?.isShown == true || seq != before.lastMessage?.seq
        if seq > clearedTo, lastMessage?.isShown != true, wasThere { return true }
        guard !isTold else { return false }
        let (listed, count): (Int, Int) = (stillCounted.count, unread ?? 0)
        // Who has read only a part has to know each message of the rest.
        if readSeq != before.readSeq || listed > count { return listed != count }
        let hasMoved: Bool = count < before.unread ?? 0 || count == before.unread && mentions != before.mentions
        return hasMoved && now < (before.countedAt ?? -.infinity) + Self.unsureSeconds
    }

    /// Whether the answer is too old for its counts or its last message to be taken, and these are in doubt.
    func needsRecount(after told: Self) -> Bool {
        guard !hasLeft, told.type != nil, isAhead(of: told) || told.readSeq < readSeq else { return false }
        return unread ?? 0 > 0 || isAhead(of: told) && lastMessage?.isShown != true
    }

    /// Whether only a node can say what the counts are after this.
    func needsRecount(after change: ChangeRecord) -> Bool {
        guard !hasLeft, change.isInMain, let target = change.target else { return false }
        // Another message may be the last one now.
        if change.whom == "me" { return true }
        let mayChangeThem = change.kind == "delete" || change.kind == "edit" && change.mentions != nil
        return mayChangeThem && target > max(readSeq, clearedTo) && change.seq ?? 0 > lastSeq
            && counted?.contains { $0.seq == target } != true
    }

    /// It is unknown whether the node's last counts were from before or after the deletion or the edit.
    func needsRecount(after message: MessageRecord) -> Bool {
        guard !hasLeft, message.isAltered, message.isInMain, mayCount(message.seq) else { return false }
        return stillCounted.contains { $0.seq == message.seq } || counted?.contains { $0.seq == message.seq } != true
    }

    /// Whether the counts may include the message with this seq.
    func mayCount(_ seq: UInt64) -> Bool { unread ?? 0 > 0 && seq > max(readSeq, clearedTo) && seq <= lastSeq }
}
