package import RoostModel

/// A message outside the main line is pushed only to those who follow its side line, and by that line's read mark.
extension PushRules {
    /// What the tables say of one side line.
    package struct Line: Sendable {
        /// How far each follower has read it.
        package var followers: [UserID: UInt64]
        /// Whether each message that a device shows is still there.
        package var isAlive: [UInt64: Bool] = [:]

        package init(followers: [UserID: UInt64]) { self.followers = followers }
    }

    func isUnread(_ message: Message, in line: Line?) -> Bool {
        guard let read = line?.followers[mark.target.user] else { return false }
        return message.seq > max(read, joinedAfter) && message.state?.isDeleted != true
            && !deleted.contains(message.seq)
    }

    /// Takes back the notification of a side line that the user has read or left, or whose message is gone.
    func lineWithdrawal(_ tail: Tail) -> Decision? {
        for shown in shownLines {
            guard let line = tail.lines[shown.id], let isAlive = line.isAlive[shown.shown] else { continue }
            let read: UInt64? = line.followers[mark.target.user]
            let isRead: Bool = read ?? 0 >= shown.shown
            guard isRead || read == nil || !isAlive || shown.shown <= joinedAfter || deleted.contains(shown.shown)
            else {
                continue
            }
            var cleared: PushMark = PushMark(mark.target)
            cleared.line = LineMark(id: shown.id, shown: shown.shown, cleared: shown.shown)
            return tell(isRead ? .read(shown.shown) : .withdrawn(shown.shown), then: cleared)
        }
        return nil
    }
}

extension Message {
    /// The side line in whose notification it is shown. Nil stands for the main line.
    package var notifiedLine: UInt64? { isInMainLine ? nil : details?.sideLine?.id }
}

extension ChatStore {
    /// Looks up the side lines of these messages, and those whose messages devices show.
    func lines(of messages: [Message], shown: [LineMark], _ query: MessageQuery) throws -> [UInt64: PushRules.Line] {
        var lines: [UInt64: PushRules.Line] = [:]
        for id in Set(messages.compactMap(\.notifiedLine) + shown.map(\.id)) {
            let found: [(user: UserID, read: UInt64)] = try followers(
                of: id, in: query.conversation, partition: query.partition)
            lines[id] = PushRules.Line(followers: Dictionary(found, uniquingKeysWith: max))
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
