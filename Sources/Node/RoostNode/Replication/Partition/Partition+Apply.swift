internal import RoostChat
internal import RoostCore
import RoostModel
internal import RoostProtocol
import RoostStorageAPI

extension Partition {
    /// Applies committed entries in the log's order, answers proposals, streams messages.
    /// - Parameter isFirstPrepared: the first entry has waited for its rows, and must not wait again.
    func apply(_ entries: [RaftEntry], isFirstPrepared: Bool = false) {
        guard !isAbandoned else { return }
        guard loads.entries.isEmpty else { return loads.entries += entries }
        output.clear()
        let (known, rowsRead) = (filter, tables.rowsRead)
        var waiting: (place: Int, rows: StateRequest)?
        for (place, entry) in entries.enumerated() {
            guard entry.index <= state.appliedIndex + 1 else {
                return stop(forBreach: "entry \(entry.index) was about to be applied after \(state.appliedIndex)")
            }
            guard entry.kind == .command else {
                state.pass(index: entry.index, term: entry.term)
                continue
            }
            var payload = entry.payload
            let stamped: StampedCommand
            do {
                stamped = try StampedCommand(decoding: &payload)
                // A real old build fails to decode a newer command. A simulated one needs this check.
                guard stamped.command.since <= context.configuration.speaks else {
                    throw PeerCodecError.invalid("command")
                }
            } catch {
                // A committed entry that this version can't read: going on would make this replica differ.
                node.onCore {
                    $0.life.fail("partition \(self.id), entry \(entry.index): the command can't be decoded (\(error))")
                }
                return
            }
            let missing = inPlace(&state) { $0.prepare(for: stamped.command, since: rowsRead) }
            if missing.count > 0, place > 0 || !isFirstPrepared {
                waiting = (place, missing)
                if isPlanted(.overtakesLoad) { continue }
                break
            }
            hlc.advance(to: stamped.stamp)
            state.apply(index: entry.index, term: entry.term, stamped, known: known, into: &output)
        }
        if abandonsDistrusted() { return }
        if let breach = seqs.breach(in: output.changes) { return stop(forBreach: breach) }
        if let waiting { apply(entries[waiting.place...], afterLoading: waiting.rows) }
        publishApplied(from: entries)
    }

    private func publishApplied(from entries: [RaftEntry]) {
        appliedTimes.note(state.appliedIndex, now: context.clock.now())
        let areRoutine = output.changes.allSatisfy(\.isRoutine)
        rows.add(output.changes, through: state.appliedIndex, areRoutine: areRoutine)
        if !areRoutine {
            node.onCore { [new = output.changes] in for feature in $0.features.all { feature.applied(new) } }
        }
        for change in output.changes { note(change) }
        if isLeader || proposals.hasAppended {
            let term = entries.last?.term ?? raft.term
            for (index, result) in output.results {
                // Entries of one batch may span terms; the exact term is looked up only where it matters.
                let entryTerm = entries.first?.term == term ? term : entries[Int(index - entries[0].index)].term
                answer(index: index, term: entryTerm, result: result)
            }
        }
        if isLeader {
            inPlace(&state) { state in inPlace(&output) { state.summaries.add($0.committed) } }
            streamApplied()
        }
        if !isPlanted(.footprintNotAnnounced) { tellFootprints(of: output.grownFootprints) }
        let leads = isLeader
        for user in output.revoked { node.onCore { $0.signOut(user, everywhere: leads) } }
        for revoked in output.tokensRevoked { node.onCore { $0.revoke(revoked, everywhere: leads) } }
        if output.signingKeysChanged {
            let keys = state.signingKeys
            node.onCore { $0.signing.learned(keys) }
        }
        if let ring = output.ring { node.onCore { $0.ring.learned(ring) } }
        node.onCore { [committed = output.committed] in
            $0.tracer.applied(committed, in: self.id, asLeader: leads)
            $0.replicas.mark(self)
        }
        tellDutiesApplied()
        serveReads()
    }

    private func note(_ change: StateChange) {
        func length(_ range: SeqRange) -> UInt64 { (range.through ?? range.after) - range.after }
        switch change {
        case .message(let row): filter.insert(row.id, seq: row.seq, in: row.conversation, at: row.index)
        case .stripped(_, let range):
            context.counters.floorsRaised.increment()
            context.counters.messagesRemoved.increment(by: length(range))
        case .idsForgotten(_, let range): context.counters.idsForgotten.increment(by: length(range))
        case .cursorsDropped(let devices): cursors.drop(devices)
        default: break
        }
    }

    /// If a lookup hit a damaged row, decisions based on it are void. Discards them, starts a rebuild and returns true.
    /// Also true for a retired replica, whose tables may be gone.
    func abandonsDistrusted() -> Bool {
        guard !isAbandoned, !isRetired else { return true }
        guard let failure = tables.failure ?? context.storage.store.distrust(of: id).map({ .damagedState(id, $0) })
        else { return false }
        isAbandoned = true
        output.clear()
        rows.discard()
        node.onCore { node in
            switch failure {
            case .internalError(let text), .full(let text):
                node.keeper.rebuildState(of: self.id, because: "partition \(self.id): \(text)")
            default: node.storageFailed(failure, doing: "reading the tables of partition \(self.id)")
            }
        }
        return true
    }

    /// This replica has broken a rule. Nothing that it has decided since its last check is written or sent.
    func stop(forBreach breach: String) {
        isAbandoned = true
        output.clear()
        rows.discard()
        node.onCore { $0.keeper.quarantine.stop(self, forBreach: breach) }
    }

    /// Loads the stored message ids of conversations that have become active. Until then, each id is looked up.
    private func fillFilter() {
        let requests = filter.takeRequests(writtenThrough: rows.writtenIndex)
        guard !requests.isEmpty else { return }
        let partition = id
        readStorage({ (store: any NodeStore) throws(StoreError) -> [BloomFilter] in
            try requests.map { request throws(StoreError) in
                try store.messageIDs(partition: partition, conversation: request.conversation)
            }
        }) { part, result in
            for (number, request) in requests.enumerated() {
                part.filter.answer(request, with: try? result.get()[number])
            }
            guard case .failure(let error) = result else { return }
            part.node.onCore { $0.storageFailed(error, doing: "reading message ids of partition \(partition)") }
        }
    }

    /// Whether the tables have everything that was applied to these conversations' messages.
    func areWritten(_ conversations: [ConversationID]) -> Bool {
        rows.lacksOnlyRoutine && !state.hasPendingMessages(in: conversations)
    }

    /// Hands the rows of what was applied to the writer; they ride along with the next log entries.
    func flushState(urgent: Bool) {
        let index = state.appliedIndex
        guard !isRetired, !isAbandoned, let (taken, urgency) = rows.take(through: index, urgent: urgent) else { return }
        var write = PartitionWrite(
            partition: id, changes: isPlanted(.marksNotStored) ? withoutMarks(taken) : taken,
            appliedIndex: isPlanted(.appliedAhead) ? index + 1 : index, lastStamp: state.lastStamp)
        if let journal = inPlace(&state, { $0.takeJournalRows() }) { write.changes.append(journal) }
        node.onCore { [write] in
            $0.writer.write(write, urgency) { [handle = self.handle] in
                handle.onCore { $0.stateWritten(through: index) }
            }
        }
    }

    private func stateWritten(through index: UInt64) {
        let ready = rows.written(through: index)
        state.stateDurable(through: index)
        fillFilter()
        for waiter in ready { waiter.body(self) }
    }

    /// Runs `body` once the tables are as new as the state is now.
    func whenWritten(
        failed: (@Sendable (isolated Partition) -> Void)? = nil,
        _ body: @escaping @Sendable (isolated Partition) -> Void
    ) {
        guard !isRetired else {
            failed?(self)
            return
        }
        let index = state.appliedIndex
        if rows.writtenIndex >= index {
            body(self)
            return
        }
        rows.add(RowBacklog.Waiter(index: index, body: body, failed: failed))
        flushState(urgent: true)
        if rows.needsHurry() { hurryWriter() }
        node.onCore { $0.replicas.mark(self) }
    }
}
