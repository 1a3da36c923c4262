/// The base of a compacted Raft log, which is the last entry that compaction has removed. The log begins after it.
package struct RaftBase: Sendable, Equatable, WireRecord, BinaryCodable {
    /// The most terms that a base remembers. When there are more, the oldest are dropped, and a second history from
    /// before then may go unnoticed.
    package static let maxTerms: Int = 1_024

    /// The index of that entry, or 0 if the log is not compacted.
    package var index: UInt64
    package var term: UInt64
    /// The last configuration entry up to `index`, if there was one.
    package var configuration: RaftEntry?
    /// The terms of the entries up to `index`, as far back as they are remembered, in ascending order. Each element is
    /// a *run* of entries with the same term. The terms are not part of the base's encoding, so code that needs them
    /// stores or sends them separately.
    package private(set) var terms: [RaftTermRun] = []

    package init(index: UInt64 = 0, term: UInt64 = 0, configuration: RaftEntry? = nil) {
        self.index = index
        self.term = term
        self.configuration = configuration
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.index, $0.term, $0.configuration) }, Self.init)
    }

    /// Returns this base with the runs that begin at or before its index. The result has no runs unless they are in
    /// order and end in the base's own term, because runs with a gap would yield wrong terms.
    package func remembering(_ runs: [RaftTermRun]) -> RaftBase {
        let kept: [RaftTermRun] = runs.filter { $0.firstIndex <= index }.suffix(Self.maxTerms)
        let isOrdered = zip(kept, kept.dropFirst()).allSatisfy {
            $0.firstIndex < $1.firstIndex && $0.term < $1.term
        }
        var base = self
        base.terms = isOrdered && kept.last?.term == term ? kept : []
        return base
    }

    /// Returns the term of the entry with this index, or nil if the entry is after the base or its term is not
    /// remembered.
    package func term(at entry: UInt64) -> UInt64? {
        guard entry < index else { return entry == index ? term : nil }
        return entry == 0 ? 0 : terms.last { $0.firstIndex <= entry }?.term
    }

    /// Whether a log that has the given entry cannot also have all entries up to this base. If the base does not know
    /// the term at that index, only the rule that terms never fall can show a conflict.
    func excludes(index entry: UInt64, term entryTerm: UInt64) -> Bool {
        if let known = term(at: entry) { return known != entryTerm }
        return entry > index ? entryTerm < term : entryTerm > terms.first?.term ?? term
    }

    /// Whether the two bases certainly cannot belong to the same log.
    package func contradicts(_ other: RaftBase) -> Bool {
        excludes(index: other.index, term: other.term) || other.excludes(index: index, term: term)
    }
}
