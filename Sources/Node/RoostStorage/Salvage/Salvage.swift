import GRDB
package import RoostChat
package import RoostCore

/// The repair of a damaged partition that has no other copy. Rows with one flipped bit are corrected, and rows with
/// more damage are given up. A reader thread plans the repair while the replica is stopped, and the writer thread
/// carries it out in one transaction.
///
/// Failing only the commands that need a damaged row would not work, because applying an entry cannot fail, and no
/// snapshot can be made of that row. A replica with other voters is never salvaged, even while they are down, because
/// their copies are intact.
///
/// Rows with the same CRC-32C differ in at least four bits, so the checksum says which bit was flipped, and never
/// mistakes two for one. Random damage to 100 bytes looks like one flipped bit once in five million times. All tables
/// are read whole, because a damaged key moves its row. Rows are given up only once nothing is left to correct, and
/// only if the log cannot rebuild the tables. Afterwards the log's base moves past its end, in a new term, so that
/// every other replica must start from a snapshot.
struct Salvage: SalvagePlan {
    /// The most table rows, and also the most log entries, that one salvage deals with. Damage that remains after
    /// `Salvager.maxAttempts` salvages waits for another replica.
    private static let limit: Int = 10_000

    private let partition: PartitionID
    private let partitions: Int
    private let correctable: [DamagedRow]
    private let lostRows: [DamagedRow]
    private let log: LogInspection
    /// The keys of the conversations whose seqs in the table `messages` have a gap.
    private let gapped: [Int64]
    /// Whether this salvage gives up the rows that are beyond repair. It does not while any table row can still be
    /// corrected, because a damaged key can hide intact rows.
    private let givesUp: Bool
    /// The other partitions in which damage was found. Their replicas must load their tables again.
    private let others: [PartitionID]
    /// How many database pages had failed their checksum by the end of the search for damage.
    var suspectPages: Int = 0

    private var lostCount: Int { lostRows.count + log.lost.count + (lostRows.isEmpty ? gapped.count : 0) }
    var correctedRows: Int { correctable.count + log.repairs }
    var abandonedRows: Int { givesUp ? lostCount : 0 }

    init(_ partition: PartitionID, of partitions: Int, mayGiveUp: Bool, _ db: Database) throws {
        self.partition = partition
        self.partitions = partitions
        let rows = try DamagedRow.all(in: CheckedTable.all, limit: Self.limit, db)
        var lostRows = [DamagedRow]()
        var others = Set<PartitionID>()
        for row in rows where !CheckedTable.ofNode.contains(row.table) {
            let owner = try row.partition(among: partitions, db) ?? partition
            if owner != partition { others.insert(owner) } else if row.corrected == nil { lostRows.append(row) }
        }
        correctable = rows.filter { $0.corrected != nil }
        self.lostRows = lostRows
        self.others = others.sorted()
        let base = try db.base(of: partition).index
        let applied = try? StateReader(db, partition).applied().index
        log = try LogInspection(partition, base: base, applied: applied ?? 0, limit: Self.limit, db)
        gapped = try Int64.fetchAll(
            db,
            sql: """
                SELECT conversation FROM messages WHERE \(CheckedTable.messages.isOfPartition)
                GROUP BY conversation HAVING max(seq) - min(seq) + 1 != count(*)
                """, arguments: [Int64(partition.value)])
        let isBeingFilled = try db.firstInteger("SELECT 1 FROM installations WHERE partition = ?", partition) != nil
        let hasTables = !isBeingFilled && (applied ?? 0 >= base || lostRows.contains { $0.table == .applied })
        givesUp =
            mayGiveUp && hasTables && correctable.isEmpty && !(lostRows.isEmpty && log.lost.isEmpty && gapped.isEmpty)
    }

    /// Carries out the repair. Returns the losses in words for the operator, and the partitions that need another
    /// salvage or must reload their tables.
    func write(to writer: LogWriter, in store: SQLiteStore, _ db: Database) throws -> (
        losses: [String], unsound: [PartitionID]
    ) {
        let time = store.wall()
        try DamagedRow.remove(correctable, db)
        try log.writeCorrections(db)
        try writer.index(partition)
        try log.relist(in: writer, of: partition, at: time, db)
        var tables = LostRows(db, partition, of: partitions, at: time)
        var events = try LostEvents(db, partition, writer, keys: store.keys, at: time)
        if givesUp, log.lost.isEmpty, try db.base(of: partition).index == 0 {
            // The log is intact and was never compacted, so applying it again rebuilds all tables.
            try SQLiteStore.deleteState(of: partition, db)
            try DamagedRow.remove(lostRows, db)
        } else if givesUp {
            let removed = try DamagedRow.remove(lostRows, db)
            for index in log.lost { try writer.drop(index...index, of: partition, db) }
            try tables.replace(removed)
            let applied = try StateReader(db, partition).applied().index
            if log.lost.contains(where: { $0 > applied }) {
                tables.note("one of its last changes, which had not been applied yet")
            }
            try moveLog(in: writer, at: time, db)
            try events.replace(removed, gapped: gapped, hasLostEntries: !log.lost.isEmpty)
        }
        // Ordinary writes skip a damaged row: they neither add message ids to it nor erase its text. The next two loops
        // make up for that.
        for row in correctable + (givesUp ? lostRows : []) where row.table == .messageIDs {
            if let key = (row.corrected ?? row.stored).integer(0) { try events.indexIDs(of: key) }
        }
        for (owner, entry) in log.corrected.compactMap(\.row.logged) + log.unlisted.map({ (partition, $0.entry) }) {
            guard owner == partition, try LogRow.intact(entry.index, of: partition, db) == entry else { continue }
            try LogSweep(db, partition).note(entry.index...entry.index)
            let kept = try store.stripped(entry, ifRemovedFrom: partition, db)
            if kept != entry { try writer.rewrite(kept, of: partition, db) }
        }
        try voidListChanges(of: [partition] + others + tables.changed, db)
        let losses = (tables.losses + events.losses).map { "partition \(partition): \($0)" }
        return (losses, others + tables.changed + (givesUp || lostCount == 0 ? [] : [partition]))
    }

    /// Clears the record of changes to users' lists of conversations, so that clients get their whole list again.
    /// Damage and its repair change those lists without any log entry.
    private func voidListChanges(of repaired: [PartitionID], _ db: Database) throws {
        // A row that is beyond repair may have belonged to any partition.
        if givesUp, lostRows.contains(where: { $0.table == .listChanges }) { try db.run("DELETE FROM list_changes") }
        for partition in repaired { try db.run("DELETE FROM list_changes WHERE partition = ?", partition) }
    }

    /// Moves the log's *base*, up to which the log counts as compacted, beyond every index that another replica can
    /// have seen. After rows were given up, the tables no longer follow from the log, and the move makes every other
    /// replica start from a snapshot. Entries that are not applied yet get new indexes above the new base.
    private func moveLog(in writer: LogWriter, at time: Int64, _ db: Database) throws {
        let applied = try StateReader(db, partition).applied()
        var base = try db.base(of: partition)
        let rows = try db.rows(
            "SELECT \(LogRow.columns) FROM log l WHERE kind = 2 AND position BETWEEN ? AND ? ORDER BY position",
            LogPosition(partition, base.index + 1), LogPosition(partition, applied.index))
        while let row = try rows.next() {
            base.configuration =
                (try? LogRow.read(row, position: LogPosition(rowID: row.integer(0)))) ?? base.configuration
        }
        let last = max(applied.index, try LogRow.lastIndexed(partition, db))
        base.index = last + UInt64(log.lost.count) + 1
        base.term = try SQLiteStore.hardState(of: partition, db).term + 1
        var next = base.index
        for index in applied.index + 1..<last + 1 {
            guard let entry = try LogRow.intact(index, of: partition, db) else { continue }
            next += 1
            let moved = RaftEntry(index: next, term: base.term, kind: entry.kind, payload: entry.payload)
            try writer.insert([moved], into: partition, at: time)
        }
        try writer.drop(applied.index + 1...base.index, of: partition, db)
        try SQLiteStore.writeHardState(RaftHardState(term: base.term), partition, db)
        try db.insert(.bases, partition, base.encoded)
        try db.insert(.applied, partition, base.index, applied.stamp)
    }
}

extension SQLiteStore {
    package func planSalvage(of partition: PartitionID, among partitions: Int, mayGiveUp: Bool) throws(StoreError)
        -> any SalvagePlan
    {
        var plan = try readSnapshot { try Salvage(partition, of: partitions, mayGiveUp: mayGiveUp, $0) }
        plan.suspectPages = pageCheck?.mismatches ?? 0
        return plan
    }

    package var losses: [String] { lossList.lines }

    /// Corrects flipped bits in the rows that are needed to open the database: the node's own tables, and the newest
    /// rows of the log.
    static func correctOwnRows(_ db: Database) throws {
        let rows = try DamagedRow.all(in: CheckedTable.ofNode, limit: .max, db).filter { $0.corrected != nil }
        let tail = try LogInspection(ofTail: db)
        guard !rows.isEmpty || tail.repairs > 0 else { return }
        try Transaction(db, writing: true).run(in: db) {
            try DamagedRow.remove(rows, db)
            try tail.writeCorrections(db)
        }
    }
}
