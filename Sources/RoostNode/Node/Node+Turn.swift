internal import RoostCore
import RoostModel
import RoostStorage

/// Actors collect what they want to send, propose or write, and the end of the turn does it in batches.
extension Node {
    /// What has something to send, to propose or to write when the turn ends.
    struct Turn {
        var isScheduled = false
        var peers: [PeerQueue] = []
        var partitions: [Partition] = []
        var sessions: [Session] = []
        /// Partitions whose state rows are not with the writer yet.
        var unflushed: Set<PartitionID> = []
    }

    func needTurn() {
        guard !turn.isScheduled else { return }
        turn.isScheduled = true
        context.clock.soon { self.onCore { $0.endTurn() } }
    }

    func mark(_ partition: Partition) {
        guard partition.onCore({ !exchange(&$0.isMarked, with: true) }) else { return }
        turn.partitions.append(partition)
        needTurn()
    }

    func mark(_ session: Session) {
        turn.sessions.append(session)
        needTurn()
    }

    func mark(_ peer: PeerQueue) {
        turn.peers.append(peer)
        needTurn()
    }

    /// Calls `completion` once the write is synced. If its outcome is unknown, the process exits instead.
    func write(
        _ write: PartitionWrite, _ urgency: PendingWrite.Urgency, completion: @escaping @Sendable () -> Void
    ) {
        writes.add(PendingWrite(write, urgency) { _ in completion() })
        if !writes.isEmpty { needTurn() }
    }

    /// Sends everything collected in this turn. Frames to this node are handled at once and may cause more work, for up
    /// to 8 rounds. The rest waits for the next turn.
    private func endTurn() {
        var rounds = 0
        while rounds < 8 {
            rounds += 1
            if !openings.sessions.isEmpty { openGathered() }
            let touched = exchange(&turn.partitions, with: [])
            for partition in touched {
                let hasRowsDue = partition.onCore {
                    $0.isMarked = false
                    $0.flushProposals()
                    return inPlace(&$0.rows) { $0.isDue }
                }
                if hasRowsDue { turn.unflushed.insert(partition.id) }
            }
            guard let own = peers[me], let place = turn.peers.firstIndex(where: { $0 === own }) else { break }
            turn.peers.remove(at: place)
            let frames = own.onCore { $0.takeForSelf() }
            receive(frames, from: me)
        }
        turn.isScheduled = false
        submitWrites()
        let out = exchange(&turn.peers, with: [])
        for peer in out where peer.id != me { flush(peer) }
        for peer in out where peer.id == me { turn.peers.append(peer) }
        let sessions = exchange(&turn.sessions, with: [])
        for session in sessions { session.onCore { $0.flush() } }
        if !turn.peers.isEmpty || !turn.partitions.isEmpty || !turn.sessions.isEmpty || !writes.isEmpty { needTurn() }
        scheduleStateFlush()
        trimCachesIfGrown()
    }

    private func flushStates() {
        guard !turn.unflushed.isEmpty else { return }
        for id in turn.unflushed.sorted() { partitions[id]?.onCore { $0.flushState(urgent: false) } }
        turn.unflushed.removeAll(keepingCapacity: true)
    }

    /// State rows share a transaction with log entries if there are any, and otherwise wait a little.
    private func submitWrites() {
        guard !writes.isEmpty else { return }
        flushStates()
        context.storage.submit(
            writes.take().map { made in
                var write = made
                write.completion = { [weak self] result in self?.onCore { $0.written(made, result) } }
                return write
            })
    }

    private func scheduleStateFlush() {
        guard !turn.unflushed.isEmpty, !stateAlarm.isSet else { return }
        stateAlarm.set(context.clock.now() + 20_000_000, context.clock) { [weak self] in
            self?.onCore {
                $0.stateAlarm.hasRung()
                $0.flushStates()
                $0.submitWrites()
            }
        }
    }
}
