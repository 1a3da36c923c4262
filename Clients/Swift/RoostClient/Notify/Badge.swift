public import RoostModel

extension Conversation {
    /// Returns the number that this conversation adds to the app's badge, provided that it is neither muted nor
    /// archived.
    /// - Parameter accountLevel: the account's notification level, which is `notify` in the user's profile.
    public func badge(accountLevel: NotifyLevel) -> Int {
        (notify ?? (isGroupChat ? .all : accountLevel)).countsAll(in: type) ? totalUnread : priorityUnread
    }
}

extension ConversationRecord {
    var notifyLevel: NotifyLevel? { NotifyLevel(name: notify ?? "") }

    func badge(accountLevel: NotifyLevel) -> Int {
        let usual: NotifyLevel = isGroupChat == true ? .all : accountLevel
        if (notifyLevel ?? usual).countsAll(in: type) { return shownTotalUnread }
        return min(shownTotalUnread, priorityCount(withMentions: min(mentions ?? 0, shownUnread)))
    }

    mutating func lowerMentions(to count: Int) {
        if priorityUnread != nil { priorityUnread = priorityCount(withMentions: count) }
        mentions = count
    }

    /// Returns what is left of `priorityUnread` when only `count` mentions are still unread. `priorityUnread` is the
    /// number of unread messages that count under the notification level `mentions`.
    private func priorityCount(withMentions count: Int) -> Int {
        let read = (mentions ?? 0) &- count
        return max((priorityUnread ?? 0) &- read, threadUnread ?? 0, count)
    }
}

extension NotifyLevel {
    fileprivate func countsAll(in type: String?) -> Bool { self == .all || type == "direct" || type == "self" }
}
