internal import RoostModel

/// `unread` and `mentions`, between two answers of a node. `isNews` says that the counts do not include something yet.
extension ConversationRecord {
    struct Counted: Codable, Equatable {
        var seq: UInt64
        var isMention = false
        var expiresAt: Double?
        /// It has been taken out, so its deletion changes nothing.
        var isGone = false
    }

    /// About older ones a node is asked.
    static let maxCounted = 256

    var stillCounted: [Counted] { counted?.filter { !$0.isGone } ?? [] }

    /// What the user has seen of an answer that goes on, and behind it, is not shown as unread.
    var shownCounts: (unread: Int, mentions: Int) {
        var shown = self
        if heldBy > readSeq { shown.countAfter(seenTo, rest: nil) }
        return hasLeft ? (0, 0) : (shown.unread ?? 0, shown.mentions ?? 0)
    }

    mutating func count(_ message: MessageRecord, me: UserID, isNews: Bool) {
        guard message.sender != me, !message.isDeleted, message.seq > max(readSeq, clearedTo),
            counted?.contains(where: { $0.seq == message.seq }) != true
        else { return }
        let entry = Counted(seq: message.seq, isMention: message.mentions.names(me), expiresAt: message.expiresAt)
        counted = ((counted ?? []) + [entry]).sorted { $0.seq < $1.seq }.suffix(Self.maxCounted)
        if isNews { (unread, mentions) = ((unread ?? 0) + 1, (mentions ?? 0) + (entry.isMention ? 1 : 0)) }
    }

    mutating func uncount(isNews: Bool = true, _ isGone: (Counted) -> Bool) {
        let gone = stillCounted.filter(isGone)
        guard !gone.isEmpty else { return }
        counted = counted?.map { isGone($0) ? Counted(seq: $0.seq, isGone: true) : $0 }
        if isNews { subtract(gone) }
    }

    mutating func mention(_ seq: UInt64, _ isMention: Bool, isNews: Bool) {
        guard let place = counted?.firstIndex(where: { $0.seq == seq && !$0.isGone && $0.isMention != isMention })
        else { return }
        counted?[place].isMention = isMention
        if isNews { mentions = max(0, (mentions ?? 0) + (isMention ? 1 : -1)) }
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

    /// Whether only a node can say what the counts are after this.
    func needsRecount(after change: ChangeRecord) -> Bool {
        guard !hasLeft, let target = change.target else { return false }
        // Another message may be the last one now.
        if change.whom == "me" { return true }
        let mayChangeThem = change.kind == "delete" || change.kind == "edit" && change.mentions != nil
        return mayChangeThem && target > max(readSeq, clearedTo) && change.seq ?? 0 > lastSeq
            && counted?.contains { $0.seq == target } != true
    }

    /// It is unknown whether the node's last counts were from before or after the deletion.
    func needsRecount(after message: MessageRecord) -> Bool {
        !hasLeft && message.isDeleted && stillCounted.contains { $0.seq == message.seq }
    }
}
