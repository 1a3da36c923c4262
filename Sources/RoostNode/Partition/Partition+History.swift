internal import RoostChat
import RoostModel
import RoostStorage

/// Reads of a conversation's messages.
extension Partition {
    func outlines(_ read: OutlinesRead, _ finish: @escaping Finish) {
        let (partition, time, conversation) = (id, clusterTime, read.conversation)
        guard state.lastSeq(of: conversation) != nil else {
            return finish(self, .failure(.noConversation(conversation)))
        }
        fromStore(
            for: nil, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> [MessageOutline] in
                try store.messages(
                    partition: partition, conversation: conversation, at: time, after: 0, before: max(1, read.before),
                    descending: true, skip: 0, limit: min(Int(read.limit), Self.maxOutlines), maxBytes: .max
                ).map { MessageOutline($0.message) }
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }

    func history(_ read: HistoryRead, _ finish: @escaping Finish) {
        let (conversation, user, before, after) = (read.conversation, read.user, read.before, read.after)
        guard state.lastSeq(of: conversation) != nil else {
            finish(self, .failure(.noConversation(conversation)))
            return
        }
        guard !state.readableRanges(user, conversation).isEmpty else {
            finish(self, .failure(.notMember))
            return
        }
        let ranges = state.readable(user, conversation, after: after ?? 0)
        let floor = state.retention(of: conversation).floor
        let (partition, time) = (id, clusterTime)
        let changesEnd = state.changesEnd(for: user, in: conversation)
        let hidden = state.hidden(by: user, in: conversation)
        let descending = after == nil
        fromStore(
            for: user, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> [Message] in
                // Ranges are few; each is read apart, in the order asked for.
                var found: [Message] = []
                var toSkip = Int(read.skip)
                var room = Self.replyBytes
                for range in descending ? ranges.reversed() : ranges {
                    let high = min((range.through ?? range.after) + 1, before ?? .max)
                    guard high > range.after + 1, found.count < Int(read.limit), room > 0 else { continue }
                    let page = try store.page(
                        MessageQuery(
                            partition: partition, conversation: conversation, wanted: .messages(for: user), at: time,
                            after: range.after, before: high, descending: descending, skip: toSkip,
                            limit: Int(read.limit) - found.count, maxBytes: room, changesEnd: changesEnd, hidden: hidden
                        ))
                    room -= Self.bytes(of: page.messages)
                    toSkip -= page.skipped
                    found.append(contentsOf: page.messages.map(\.message))
                    // The byte limit cut this range short. Reading the next one would leave a gap.
                    if !page.isWhole { break }
                }
                return found
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, messages in
            // Rows removed during the read, by retention or a rebuild, must not look like the end of the history.
            let isWhole = !partition.isRetired && partition.state.retention(of: conversation).floor == floor
            finish(partition, isWhole ? read.answer(messages) : .failure(.unavailable))
        }
    }

    private static func bytes(of messages: [LoggedMessage]) -> Int {
        messages.reduce(0) { $0 + $1.message.payloadBytes }
    }

    private struct BacklogPage: Sendable {
        var messages: [Message]
        /// The last seq that was sent before the device's start time.
        var start: UInt64 = 0
        /// The last seq looked at.
        var reached: UInt64 = 0
        var isBehind = false
    }

    /// What a device reads next above `after`, of what was sent at `since` or later; nil if it can't be read just now.
    func backlog(
        _ conversation: ConversationID, _ user: UserID, after: UInt64, since: Int64, limit: Int,
        _ finish: @escaping @Sendable (isolated Partition, Backlog?) -> Void
    ) {
        let ranges = state.readable(user, conversation, after: after)
        let head = state.lastSeq(of: conversation) ?? 0
        let lost = state.lost(by: user, in: conversation, after: after, before: nil)
        guard !ranges.isEmpty || lost != nil && since > 0 else {
            finish(self, Backlog(messages: [], through: max(head, after), lost: lost))
            return
        }
        let (partition, time) = (id, clusterTime)
        let changesEnd = state.changesEnd(for: user, in: conversation)
        fromStore(
            for: user, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> BacklogPage in
                func read(after start: UInt64) throws(StoreError) -> BacklogPage {
                    var page = BacklogPage(messages: [], start: start)
                    var room = Self.replyBytes
                    for range in ranges
                    where page.messages.count < limit && room > 0 && (range.through ?? head) > start {
                        let part = try store.page(
                            MessageQuery(
                                partition: partition, conversation: conversation, wanted: .events(for: user), at: time,
                                after: max(range.after, start), before: (range.through ?? head) + 1,
                                limit: limit - page.messages.count, maxBytes: room, changesEnd: changesEnd))
                        room -= Self.bytes(of: part.messages)
                        page.messages += part.messages.map(\.message)
                        page.reached = max(page.reached, part.reached)
                        page.isBehind = page.isBehind || part.isBehind
                        // Do not skip to the next range if this one is unfinished, for example because the floor rose.
                        if part.reached < range.through ?? head { break }
                    }
                    return page
                }
                let page = try read(after: 0)
                guard since > 0, page.messages.first.map({ $0.sentAt < since }) ?? true else { return page }
                return try read(
                    after: store.lastSeq(partition: partition, conversation: conversation, sentBefore: since))
            }, failed: { finish($0, nil) }
        ) { partition, page in
            guard partition.isLeader || !page.isBehind else { return finish(partition, nil) }
            let reached = max(page.reached, page.start)
            let isWhole = reached > 0 && reached >= ranges.last?.through ?? head || ranges.isEmpty
            // Use the current floor, to also report what was removed during the read.
            let lost = partition.state.lost(
                by: user, in: conversation, after: max(after, page.start), before: page.messages.first?.seq)
            var messages = page.messages.filter { partition.state.shows($0, to: user) }
            // Otherwise each member of a large channel would download the ids of all who joined after them.
            if partition.state.isLarge(conversation) { messages.removeAll { $0.changesOnlyMembers(otherThan: user) } }
            if partition.abandonsDistrusted() { return finish(partition, nil) }
            finish(
                partition, Backlog(messages: messages, through: isWhole ? head : max(after, reached), lost: lost))
        }
    }
}

extension Message {
    fileprivate func changesOnlyMembers(otherThan user: UserID) -> Bool {
        guard case .members(let members)? = change?.kind else { return false }
        return !members.users.contains(user)
    }
}
