import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// What a partition's leader contributes to push notifications.
extension Partition {
    /// Microseconds in which a former leader that is still alive can record the pushes it had under way.
    private static let pushTakeoverDelay: Int64 = 2_000_000
    private static let conversationsAPage = 1_024
    private static let tailMessages = 256
    private static let tailBytes = 256 << 10
    /// Of one user in one partition.
    private static let badgeConversations = 32

    func schedulePushes(after changes: [StateChange]) {
        var due: [(ConversationID, Int64)] = []
        func clear(_ user: UserID, in conversation: ConversationID) {
            if state.needsClearing(user, in: conversation) { due.append((conversation, 0)) }
        }
        for change in changes {
            switch change {
            case .message(let row) where row.target == 0: due.append((row.conversation, PushRules.delay))
            case .cursor(let cursor) where cursor.device == .reader: clear(cursor.user, in: cursor.conversation)
            // The message may have been read while its push was under way.
            case .pushMark(let mark): clear(mark.target.user, in: mark.target.conversation)
            default: break
            }
        }
        node.onCore { [due] in for (conversation, delay) in due { $0.schedulePush(conversation, after: delay) } }
    }

    /// A new leader looks at all that may be owed, 200 conversations a second, so that new messages get through between.
    func resumePushes() {
        guard state.isPushOn, !isPlanted(.pushesNotResumed) else { return }
        // The most recent conversations are cached, and so are all that the tables lack.
        resumePushes(in: state.conversationsToPush(activeSince: clusterTime - PushRules.lifetime))
        resumeStoredPushes(after: nil, term: raft.term)
    }

    private func resumeStoredPushes(after place: ConversationID?, term: UInt64) {
        guard isLeader, raft.term == term else { return }
        let since = clusterTime - PushRules.lifetime
        readState(
            { try $0.conversationsToPush(activeSince: since, after: place, limit: Self.conversationsAPage) },
            failed: { $0.schedule(afterMilliseconds: 1_000) { $0.resumeStoredPushes(after: place, term: term) } }
        ) { partition, page in
            partition.resumePushes(in: page.ids)
            guard let next = page.next else { return }
            partition.schedule(afterMilliseconds: max(250, page.ids.count * 5)) {
                $0.resumeStoredPushes(after: next, term: term)
            }
        }
    }

    private func resumePushes(in conversations: [ConversationID]) {
        node.onCore { node in
            for (place, conversation) in conversations.enumerated() {
                node.schedulePush(conversation, after: Self.pushTakeoverDelay + Int64(place) * 5_000)
            }
        }
    }

    /// For each subscribed device, by the state of now. Cursors count before they are committed.
    func pushRules(in conversation: ConversationID, _ round: PushRound) -> [PushRules] {
        guard state.lastSeq(of: conversation) != nil else { return [] }
        let recipients = round.candidates[conversation]?.compactMap { round.recipients[$0] } ?? []
        return recipients.flatMap { recipient -> [PushRules] in
            let user = recipient.user
            func seq(_ device: DeviceID) -> UInt64 {
                let key = CursorKey(user: user, device: device, conversation: conversation)
                return max(state.cursor(user, device, conversation) ?? 0, cursors[key] ?? 0)
            }
            let isReceiver = state.changesEnd(for: user, in: conversation) == .max
            let hidden = isReceiver ? state.unreadRange(of: user, in: conversation)?.after : nil
            return recipient.devices.map { device in
                let target = PushTarget(conversation: conversation, user: user, device: device.id)
                let mark = isPlanted(.pushMarksIgnored) ? PushMark(target) : state.pushMark(target)
                var rules = PushRules(mark, device.subscription)
                rules.acknowledged = seq(device.id)
                rules.read = min(seq(.reader), state.lastSeq(of: conversation) ?? 0)
                rules.hidden = hidden ?? state.lastSeq(of: conversation) ?? 0
                rules.deleted = state.hidden(by: user, in: conversation)
                rules.mutedUntil = state.mutedUntil(user, in: conversation)
                rules.blocked = recipient.blocked
                rules.activeDevices = round.activeDevices[user] ?? []
                return rules
            }
        }
    }

    /// Answers nil if the messages can't be read just now.
    func readTail(
        of conversation: ConversationID, after seq: UInt64, _ done: @escaping @Sendable (PushRules.Tail?) -> Void
    ) {
        let head = state.lastSeq(of: conversation) ?? 0
        guard seq < head else { return done(PushRules.Tail([], after: head, head: head)) }
        let query = MessageQuery(
            partition: id, conversation: conversation, wanted: .messages(for: nil), at: clusterTime, after: seq,
            before: head + 1, descending: true, limit: Self.tailMessages, maxBytes: Self.tailBytes)
        fromStore(
            for: nil, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> MessagePage in try store.page(query) },
            failed: { _ in done(nil) }
        ) { _, page in
            let messages = page.messages.map(\.message)
            let after = page.isWhole ? seq : messages.last.map { $0.seq - 1 } ?? head
            done(PushRules.Tail(messages, after: after, head: head))
        }
    }

    func badges(_ read: BadgesRead, _ finish: @escaping Finish) {
        let (partition, now) = (id, clusterTime)
        let unread = read.users.map { user in
            state.unreadRanges(of: user, unmutedAt: now, limit: Self.badgeConversations).map { conversation, range in
                (conversation, range, state.hidden(by: user, in: conversation))
            }
        }
        guard unread.contains(where: { !$0.isEmpty }) else { return finish(self, read.answer(unread.map { _ in 0 })) }
        fromStore(
            for: read.users.first, of: nil,
            { (store: any NodeStore) throws(StoreError) -> [UInt64] in
                var badges = [UInt64](repeating: 0, count: unread.count)
                for (place, user) in read.users.enumerated() {
                    for (conversation, range, hidden) in unread[place] {
                        badges[place] += try store.unread(
                            partition: partition, conversation: conversation, by: user, in: range, hidden: hidden,
                            at: now
                        ).messages
                    }
                }
                return badges
            }, failed: { finish($0, .failure(.unavailable)) }, { finish($0, read.answer($1)) })
    }
}
