internal import DequeModule
internal import NIOCore

/// The log as the group sees it: the terms and configurations from its base on, and recent entries.
struct RaftLog: Sendable {
    private(set) var baseIndex: UInt64 = 0
    /// The first begins at the base, or at 1 if there is none.
    private(set) var runs: [RaftTermRun]
    /// The runs up to the base, as far back as they are remembered.
    private var baseTerms: [RaftTermRun] = []
    private(set) var lastIndex: UInt64
    /// The last index synced locally.
    private(set) var persisted: UInt64
    /// Ascending: the one in force at the base, if known, and what came after it.
    private(set) var configurations: [RaftConfigurationRecord]
    /// The newest entries, ending at `lastIndex`.
    private var cache: Deque<RaftEntry> = []
    /// Memory used by the cached entries.
    private(set) var cacheBytes = 0

    init(_ restored: RaftRestored) {
        runs = restored.termRuns
        lastIndex = restored.lastIndex
        persisted = restored.lastIndex
        configurations = restored.configurations
        if restored.base.index > 0 { begin(at: restored.base) }
    }

    /// What an entry is taken to cost on its way to a peer.
    static func cost(_ entry: RaftEntry) -> Int { entry.payload.readableBytes + 64 }

    var lastTerm: UInt64 { runs.last?.term ?? 0 }
    /// The first entry in memory; `lastIndex + 1` if there is none.
    var cacheStart: UInt64 { lastIndex + 1 - UInt64(cache.count) }
    /// In force: the last one in the log, committed or not.
    var configuration: RaftConfiguration { configurations.last?.configuration ?? RaftConfiguration(voters: []) }
    var configurationIndex: UInt64 { configurations.last?.index ?? 0 }

    /// The one in force at `index`.
    func configuration(at index: UInt64) -> RaftConfigurationRecord? { configurations.last { $0.index <= index } }

    /// Nil below the base and beyond the end; 0 for index 0.
    func term(at index: UInt64) -> UInt64? {
        guard index >= baseIndex, index <= lastIndex else { return nil }
        guard index > 0 else { return 0 }
        // Almost always asked about the end.
        if let last = runs.last, index >= last.firstIndex { return last.term }
        return runs[runOf(index)].term
    }

    /// The last index up to `index` whose term is at most `term` (fast back-up, Ongaro 2014, section 3.5). 0 if there is
    /// none from the base on.
    func lastIndex(upTo index: UInt64, termAtMost term: UInt64) -> UInt64 {
        let index = min(index, lastIndex)
        guard index > 0, index >= baseIndex, !runs.isEmpty else { return 0 }
        var run = runOf(index)
        if runs[run].term <= term { return index }
        while run > 0 {
            if runs[run - 1].term <= term { return runs[run].firstIndex - 1 }
            run -= 1
        }
        return 0
    }

    /// The run that holds `index`, by bisection.
    private func runOf(_ index: UInt64) -> Int {
        var low = 0
        var high = runs.count
        while high - low > 1 {
            let middle = (low + high) / 2
            if runs[middle].firstIndex <= index { low = middle } else { high = middle }
        }
        return low
    }

    /// Entries that follow `lastIndex` without a gap, with terms that do not fall: the caller has checked.
    mutating func append(_ entries: some Collection<RaftEntry>) {
        for entry in entries {
            if entry.term != lastTerm || runs.isEmpty {
                runs.append(RaftTermRun(firstIndex: entry.index, term: entry.term))
            }
            lastIndex = entry.index
            cacheBytes += entry.heldBytes
            cache.append(entry)
        }
    }

    mutating func addConfiguration(of entry: RaftEntry) {
        if let record = RaftConfigurationRecord(entry) { configurations.append(record) }
    }

    /// Removes all from `index` on. Returns true if that changed the configuration in force.
    mutating func truncate(from index: UInt64) -> Bool {
        guard index <= lastIndex, index > 0 else { return false }
        while lastIndex >= index {
            guard let last = cache.popLast() else { break }
            cacheBytes -= last.heldBytes
            lastIndex -= 1
        }
        lastIndex = index - 1
        persisted = min(persisted, lastIndex)
        while let run = runs.last, run.firstIndex > lastIndex { runs.removeLast() }
        let before = configurations.count
        while let last = configurations.last, last.index > lastIndex { configurations.removeLast() }
        return configurations.count != before
    }

    mutating func persisted(through index: UInt64) { persisted = max(persisted, min(index, lastIndex)) }

    func base(at index: UInt64) -> RaftBase? {
        guard let term = term(at: index) else { return nil }
        // The first run continues the last one of the base, which knows where it began.
        return RaftBase(index: index, term: term, configuration: configuration(at: index)?.entry)
            .remembering(baseTerms + runs.dropFirst(baseTerms.isEmpty ? 0 : 1))
    }

    /// Forgets the entries through the base, which is one of this log.
    mutating func compact(to base: RaftBase) {
        guard base.index > baseIndex else { return }
        evict(through: base.index, limit: 0)
        begin(at: base)
    }

    /// Forgets all entries. The base counts as synced only once it is reported so.
    mutating func reset(to base: RaftBase) {
        (runs, cache, cacheBytes) = ([], [], 0)
        configurations.removeAll { $0.index > 0 }
        (lastIndex, persisted) = (base.index, 0)
        begin(at: base)
    }

    private mutating func begin(at base: RaftBase) {
        (baseIndex, baseTerms) = (base.index, base.terms)
        runs = [RaftTermRun(firstIndex: base.index, term: base.term)] + runs.filter { $0.term > base.term }
        guard let record = base.configuration.flatMap(RaftConfigurationRecord.init) else { return }
        configurations = [record] + configurations.filter { $0.index > base.index }
    }

    /// Entries in memory from `from` up to `through`, of at most `maxBytes`, at least one. Payloads are shared.
    func entries(from: UInt64, through: UInt64, maxBytes: Int) -> (entries: [RaftEntry], bytes: Int) {
        let last = min(through, lastIndex)
        guard from >= cacheStart, from <= last else { return ([], 0) }
        let start = Int(from - cacheStart)
        let limit = Int(last - cacheStart) + 1
        var end = start
        var bytes = 0
        while end < limit {
            let cost = Self.cost(cache[end])
            if end > start, bytes + cost > maxBytes { break }
            bytes += cost
            end += 1
        }
        return (Array(cache[start..<end]), bytes)
    }

    /// What these entries, all of them in memory, take there.
    func heldBytes(from: UInt64, through: UInt64) -> Int {
        guard from >= cacheStart, from <= through, through <= lastIndex else { return 0 }
        return cache[Int(from - cacheStart)...Int(through - cacheStart)].reduce(0) { $0 + $1.heldBytes }
    }

    /// Frees memory above `limit` bytes, of entries up to `index` only.
    mutating func evict(through index: UInt64, limit: Int) {
        while cacheBytes > limit, cacheStart <= index, let first = cache.popFirst() {
            cacheBytes -= first.heldBytes
        }
    }

    /// Whether `entries` are still in this log, which may have been truncated while they were loading.
    func matches(_ entries: [RaftEntry], from: UInt64) -> Bool {
        var index = from
        for entry in entries {
            guard entry.index == index, term(at: index) == entry.term else { return false }
            index += 1
        }
        return true
    }

    func checkInvariants() -> [String] {
        var found: [String] = []
        if persisted > lastIndex { found.append("persisted \(persisted) beyond the log's end \(lastIndex)") }
        if cacheStart > max(persisted, baseIndex) + 1 || cacheStart <= baseIndex {
            found.append("the cache starts at \(cacheStart), with base \(baseIndex) and persisted \(persisted)")
        }
        if (runs.first?.firstIndex ?? 1) != max(1, baseIndex) || runs.isEmpty != (lastIndex == 0) {
            found.append("runs do not start at the base")
        }
        for (a, b) in zip(runs, runs.dropFirst()) where a.firstIndex >= b.firstIndex || a.term >= b.term {
            found.append("runs out of order at \(b.firstIndex)")
        }
        for (offset, entry) in cache.enumerated()
        where entry.index != cacheStart + UInt64(offset) || term(at: entry.index) != entry.term {
            found.append("cache is wrong at \(entry.index)")
        }
        if cacheBytes != cache.reduce(0, { $0 + $1.heldBytes }) { found.append("cache bytes miscounted") }
        if configurationIndex > lastIndex { found.append("configuration beyond the log's end") }
        return found
    }
}
