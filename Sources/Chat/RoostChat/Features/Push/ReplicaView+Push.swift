internal import RoostCore
package import RoostModel

extension ReplicaView {
    private static let tailMessages = 256
    private static let tailBytes = 256 << 10

    /// Reads what the rules, one for each device, need in order to decide on a push: the conversation's newest
    /// messages, and those that the devices show as notifications.
    package func pushTail(of conversation: ConversationID, for rules: [PushRules]) -> ReadStep<PushRules.Tail> {
        let head = state.lastSeq(of: conversation) ?? 0
        let floor = rules.reduce(head) { min($0, $1.floor) }
        let showing = rules.filter(\.dependsOnShownMessage)
        let empty = PushRules.Tail([], after: head, head: head)
        let shownLines = rules.flatMap(\.shownLines)
        guard floor < head || !showing.isEmpty || !shownLines.isEmpty else { return .answer(empty) }
        var asked = MessageQuery(
            partition: partition, conversation: conversation, wanted: .messages(for: nil), at: time, after: floor,
            before: head + 1, descending: true, limit: Self.tailMessages, maxBytes: Self.tailBytes)
        asked.asksExtensions = false
        asked.maxRevision = .max
        return .lookUp(for: nil, .messages(in: [conversation])) { [query = asked] store in
            var tail = floor < head ? try store.pushTail(query) : empty
            tail.lines = try store.lines(of: tail.messages, shown: shownLines, query)
            // A newer message replaces a device's notification, so an ordinary push need not look up the message that
            // the device shows now.
            let unreplaced = showing.filter { rules in
                !tail.deletions.isEmpty || !rules.owed(in: tail, now: query.time).contains { _ in true }
            }
            tail.shown = try store.shownMessages(of: unreplaced, query, addingTo: &tail.lines)
            return tail
        }
    }
}

extension ChatStore {
    fileprivate func pushTail(_ query: MessageQuery) throws -> PushRules.Tail {
        let head = query.before - 1
        let newest = try page(query)
        let messages = newest.messages.map(\.message)
        var tail = PushRules.Tail(
            messages, after: newest.isWhole ? query.after : messages.last.map { $0.seq - 1 } ?? head, head: head)
        guard head - tail.after > messages.count else { return tail }
        var everything = query
        everything.wanted = .everything
        let events = try page(everything)
        for found in events.messages {
            if let end = found.endSeq { tail.add(found.message, endedBy: end) }
            let kind = found.message.change?.kind
            if kind == .delete || kind == .hide { tail.deletions.append(found.message) }
        }
        tail.hasAllDeletions = events.isWhole
        return tail
    }

    /// Looks up the message that each device shows as a notification, and whether anything up to it is unread. The
    /// members of a group mostly show the same message and have the same unread ones, so each is looked up only once.
    fileprivate func shownMessages(
        of showing: [PushRules], _ query: MessageQuery, addingTo lines: inout [UInt64: PushRules.Line]
    ) throws -> [PushTarget: PushRules.ShownMessage] {
        var messages: [UInt64: Message?] = [:]
        var hasUnread: [[UInt64]: Bool] = [:]
        var found: [PushTarget: PushRules.ShownMessage] = [:]
        for rules in showing {
            let target = rules.mark.target
            let place = rules.mark.shown
            let message = try messages[place] ?? pushedMessage(at: place, query)
            messages.updateValue(message, forKey: place)
            if let message, let root = message.details?.thread?.root, lines[root] == nil {
                lines[root] = try self.lines(of: [message], shown: [], query)[root]
            }
            let isUnread = message.map { rules.isUnread($0, lines) } ?? false
            let key = [rules.unreadAfter, place] + rules.deleted
            // Where there are threads, members with the same read mark may have read different messages.
            if rules.lastReplySeq > 0 { hasUnread[key] = nil }
            if !isUnread, hasUnread[key] == nil {
                let count = try unread(
                    partition: query.partition, conversation: query.conversation, by: target.user,
                    in: SeqRange(after: rules.unreadAfter, through: place), hidden: rules.deleted, at: query.time)
                hasUnread[key] = count.messages > 0
            }
            found[target] = PushRules.ShownMessage(at: place, message, leavesUnread: isUnread || hasUnread[key] == true)
        }
        return found
    }

    /// Returns the message with this seq, or the bot's streamed answer that the event with this seq has ended.
    private func pushedMessage(at place: UInt64, _ query: MessageQuery) throws -> Message? {
        var single = query
        single.after = place - 1
        single.before = place + 1
        if let found = try page(single).messages.first { return found.message }
        single.wanted = .everything
        return try page(single).messages.first { $0.endSeq != nil }?.message
    }
}
