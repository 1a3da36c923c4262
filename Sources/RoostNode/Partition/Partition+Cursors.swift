import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel

/// The leader gathers acknowledgements and read marks, and commits them together.
extension Partition {
    private static let maxCursors = 100_000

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

    func note(_ advances: [CursorAdvance]) {
        for advance in advances {
            let key = CursorKey(user: advance.user, device: advance.device, conversation: advance.conversation)
            guard cursors[key] ?? 0 < advance.seq else { continue }
            // At a limit, drop it. The device gets those messages again in its next session.
            guard cursors.count < Self.maxCursors || cursors[key] != nil else { continue }
            if load(advance.conversation, for: advance.user) {
                guard state.cursor(advance.user, advance.device, advance.conversation) ?? 0 < advance.seq
                else { continue }
            } else if cursors[key] == nil {
                guard mayDefer(for: advance.user) else { continue }
                deferredCursors[advance.user, default: 0] += 1
            }
            cursors[key] = advance.seq
        }
        scheduleCursorCommit()
    }

    /// Nothing is known yet about a deferred cursor, not even that its conversation exists. So each user has a share,
    /// and half of the room is kept for cursors that need not wait.
    private func mayDefer(for user: UserID) -> Bool {
        let share = max(256, 65_536 / context.configuration.partitions)
        return deferredCursors[user] ?? 0 < min(share, Self.maxCursors / 2 - cursors.count)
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
        var advances: [CursorAdvance] = []
        deferredCursors = [:]
        cursors = cursors.filter { key, seq in
            guard load(key.conversation, for: key.user) else {
                deferredCursors[key.user, default: 0] += 1
                return true
            }
            guard state.cursor(key.user, key.device, key.conversation) ?? 0 < seq,
                state.lastSeq(of: key.conversation) ?? 0 >= seq,
                !state.readableRanges(key.user, key.conversation).isEmpty
            else { return false }
            advances.append(key.advanced(to: seq))
            return true
        }
        guard !advances.isEmpty else { return scheduleCursorCommit() }
        let partition = id
        for part in advances.chunks(of: 2_000) {
            cursorEntries += 1
            node.onCore {
                _ = $0.call(.propose(Command(AdvanceCursorsCommand(part))), partition: partition) { [weak self] _ in
                    self?.onCore { $0.cursorsAnswered() }
                }
            }
        }
        // People wait for read receipts, so force a sync with an empty entry.
        if advances.contains(where: { $0.device == .reader }) {
            node.onCore { $0.proposeQuietly(Command(AdvanceCursorsCommand([])), partition: partition) }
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
        node.onCore { $0.proposeQuietly(Command(AdvanceCursorsCommand([])), partition: self.id) }
        return false
    }

    func forwardCursors(to leader: NodeID) {
        let advances = cursors.map { $0.key.advanced(to: $0.value) }
        cursors.removeAll()
        deferredCursors = [:]
        for part in advances.chunks(of: 2_000) {
            node.onCore { $0.send(acks: AckBatch(partition: self.id, cursors: part), to: leader) }
        }
    }
}
