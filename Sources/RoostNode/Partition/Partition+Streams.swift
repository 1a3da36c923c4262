import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Partition {
    var subscriptions: SubscriptionTable.View { node.onCore { $0.subscriptions[self.id] } }

    func stream(to target: NodeID) -> SubscriptionTable.Stream? {
        node.onCore { $0.subscriptions.stream(of: self.id, to: target) }
    }

    /// Subscribes the sessions first, then proves leadership, then answers: whatever is committed in between comes by
    /// the stream.
    func open(_ request: OpenRequest, from origin: NodeID) {
        guard isLeader else {
            let reply = OpenReply(
                id: request.id, partition: id, slots: request.sessions.map(\.slot),
                outcome: .notLeader(raft.leader?.node))
            node.onCore { $0.send(stream: .opened([reply]), to: origin) }
            return
        }
        if isPlanted(.subscribesLate) {
            subscribeLate(request, from: origin)
        } else {
            subscribe(request.sessions, at: origin, reset: request.reset)
        }
        ask(.open(request: request.id, sessions: request.sessions, from: origin))
    }

    func subscribe(_ sessions: [SubscribedSession], at origin: NodeID, reset: Bool) {
        node.onCore { $0.subscriptions.open(self.id, to: origin, sessions: sessions, reset: reset) }
    }

    /// The nodes will open their streams again, and learn then what is unread.
    func endStreams() {
        fanOuts.removeAll()
        broadcasts.removeAll()
        node.onCore { $0.subscriptions.end(self.id) }
    }

    /// Where a device without a cursor starts: after the last message sent before `startAt`. Nil if that needs the
    /// database; the device then starts at 0, and its backlog read skips the earlier messages.
    func initialCursor(of conversation: ConversationID, for user: UserID, startAt: Int64) -> UInt64? {
        startAt > 0 ? state.lastSeq(of: conversation, sentBefore: startAt, for: user) : 0
    }

    /// A subscriber's cursor for a delivery, including acknowledgements that are not committed yet.
    func cursor(of user: UserID, _ subscriber: SubscriptionTable.Subscriber, _ item: CommittedMessage) -> UInt64 {
        let conversation = item.message.conversation
        let key = CursorKey(user: user, device: subscriber.device, conversation: conversation)
        let waiting = cursors.isEmpty ? nil : cursors[key]
        if let committed = inPlace(&state, { $0.cursor(user, subscriber.device, conversation) }) {
            return max(committed, waiting ?? 0)
        }
        if let waiting { return waiting }
        // The device's first message here. Commit its starting point now, while memory can still tell it.
        let isFirst = item.previousSentAt < subscriber.startAt
        var start = isFirst ? item.message.seq - 1 : 0
        if let range = state.readableRanges(user, conversation).first { start = max(start, range.after) }
        if start > 0 {
            note([CursorAdvance(user: user, device: subscriber.device, conversation: conversation, seq: start)])
        }
        return start
    }
}
