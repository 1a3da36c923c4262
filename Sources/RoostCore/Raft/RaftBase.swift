/// The last entry that a log has given up. Raft's log begins after it.
package struct RaftBase: Sendable, Equatable, WireRecord, BinaryCodable {
    /// The most terms that a base remembers. When there are more, the oldest are dropped.
    package static let maxTerms: Int = 1_024

    /// 0 for a log that is whole.
    package var index: UInt64
    package var term: UInt64
    /// The last configuration entry up to `index`, if there was one.
    package var configuration: RaftEntry?
    /// The terms of the entries up to `index`, as far back as they are remembered, ascending. They are not part of the
    /// base's encoding: whoever needs them stores or sends them beside it.
    package private(set) var terms: [RaftTermRun] = []

    package init(index: UInt64 = 0, term: UInt64 = 0, configuration: RaftEntry? = nil) {
        self.index = index
        self.term = term
        self.configuration = configuration
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.index, $0.term, $0.configuration) }, Self.init)
    }

    /// The base with those runs that begin at or before it. It gets none unless they are in order and end in its own
    /// term, because runs with a gap would give wrong answers.
    package func remembering(_ runs: [RaftTermRun]) -> RaftBase {
        let kept: [RaftTermRun] = runs.filter { $0.firstIndex <= index }.suffix(Self.maxTerms)
        let isOrdered: Bool = zip(kept, kept.dropFirst()).allSatisfy {
            $0.firstIndex < $1.firstIndex && $0.term < $1.term
        }
        var base: RaftBase = self
        base.terms = isOrdered && kept.last?.term == term ? kept : []
        return base
    }

    /// The term of an entry up to the base. Nil if it is not remembered.
    package func term(at entry: UInt64) -> UInt64? {
        guard entry < index else { return entry == index ? term : nil }
        return entry == 0 ? 0 : terms.last { $0.firstIndex <= entry }?.term
    }

    /// Whether a log that has this entry cannot also have all entries up to the base. Where the term at that index is not
    /// known, only the rule that terms never fall can show it.
    func excludes(index entry: UInt64, term entryTerm: UInt64) -> Bool {
        if let known = term(at: entry) { return known != entryTerm }
        return entry > index ? entryTerm < term : entryTerm > terms.first?.term ?? term
    }

    /// Whether the two are certainly not of one history.
    package func contradicts(_ other: RaftBase) -> Bool {
        excludes(index: other.index, term: other.term) || other.excludes(index: index, term: term)
    }
}
