internal import DequeModule

/// Decides how far one replica compacts its log. It is asked once in each round of compaction.
///
/// Entries are dropped as soon as the local tables reflect them and every other member of the Raft group has them. For
/// a member that is behind, they are *held* for up to `hold`, so that it needs no snapshot. Meanwhile the caller
/// searches the held entries for the deletion of an account, which ends the wait.
///
/// Entries are kept even longer for a member that is catching up. Compacting further would make it begin again, and on
/// a slow disk it would never finish.
struct CompactionRule: Sendable {
    /// How many `marks` are recorded within one `hold`. An entry is thus held for at most a sixteenth of `hold` too
    /// long.
    private static let marksPerHold: UInt64 = 16
    /// The most entries that are kept beyond `hold` for a member that is catching up. A member that is further behind
    /// begins again with a newer snapshot.
    static let mostKept: UInt64 = 1_000_000

    /// How long entries are held for a member that is behind, in nanoseconds.
    private let hold: UInt64
    /// The times at which the tables were seen to reflect the log up to an index, oldest first.
    private var marks: Deque<(at: UInt64, index: UInt64)> = []
    /// The last entry whose `hold` has passed.
    private var released: UInt64 = 0
    /// The last held entry that was searched for deletions.
    private var searched: UInt64 = 0
    /// The last entry that is held for a member which is behind.
    private var held: UInt64 = 0
    /// The values of `written` in the last two rounds, the older first.
    private var earlier: (UInt64, UInt64) = (0, 0)

    init(hold: UInt64) { self.hold = hold }

    /// Returns the index of the last entry that may be dropped.
    /// - Parameters:
    ///   - written: the last entry that the tables on disk reflect.
    ///   - shared: the last entry that all other members are known to have.
    ///   - advancing: the last entry that every member which is catching up has.
    mutating func target(written: UInt64, shared: UInt64, advancing: UInt64 = .max, now: UInt64) -> UInt64 {
        if marks.last.map({ written > $0.index && now >= $0.at + hold / Self.marksPerHold }) ?? (written > released) {
            marks.append((now, written))
        }
        while let first = marks.first, now >= first.at + hold { released = max(released, marks.removeFirst().index) }
        // A member's report is up to a round old, so a member that keeps up has at least what was written two rounds
        // ago.
        held = shared < earlier.0 ? written : 0
        earlier = (earlier.1, written)
        let spared = min(released, max(advancing, released - min(released, Self.mostKept)))
        return min(written, max(shared, spared))
    }

    /// Returns the held entries that are still to be searched for deletions. `base` is the last entry that has been
    /// dropped.
    func unsearched(base: UInt64) -> ClosedRange<UInt64>? {
        let done = max(base, searched)
        return done < held ? done + 1...held : nil
    }

    mutating func searched(through index: UInt64) { searched = max(searched, index) }
}
