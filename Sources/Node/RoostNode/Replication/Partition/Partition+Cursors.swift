import RoostChat
internal import RoostCore
internal import RoostModel

/// Commits the leader's `PendingCursors`, at most once a second.
extension Partition {
    /// Acknowledgements from a node.
    func acknowledge(_ advances: [CursorAdvance]) {
        guard isLeader else {
            if let leader = raft.leader?.node, leader != context.id { forward(advances, to: leader) }
            return
        }
        cursors.note(advances, state) { load($0, for: $1) == .cached }
        for advance in advances where advance.device == .reader {
            // A conversation that is still missing is heavy, or its reader has loaded too much lately.
            withCached(StateRequest(conversations: [advance.conversation]), for: advance.user, failed: { _ in }) {
                guard let command = $0.state.endOfUnreadMark(by: advance) else { return }
                $0.node.onCore { [id = $0.id] in $0.leaders.proposeQuietly(command, partition: id) }
            }
        }
        hurry(for: advances)
        scheduleCursorCommit()
    }

    func forward(_ advances: [CursorAdvance], to leader: NodeID) {
        node.onCore { $0.links.send(acks: AckBatch(partition: self.id, cursors: advances), to: leader) }
    }

    func scheduleCursorCommit() {
        if cursors.schedulesCommit() { node.onCore { $0.replicas.commitCursorsSoon(of: self.id) } }
    }

    func commitDueCursors() {
        cursors.commitIsDue()
        commitCursors(mayLoad: true)
    }

    /// - Parameter mayLoad: whether to load heavy conversations, and then commit again.
    private func commitCursors(mayLoad: Bool) {
        guard isLeader else { return }
        var heavy: Set<ConversationID> = []
        let entries = cursors.beginCommit(state) { conversation, user in
            let loaded = load(conversation, for: user)
            if loaded == .heavy { heavy.insert(conversation) }
            return loaded == .cached
        }
        for advances in entries {
            node.onCore {
                _ = $0.leaders.call(.propose(Command(AdvanceCursorsCommand(advances))), partition: self.id) {
                    [handle = self.handle] _ in
                    handle.onCore {
                        $0.cursors.entryAnswered()
                        $0.scheduleCursorCommit()
                    }
                }
            }
        }
        hurry(for: entries.joined())
        scheduleCursorCommit()
        guard mayLoad, !heavy.isEmpty else { return }
        withCached(StateRequest(conversations: heavy.sorted()), for: nil, failed: { _ in }) {
            $0.commitCursors(mayLoad: false)
        }
    }

    /// People wait for read receipts, so neither these nor the entries before them may wait for a lazy sync.
    private func hurry(for advances: some Sequence<CursorAdvance>) {
        if advances.contains(where: { $0.device == .reader }), cursors.hurries() { forceSync() }
    }

    /// Whether no entry is waiting for a lazy sync, which would delay a leadership transfer. If one is, forces the
    /// sync.
    func hasNothingWaiting() -> Bool {
        guard waitingEntry > raft.commitIndex, waitingEntry == raft.lastIndex else { return true }
        forceSync()
        return false
    }

    /// An empty entry does not wait.
    private func forceSync() {
        node.onCore { $0.leaders.proposeQuietly(Command(AdvanceCursorsCommand([])), partition: self.id) }
    }
}
