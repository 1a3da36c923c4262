import GRDB
internal import RoostChat
internal import RoostCore

/// Reads what Raft needs to know about a log at startup, working around damaged rows.
struct LogSurvey {
    private let db: Database
    private let partition: PartitionID
    /// Only what lies above it is looked at.
    private let base: UInt64
    /// That of the base if nothing follows it.
    private(set) var lastIndex: UInt64 = 0
    private(set) var termRuns: [(firstIndex: UInt64, term: UInt64)] = []
    private(set) var configurations: [RaftEntry] = []
    /// See `RestoredPartition`.
    private(set) var missing: Set<LogDamage> = []
    private(set) var holes: Set<LogDamage> = []

    /// How many possibly uncommitted rows are checked. Before a rebuild, that would otherwise be the whole log.
    private static let maxTail: UInt64 = 200_000
    /// How many neighbours of a damaged row are examined on each side.
    private static let reach: UInt64 = 128

    init(_ db: Database, _ partition: PartitionID, base: UInt64) {
        self.db = db
        self.base = base
        self.partition = partition
    }

    mutating func survey(appliedIndex: UInt64) throws {
        lastIndex = try readLastIndex()
        try checkTail(after: max(base, appliedIndex))
        try readConfigurations()
        try readTermRuns()
    }

    private func readLastIndex() throws -> UInt64 {
        var last = max(base, try LogRow.lastIndexed(partition, db))
        try LogRow.scan(last + 1...UInt64.max, of: partition, db) { position, _ in
            last = position.index
            return true
        }
        return last
    }

    /// Uncommitted entries may exist nowhere else, and Raft relies on them.
    private mutating func checkTail(after appliedIndex: UInt64) throws {
        let first = max(appliedIndex, lastIndex > Self.maxTail ? lastIndex - Self.maxTail : 0) + 1
        guard first <= lastIndex else { return }
        for (_, result) in try rows(first...lastIndex) {
            if case .failure(let damage) = result { missing.insert(damage) }
        }
    }

    private mutating func readConfigurations() throws {
        let rows = try db.rows(
            "SELECT \(LogRow.columns) FROM log l WHERE kind = 2 AND position BETWEEN ? AND ? ORDER BY position",
            LogPosition(partition, base + 1), LogPosition(partition, .max))
        while let row = try rows.next() {
            do throws(StoreError) {
                configurations.append(try LogRow.read(row, position: LogPosition(rowID: try row.integer(0))))
            } catch {
                guard case .damagedEntry(let damage) = error else { throw error }
                missing.insert(damage)
            }
        }
    }

    /// Terms never decrease along a log, so bisection finds the end of each run without reading the whole log. Stops
    /// before an entry whose term is unknown.
    private mutating func readTermRuns() throws {
        var first = base + 1
        var last = lastIndex
        while first <= last {
            guard let term = try term(at: first) else { return }
            if let before = termRuns.last?.term, before >= term {
                throw StoreError.internalError("partition \(partition), index \(first): term \(term) after \(before)")
            }
            termRuns.append((first, term))
            var within = first
            var beyond = last + 1
            while within + 1 < beyond {
                let middle = within + (beyond - within) / 2
                guard let reached = try self.term(at: middle) else {
                    last = middle - 1
                    beyond = middle
                    continue
                }
                if reached == term { within = middle } else { beyond = middle }
            }
            first = beyond
        }
    }

    /// A damaged row gets the term of its neighbours if they agree, otherwise nil.
    private mutating func term(at index: UInt64) throws -> UInt64? {
        if case .success(let term)? = try rows(index...index).first?.result { return term }
        let low = max(base + 1, index > Self.reach ? index - Self.reach : 1)
        let around = try rows(low...min(lastIndex, index + Self.reach))
        func whole(_ rows: [SurveyedRow]) -> (index: UInt64, term: UInt64)? {
            for row in rows { if case .success(let term) = row.result { return (row.index, term) } }
            return nil
        }
        let before = whole(around.filter { $0.index < index }.reversed())
        let after = whole(around.filter { $0.index > index })
        let term = before.flatMap { $0.term == after?.term ? $0.term : nil }
        let range = (before?.index ?? low)...(after?.index ?? min(lastIndex, index + Self.reach))
        for row in around where range.contains(row.index) {
            guard case .failure(let damage) = row.result else { continue }
            if term == nil { missing.insert(damage) } else { holes.insert(damage) }
        }
        return term
    }

    /// An index with its term or what is wrong with it.
    private typealias SurveyedRow = (index: UInt64, result: Result<UInt64, LogDamage>)

    private func rows(_ range: ClosedRange<UInt64>) throws -> [SurveyedRow] {
        var found: [SurveyedRow] = []
        var next = range.lowerBound
        func skip(to index: UInt64) {
            while next < index {
                found.append((next, .failure(LogDamage(partition, next, .missing))))
                next += 1
            }
        }
        try LogRow.scan(range, of: partition, db) { position, row in
            skip(to: position.index)
            do throws(StoreError) {
                found.append((next, .success(try LogRow.read(row, position: position).term)))
            } catch {
                guard case .damagedEntry(let damage) = error else { throw error }
                found.append((next, .failure(damage)))
            }
            next += 1
            return true
        }
        skip(to: range.upperBound + 1)
        return found
    }
}

extension LogDamage: Error {}
