import GRDB
package import RoostChat
package import RoostCore
import Synchronization

/// One partition's writes in a batch, merged, apart from log entries. Only the last version of a row is written.
private struct Gathered {
    var hardState: RaftHardState?
    var changes: [StateChange] = []
    var appliedIndex: UInt64?
    var lastStamp: Int64?

    mutating func add(_ write: PartitionWrite) {
        if let state = write.hardState { hardState = state }
        if write.voidsState {
            changes = []
            appliedIndex = nil
            lastStamp = nil
        }
        if changes.isEmpty { changes = write.changes } else { changes.append(contentsOf: write.changes) }
        if let index = write.appliedIndex { appliedIndex = index }
        if let stamp = write.lastStamp { lastStamp = stamp }
    }
}

extension PartitionWrite {
    fileprivate var voidsState: Bool { if case .begin = install { true } else { clearsState || salvage != nil } }

    /// Whether conversations come or go without rows in `changes`.
    fileprivate var replacesTables: Bool {
        if case .finish = install { true } else { voidsState }
    }

    /// The write without what it does to the tables. The log is not compacted either, because they stay behind.
    fileprivate var withoutTables: PartitionWrite {
        var write = self
        (write.changes, write.appliedIndex, write.lastStamp) = ([], nil, nil)
        (write.renewsNames, write.salvage) = (false, nil)
        if truncateFrom == nil, !clearsState { write.base = nil }
        return write
    }

    /// Whether it writes anything but the log.
    fileprivate var hasState: Bool {
        hardState != nil || voidsState || !changes.isEmpty || appliedIndex != nil || lastStamp != nil
    }
}

extension SQLiteStore {
    /// After any error but `.full` the state of the disk is unknown, and every later commit throws the same error.
    package func commit(_ writes: [PartitionWrite]) throws(StoreError) {
        if !writes.isEmpty { try commit(writes, facts: nil) }
    }

    /// Also saves `facts` in the same transaction.
    ///
    /// If the only copy of a partition has a damaged row in the way, its entries are written and its tables are not. It
    /// is distrusted then, so its replica stops and applies the entries again after a salvage.
    package func commit(_ writes: [PartitionWrite], facts: NodeFacts?) throws(StoreError) {
        var failed: Set<PartitionID> = []
        while true {
            let spared = frozen.withLock { $0 }
            func possible(_ write: PartitionWrite) -> PartitionWrite {
                let isSpared = failed.contains(write.partition) || spared.contains(write.partition) && !write.voidsState
                return isSpared ? write.withoutTables : write
            }
            do throws(StoreError) {
                return try commitOnce(spared.isEmpty ? writes : writes.map(possible), facts: facts)
            } catch {
                guard case .damagedState(let partition?, _) = error, poison.withLock({ $0 == nil }) else { throw error }
                guard failed.insert(partition).inserted else {
                    poison.withLock { $0 = $0 ?? error }
                    throw error
                }
                frozen.withLock { _ = $0.insert(partition) }
            }
        }
    }

    private func commitOnce(_ writes: [PartitionWrite], facts: NodeFacts?) throws(StoreError) {
        if let facts { mark?.begin(facts.store) }
        let voided = writes.filter(\.voidsState).map(\.partition)
        // A reader may have cached a key with a stale fingerprint in the meantime.
        defer { if !voided.isEmpty { keys.removeAll() } }
        var (rewritten, vacuumed) = (0, 0)
        var (changed, events): ([Int64], [(key: Int64, seq: UInt64)]) = ([], [])
        var unsound: [PartitionID] = []
        try writeTransaction { db, log in
            if let facts { try Self.write(facts, db) }
            // Clear the key cache too, or deleted rows would count as already written.
            for write in writes where write.clearsState { try Self.deleteState(of: write.partition, db) }
            if !voided.isEmpty { keys.removeAll() }
            let droppedBefore = log.dropped
            try writeLog(writes, to: log, db)
            for case let salvage as Salvage in writes.compactMap(\.salvage) {
                let outcome = try salvage.write(to: log, in: self, db)
                try lossList.add(outcome.losses)
                unsound += outcome.unsound
            }
            for write in writes where write.renewsNames { try SearchKey.renewNames(of: write.partition, db) }
            let appended = log.lastSlot
            let rows = try writeState(writes, log, db)
            var swept: [PartitionID] = []
            for write in writes where write.base != nil && !swept.contains(write.partition) {
                swept.append(write.partition)
            }
            for partition in swept { try sweep(partition, sharedBy: swept.count, in: log, db) }
            rewritten = Int(log.lastSlot - appended) + log.dropped - droppedBefore
            if rows?.hasRemoved == true || !swept.isEmpty {
                vacuumed = try db.giveBack(pages: StateRowWriter.pagesACommit)
            }
            if !swept.isEmpty { expireSnapshots() }
            if let rows { (changed, events) = (rows.changed, rows.events) }
            return rows?.fresh ?? []
        }
        count(rewritten: rewritten, givenBack: vacuumed)
        searchIndex.backlog.withLock { backlog in
            backlog.add(changed)
            backlog.add(events: events)
            if writes.contains(where: \.replacesTables) { backlog.addAll() }
        }
        for partition in voided {
            distrusted.trust(partition)
            frozen.withLock { _ = $0.remove(partition) }
        }
        for partition in unsound { distrusted.distrust(partition, because: "partition \(partition): a row is damaged") }
        for write in writes {
            guard let salvage = write.salvage as? Salvage else { continue }
            pageCheck?.clear(mismatches: salvage.suspectPages)
            snapshots.withLock { $0.remove(write.partition) }
        }
    }

    /// Nil if the writes have nothing but log entries.
    private func writeState(_ writes: [PartitionWrite], _ log: LogWriter, _ db: Database) throws -> StateRowWriter? {
        var order: [PartitionID] = []
        var gathered: [PartitionID: Gathered] = [:]
        for write in writes where write.hasState {
            if gathered[write.partition] == nil { order.append(write.partition) }
            gathered[write.partition, default: Gathered()].add(write)
        }
        guard !order.isEmpty else { return nil }
        var rows = try StateRowWriter(db, keys: keys, log: log)
        for partition in order {
            guard let part = gathered[partition] else { continue }
            if let state = part.hardState { try Self.writeHardState(state, partition, db) }
            try log.index(partition)
            try rows.write(part.changes, partition: partition)
            if let last = part.appliedIndex {
                // A damaged row is about to be replaced.
                let first = ((try? StateReader(db, partition).applied().index) ?? 0) + 1
                if first <= last { try LogSweep(db, partition).note(applied: first...last, with: part.changes) }
            }
            if part.appliedIndex != nil || part.lastStamp != nil {
                try writeApplied(part.appliedIndex, part.lastStamp, partition, db)
            }
        }
        return rows
    }

    package func saveFacts(_ facts: NodeFacts) throws(StoreError) { try commit([], facts: facts) }

    private static func write(_ facts: NodeFacts, _ db: Database) throws {
        try db.insert(
            .facts, 1, facts.store.value, facts.epoch, facts.promised?.encoded, facts.founded?.encoded,
            facts.ring?.encoded, GivenBack.encode(facts.givenBack), facts.joinsOnly ? 1 : 0)
        try db.writeSetAside(facts.setAside)
    }

    /// Deletes what is derived from a partition's log. The log stays.
    package func clearState(_ partition: PartitionID) throws(StoreError) {
        try commit([PartitionWrite(partition: partition, clearsState: true)])
    }

    /// Keeps undamaged conversation keys. Otherwise a cached key could be reused for another conversation.
    static func deleteState(of partition: PartitionID, _ db: Database) throws {
        let own = [Int64(partition.value)] as StatementArguments
        var damaged: [Int64] = []
        let keys = CheckedTable.conversationKeys
        let rows = try db.rows(keys.select("partition = ?"), partition)
        while let row = try rows.next() {
            if !row.isWhole(keys), let key = try? row.integer(0) { damaged.append(key) }
        }
        for table in CheckedTable.ofConversations {
            try db.execute(
                sql:
                    "DELETE FROM \(table) WHERE conversation IN (SELECT key FROM conversation_keys WHERE partition = ?)",
                arguments: own)
            for key in damaged {
                try db.execute(sql: "DELETE FROM \(table) WHERE conversation = ?", arguments: [key])
            }
        }
        for key in damaged { try db.execute(sql: "DELETE FROM conversation_keys WHERE key = ?", arguments: [key]) }
        for table in CheckedTable.ofPartitions {
            try db.execute(sql: "DELETE FROM \(table) WHERE partition = ?", arguments: own)
        }
    }

    /// `body` returns the conversation keys it made or found, which are remembered once they are committed.
    func writeTransaction(
        _ body: (Database, LogWriter) throws -> [(ConversationKey, ConversationKeys.Known)]
    ) throws(StoreError) {
        if let error = poison.withLock({ $0 }) { throw error }
        do {
            var fresh: [(ConversationKey, ConversationKeys.Known)] = []
            let slot = try mappingErrors(directory: directory, writer) {
                try writer.inDatabase { db in
                    try logWriter.withLock { kept in
                        let log = try kept.take() ?? LogWriter(db, marked: lastSlot.withLock { $0 })
                        defer { writeAheadLog?.frames.end() }
                        try log.transaction.run(in: db) {
                            fresh = try body(db, log)
                            try log.finish(db)
                            writeAheadLog?.frames.begin(db.sqliteConnection)
                        }
                        kept = log
                        return log.lastSlot
                    }
                }
            }
            lastSlot.withLock { $0 = slot }
            mark?.confirm(slot)
            for (conversation, known) in fresh { keys.insert(known, for: conversation) }
        } catch {
            if case .full = error { throw error }
            if case .damagedState(let partition?, let text) = error {
                distrusted.distrust(partition, because: text)
                if isOnlyCopy.load(ordering: .relaxed) { throw error }
            }
            poison.withLock { $0 = $0 ?? error }
            throw error
        }
    }

    private func writeLog(_ writes: [PartitionWrite], to log: LogWriter, _ db: Database) throws {
        let now = wall()
        for write in writes {
            let partition = write.partition
            // It comes first, because it may replace a damaged one.
            if let base = write.base {
                try db.insert(.bases, partition, base.encoded)
                try db.writeTerms(of: base, partition)
            }
            if let first = write.truncateFrom {
                try log.truncate(partition, from: first, db)
                if first <= 1, write.base == nil {
                    try db.run(CheckedTable.bases.delete, partition)
                    try db.deleteTerms(of: partition)
                }
            }
            for entry in write.repairs {
                try LogRepair.write(try withoutRemoved(entry, partition, db), partition, to: log, at: now, db)
            }
            try log.append(write.entries, to: partition, at: now)
            if let step = write.install { try SnapshotInstaller.write(step, partition, to: log, at: now, db) }
        }
    }

    static func writeHardState(_ state: RaftHardState, _ partition: PartitionID, _ db: Database) throws {
        try db.insert(.hardState, partition, state.term, state.vote?.node.name, state.vote?.store.value)
    }

    /// A nil argument keeps the stored value.
    private func writeApplied(_ index: UInt64?, _ stamp: Int64?, _ partition: PartitionID, _ db: Database) throws {
        if let index, let stamp { return try db.insert(.applied, partition, index, stamp) }
        let former = try StateReader(db, partition).applied()
        try db.insert(.applied, partition, index ?? former.index, stamp ?? former.stamp)
    }
}
