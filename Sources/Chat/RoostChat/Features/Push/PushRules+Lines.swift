package import RoostModel

/// The rules for pushing replies in threads. Each thread has a notification of its own, apart from that of the
/// conversation's main line, which holds the messages outside threads.
extension PushRules {
    /// What the tables say about one thread.
    package struct Line: Sendable {
        package var participants: [UserID: Attention.ThreadPart]
        /// For the seq of each reply that a device shows as a notification, whether that reply still exists.
        package var isAlive: [UInt64: Bool] = [:]

        package init(participants: [UserID: Attention.ThreadPart]) { self.participants = participants }

        /// Returns the seq up to which the user has read the thread, or nil if they do not follow it.
        func read(by user: UserID) -> UInt64? { participants[user].flatMap { $0.isFollowing ? $0.read : nil } }
    }

    /// Returns the decision to take back a thread's notification, if the user has read or left that thread or the shown
    /// reply is gone.
    func lineWithdrawal(_ tail: Tail) -> Decision? {
        for shown in shownLines {
            guard let line = tail.lines[shown.id], let isAlive = line.isAlive[shown.shown] else { continue }
            let read = line.read(by: mark.target.user)
            let isRead = read ?? 0 >= shown.shown
            guard isRead || read == nil || !isAlive || shown.shown <= joinedAfter || deleted.contains(shown.shown)
            else {
                continue
            }
            var cleared = PushMark(mark.target)
            cleared.line = LineMark(id: shown.id, shown: shown.shown, cleared: shown.shown)
            return tell(isRead ? .read(shown.shown) : .withdrawn(shown.shown), then: cleared)
        }
        return nil
    }
}

extension Message {
    /// The thread in whose notification this message is shown, or nil if it is shown in that of the main line.
    package var notifiedLine: UInt64? { isInMainLine ? nil : details?.thread?.root }
}

extension ChatStore {
    /// Looks up the threads that contain `messages`, and the threads in `shown`, of which devices show a notification.
    func lines(of messages: [Message], shown: [LineMark], _ query: MessageQuery) throws -> [UInt64: PushRules.Line] {
        var lines: [UInt64: PushRules.Line] = [:]
        for root in Set(messages.compactMap { $0.details?.thread?.root } + shown.map(\.id)) {
            lines[root] = PushRules.Line(
                participants: try participants(in: root, of: query.conversation, partition: query.partition))
        }
        for mark in shown where lines[mark.id]?.isAlive[mark.shown] == nil {
            var single = query
            single.after = mark.shown - 1
            single.before = mark.shown + 1
            let message = try page(single).messages.first?.message
            lines[mark.id]?.isAlive[mark.shown] = message != nil && message?.state?.isDeleted != true
        }
        return lines
    }
}
