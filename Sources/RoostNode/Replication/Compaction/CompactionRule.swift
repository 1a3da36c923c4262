internal import DequeModule

/// Decides how far one replica compacts its log. It is asked once in each round.
///
/// Entries go as soon as the tables here reflect them and every other member has them. For a member that is behind they
/// are held, so that it needs no snapshot: up to `hold`. Meanwhile they are searched for an account's deletion, which ends
/// the wait.
///
/// A member that is catching up is waited for beyond `hold`. A newer base would make it begin again, and on a slow disk
/// it would never finish.
struct CompactionRule: Sendable {
    /// How many times are kept for a hold. An entry is held for at most that fraction too long.
    private static let marksPerHold: UInt64 = 16
    /// The most entries that are kept beyond `hold` for a member that is catching up.
    static let mostKept: UInt64 = 1_000_000

    /// Nanoseconds.
    private let hold: UInt64
    /// When the tables were seen to reflect an index. Ascending.
    private var marks: Deque<(at: UInt64, index: UInt64)> = []
    /// Entries up to here wait for nobody.
    private var released: UInt64 = 0
    /// The last held entry that was searched for deletions.
    private var searched: UInt64 = 0
    /// The last entry that is held for a member which is behind.
    private var held: UInt64 = 0
    /// `written` in the last two rounds, the older first.
    private var earlier: (UInt64, UInt64) = (0, 0)

    init(hold: UInt64) { self.hold = hold }

    /// - Parameters:
    ///   - written: the last entry that the tables on disk reflect.
    ///   - shared: the last entry that all other members are known to have.
    ///   - advancing: the last entry that all those members have whose logs are growing.
    /// - Returns: the last entry that may go.
    mutating func target(written: UInt64, shared: UInt64, advancing: UInt64 = .max, now: UInt64) -> UInt64 {
        if marks.last.map({ written > $0.index && now >= $0.at + hold / Self.marksPerHold }) ?? (written > released) {
            marks.append((now, written))
        }
        while let first = marks.first, now >= first.at + hold { released = max(released, marks.removeFirst().index) }
        // What a member says is up to a round old, so one that keeps up has at least what was written two rounds ago.
        held = shared < earlier.0 ? written : 0
        earlier = (earlier.1, written)
        let spared: UInt64 = min(released, max(advancing, released - min(released, Self.mostKept)))
        return min(written, max(shared, spared))
    }

    /// The held entries that are still to be searched for deletions.
    func unsearched(base: UInt64) -> ClosedRange<UInt64>? {
        let done = max(base, searched)
        return done < held ? done + 1...held : nil
    }

    mutating func searched(through index: UInt64) { searched = max(searched, index) }
}
