import Logging
import NIOCore
internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Passes events to the Raft group and performs its actions.
extension Partition {
    func receive(_ event: RaftGroup.Event) {
        guard !isRetired else { return }
        let now: UInt64 = context.clock.now()
        switch event {
        // An answer that has waited meanwhile still counts towards the quorum.
        case .received, .tick: break
        case .transferLeadership:
            // The successor needs all entries, and no proposal is taken until it has them.
            node.onCore { $0.spares.release() }
            tickIfStalled(now)
        default: tickIfStalled(now)
        }
        raft.receive(event, now: now, into: &actions)
        perform()
    }

    /// A leader that has stood still checks its quorum before it does any work. If it sent a heartbeat or an append and
    /// only then stepped down, its followers would wait for another election timeout.
    private func tickIfStalled(_ now: UInt64) {
        if inPlace(&raft, { $0.hasMissedHeartbeat(at: now) }) { raft.receive(.tick, now: now, into: &actions) }
    }

    /// Performs what the machine asked for, in order (see `RaftGroup`'s obligations).
    func perform() {
        if let breach = raft.breach {
            actions.removeAll()
            return stop(forBreach: breach)
        }
        while !actions.isEmpty {
            var batch = exchange(&actions, with: [])
            for action in batch where !isRetired { perform(action) }
            batch.removeAll(keepingCapacity: true)
            if actions.isEmpty { actions = batch }
        }
        if !isRetired { reschedule() }
    }

    func withRaft<T: Sendable>(_ body: (inout RaftGroup, UInt64, inout [RaftGroup.Action]) -> T) -> T {
        let now: UInt64 = context.clock.now()
        tickIfStalled(now)
        let result = body(&raft, now, &actions)
        perform()
        return result
    }

    private func perform(_ action: RaftGroup.Action) {
        switch action {
        case .persist(let ticket, let hardState, let truncateFrom, let entries):
            let write = PartitionWrite(
                partition: id, hardState: hardState, truncateFrom: truncateFrom, entries: entries)
            // Acknowledgements alone do not justify a sync. They wait, unconfirmed, for the next one.
            let mayWait =
                hardState == nil && truncateFrom == nil && !entries.isEmpty
                && entries.allSatisfy { $0.kind == .command && StampedCommand.mayWait($0.payload) }
            if mayWait { waitingEntry = entries.last?.index ?? 0 }
            node.onCore {
                $0.writer.write(write, mayWait ? .whenever : .now) { [handle = self.handle] in
                    handle.onCore { $0.receive(.persisted(ticket: ticket)) }
                }
            }
        case .reset(_, let hardState, let base):
            // The sweep before the snapshot deletes the rest of the log, in small steps.
            let write = PartitionWrite(partition: id, hardState: hardState, truncateFrom: base.index + 1, base: base)
            node.onCore { $0.keeper.restart(self, after: write) }
        case .send(let message, let peer):
            let envelope = RaftEnvelope(partition: id, fromStore: me.store, toStore: peer.store, message: message)
            node.onCore { $0.links.send(raft: envelope, to: peer) }
        case .sendSoon(let message, let peer):
            let envelope = RaftEnvelope(partition: id, fromStore: me.store, toStore: peer.store, message: message)
            node.onCore { $0.spares.hold(envelope, for: peer) }
        case .committed(let entries):
            if isLeader {
                let follower = inPlace(&raft) { $0.quickFollower }
                node.onCore { $0.spares.committed(in: self.id, quicklyBy: follower) }
            }
            apply(entries)
        case .load(let request, let from, let through, let maxBytes, .replicate):
            load(request: request, from: from, through: through, maxBytes: maxBytes, paced: true)
        case .load(let request, let from, let through, let maxBytes, .apply):
            // Replay a long log no faster than its rows are written, so that other partitions' writes get through.
            whenWritten {
                $0.load(request: request, from: from, through: through, maxBytes: maxBytes, paced: false)
            }
        case .readReady(let read, let index):
            reads.noteProof(read, asOf: index)
            serveReads()
            hurryEntry()
        case .readFailed(let read):
            if let read = reads.take(read) { fail(read) }
        case .roleChanged(let role, let term, let leader):
            roleChanged(role, term: term, leader: leader)
        case .membershipChanged:
            node.onCore { $0.replicas.mark(self) }
        case .peerRegressed(let peer, let confirmed, let has):
            context.logger.error(
                "partition \(id): \(peer.node) has only \(has) of \(confirmed) entries it had confirmed; it is left out"
            )
            let message = RepairMessage.regressed(
                partition: id, term: raft.term, store: peer.store, confirmed: confirmed)
            node.onCore { $0.links.send(control: .repair(message), to: peer.node) }
        }
    }

    /// Forces a lazy sync if a read waits for an entry that the other replicas have already committed.
    private func hurryEntry() {
        guard let index = inPlace(&reads, { $0.awaitedIndex }), index > state.appliedIndex,
            waitingEntry > state.appliedIndex
        else { return }
        waitingEntry = 0
        hurryWriter()
    }

    /// Makes the writer sync its lazy writes now.
    func hurryWriter() {
        node.onCore { $0.writer.write(PartitionWrite(partition: self.id), .now) {} }
    }

    /// - Parameter paced: for a replica that is behind, which must not slow the others.
    private func load(request: UInt64, from: UInt64, through: UInt64, maxBytes: Int, paced: Bool) {
        let partition = id
        readStorage({ (store: any NodeStore) throws(StoreError) -> [RaftEntry] in
            try store.entries(partition: partition, from: from, through: through, maxBytes: maxBytes)
        }) { partition, result in
            switch result {
            case .success(let entries): partition.loaded(request, entries, paced: paced)
            case .failure(let error):
                // Raft will ask again. Until a damaged row is repaired, it gets only the entries before it.
                partition.receive(.entriesLoaded(id: request, entries: []))
                partition.node.onCore {
                    $0.storageFailed(error, doing: "reading the log of partition \(partition.id)")
                }
            }
        }
    }

    private func loaded(_ request: UInt64, _ entries: [RaftEntry], paced: Bool) {
        let bytes = paced ? entries.reduce(0) { $0 + $1.payload.readableBytes + 64 } : 0
        if paced { context.counters.catchUpBytes.increment(by: UInt64(bytes)) }
        let delay = paced ? node.onCore { $0.replicas.paceCatchUp(bytes: bytes) } : 0
        guard delay > 0 else { return receive(.entriesLoaded(id: request, entries: entries)) }
        schedule(after: delay) { $0.receive(.entriesLoaded(id: request, entries: entries)) }
    }

    func reschedule() {
        guard let deadline = inPlace(&raft, { $0.nextDeadline }) else { return alarm.cancel() }
        guard !alarm.rings(by: deadline) else { return }
        alarm.set(deadline, context.clock) { [handle = self.handle] in
            handle.onCore {
                $0.alarm.hasRung()
                $0.receive(.tick)
            }
        }
    }

    private func roleChanged(_ role: RaftGroup.Role, term: UInt64, leader: RaftPeer?) {
        if role == .candidate { context.counters.elections.increment() }
        if role == .candidate, raft.isFailover { context.counters.failovers.increment() }
        endStreams()
        if isLeader {
            readSteps = 0
            renewDuties()
        } else {
            failWaiting()
        }
        let partition = id
        node.onCore { $0.leaderChanged(partition, term: term, leader: leader?.node) }
        guard let leader, leader.node != context.id else { return }
        for advances in cursors.takeAll() { forward(advances, to: leader.node) }
    }
}
