import OrderedCollections
import RoostCluster
import RoostConsensus
import RoostModel
import RoostProtocol
import RoostStorage

extension Partition {
    var subscriptions: SubscriptionTable.View { node.onCore { $0.subscriptions[self.id] } }

    func stream(to target: NodeID) -> SubscriptionTable.Stream? {
        node.onCore { $0.subscriptions.stream(of: self.id, to: target) }
    }

    // MARK: Opening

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

    // MARK: Cursors

    /// Acknowledgements from a node. Committed at most once a second, as one entry.
    func acknowledge(_ advances: [CursorAdvance]) {
        guard isLeader else {
            if let leader = raft.leader?.node, leader != context.id {
                node.onCore { $0.send(acks: AckBatch(partition: self.id, cursors: advances), to: leader) }
            }
            return
        }
        note(advances)
    }

    private func note(_ advances: [CursorAdvance]) {
        for advance in advances {
            let key = CursorKey(user: advance.user, device: advance.device, conversation: advance.conversation)
            guard cursors[key] ?? 0 < advance.seq, load(advance.conversation, for: advance.user),
                state.cursor(advance.user, advance.device, advance.conversation) ?? 0 < advance.seq
            else { continue }
            // At the limit, drop it. The device gets those messages again in its next session.
            guard cursors.count < 100_000 || cursors[key] != nil else { continue }
            cursors[key] = advance.seq
        }
        scheduleCursorCommit()
    }

    private func scheduleCursorCommit() {
        guard !cursors.isEmpty, !cursorCommitScheduled, cursorEntries == 0 else { return }
        cursorCommitScheduled = true
        schedule(afterMilliseconds: context.configuration.timing.cursorCommitMilliseconds) { $0.commitCursors() }
    }

    private func commitCursors() {
        cursorCommitScheduled = false
        guard isLeader, !cursors.isEmpty else { return }
        // Proposed cursors stay here until applied, for sessions that open in the meantime. Drop those that can never
        // be applied, such as cursors beyond the head.
        cursors = cursors.filter { key, seq in
            state.cursor(key.user, key.device, key.conversation) ?? 0 < seq
                && state.lastSeq(of: key.conversation) ?? 0 >= seq
                && !state.readableRanges(key.user, key.conversation).isEmpty
        }
        let advances = cursors.map { $0.key.advanced(to: $0.value) }
        let partition = id
        for part in advances.chunks(of: 2_000) {
            cursorEntries += 1
            node.onCore {
                _ = $0.call(.propose(.advanceCursors(.init(part))), partition: partition) { [weak self] _ in
                    self?.onCore { $0.cursorsAnswered() }
                }
            }
        }
        // People wait for read receipts, so force a sync with an empty entry.
        if advances.contains(where: { $0.device == .reader }) {
            node.onCore { $0.proposeQuietly(.advanceCursors(.init([])), partition: partition) }
        }
    }

    private func cursorsAnswered() {
        cursorEntries -= 1
        scheduleCursorCommit()
    }

    /// Whether no entry is waiting for a lazy sync, which would delay a leadership transfer. If one is, forces the
    /// sync.
    func hasNothingWaiting() -> Bool {
        guard waitingEntry > raft.commitIndex, waitingEntry == raft.lastIndex else { return true }
        node.onCore { $0.proposeQuietly(.advanceCursors(.init([])), partition: self.id) }
        return false
    }

    func forwardCursors(to leader: NodeID) {
        let advances = cursors.map { $0.key.advanced(to: $0.value) }
        cursors.removeAll()
        node.onCore { $0.send(acks: AckBatch(partition: self.id, cursors: advances), to: leader) }
    }
}
