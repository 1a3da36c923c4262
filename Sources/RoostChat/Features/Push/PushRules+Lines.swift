package import RoostModel

/// A reply outside the main line has a notification of its own, one for each thread.
extension PushRules {
    /// What the tables say of one thread.
    package struct Line: Sendable {
        package var participants: [UserID: Attention.ThreadPart]
        /// Whether each message that a device shows is still there.
        package var isAlive: [UInt64: Bool] = [:]

        package init(participants: [UserID: Attention.ThreadPart]) { self.participants = participants }

        /// How far the user has read it. Nil if they do not follow it.
        func read(by user: UserID) -> UInt64? { participants[user].flatMap { $0.isFollowing ? $0.read : nil } }
    }

    /// Takes back the notification of a thread that the user has read or left, or whose message is gone.
    func lineWithdrawal(_ tail: Tail) -> Decision? {
        for shown in shownLines {
            guard let line = tail.lines[shown.id], let isAlive = line.isAlive[shown.shown] else { continue }
            let read: UInt64? = line.read(by: mark.target.user)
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
    /// The thread in whose notification it is shown. Nil stands for the main line.
    package var notifiedLine: UInt64? { isInMainLine ? nil : details?.thread?.root }
}

extension ChatStore {
    /// Looks up the threads of these messages, and those whose messages devices show.
    func lines(of messages: [Message], shown: [LineMark], _ query: MessageQuery) throws -> [UInt64: PushRules.Line] {
        var lines: [UInt64: PushRules.Line] = [:]
        for root in Set(messages.compactMap { $0.details?.thread?.root } + shown.map(\.id)) {
            lines[root] = PushRules.Line(
                participants: try participants(in: root, of: query.conversation, partition: query.partition))
        }
        for mark in shown where lines[mark.id]?.isAlive[mark.shown] == nil {
            var single: MessageQuery = query
            (single.after, single.before) = (mark.shown - 1, mark.shown + 1)
            let message: Message? = try page(single).messages.first?.message
            lines[mark.id]?.isAlive[mark.shown] = message != nil && message?.state?.isDeleted != true
        }
        return lines
    }
}
