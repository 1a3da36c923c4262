public import RoostModel

extension Conversation {
    /// Returns what it adds to a badge unless it is muted or archived.
    /// - Parameter accountLevel: the `notify` of the user's profile.
    public func badge(accountLevel: NotifyLevel) -> Int {
        (notify ?? accountLevel).countsAll(in: type) ? totalUnread : priorityUnread
    }
}

extension ConversationRecord {
    var notifyLevel: NotifyLevel? { NotifyLevel(name: notify ?? "") }

    func badge(accountLevel: NotifyLevel) -> Int {
        if (notifyLevel ?? accountLevel).countsAll(in: type) { return shownTotalUnread }
        return min(shownTotalUnread, priorityCount(withMentions: min(mentions ?? 0, shownUnread)))
    }

    mutating func lowerMentions(to count: Int) {
        if priorityUnread != nil { priorityUnread = priorityCount(withMentions: count) }
        mentions = count
    }

    /// Returns what is left of `priorityUnread` when only so many mentions are still unread.
    private func priorityCount(withMentions count: Int) -> Int {
        let read = (mentions ?? 0) &- count
        return max((priorityUnread ?? 0) &- read, threadUnread ?? 0, count)
    }
}

extension NotifyLevel {
    fileprivate func countsAll(in type: String?) -> Bool { self == .all || type == "direct" || type == "self" }
}
