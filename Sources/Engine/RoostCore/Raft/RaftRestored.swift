/// Entries from `firstIndex` up to the next run's first have `term`.
package struct RaftTermRun: Sendable, Equatable, WireRecord {
    package var firstIndex: UInt64
    package var term: UInt64
    package init(firstIndex: UInt64, term: UInt64) { (self.firstIndex, self.term) = (firstIndex, term) }

    package static var fields: some WireFields<Self> { FieldList({ ($0.firstIndex, $0.term) }, Self.init) }
}

/// A configuration and the entry that holds it. The founding one is in no log, and has index 0.
package struct RaftConfigurationRecord: Sendable, Equatable {
    package var configuration: RaftConfiguration
    package var entry: RaftEntry?
    package var index: UInt64 { entry?.index ?? 0 }

    package init(founding: RaftConfiguration) { configuration = founding }

    /// Nil if the entry holds no configuration.
    package init?(_ entry: RaftEntry) {
        guard let configuration = entry.configuration else { return nil }
        (self.configuration, self.entry) = (configuration, entry)
    }
}

/// The synced state that a group starts from.
package struct RaftRestored: Sendable {
    package var hardState: RaftHardState
    package var base: RaftBase
    /// Ascending by index: the founding one and those of the log. Those that the base replaces are ignored. None: a
    /// replica the leader has just made, which learns from its log.
    package var configurations: [RaftConfigurationRecord]
    package var lastIndex: UInt64
    /// Ascending, covering the entries after the base.
    package var termRuns: [RaftTermRun]
    /// How far the state tables are. Entries after it are handed out again once they are known to be committed.
    package var appliedIndex: UInt64
    /// There are no state tables, and the log cannot rebuild them.
    package var lacksState: Bool

    package init(
        hardState: RaftHardState = RaftHardState(), base: RaftBase = RaftBase(),
        configurations: [RaftConfigurationRecord] = [],
        lastIndex: UInt64 = 0, termRuns: [RaftTermRun] = [], appliedIndex: UInt64 = 0, lacksState: Bool = false
    ) {
        self.hardState = hardState
        self.base = base
        self.configurations = configurations
        self.lastIndex = lastIndex
        self.termRuns = termRuns
        self.appliedIndex = appliedIndex
        self.lacksState = lacksState
    }
}
