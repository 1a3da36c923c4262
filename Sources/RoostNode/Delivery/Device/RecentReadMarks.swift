import RoostChat
internal import RoostModel

/// The read marks that a session has sent lately. No leader confirms them, and a client repeats them only in its next
/// session. So they are sent again after a change of leader or a lost link, either of which may have lost them.
struct RecentReadMarks: Sendable {
    /// In nanoseconds. That outlasts an election or the restart of a node.
    private static let lifetime: UInt64 = 60_000_000_000
    private static let capacity: Int = 128

    /// The highest mark of each conversation, oldest first.
    private var entries: [(mark: CursorAdvance, expiresAt: UInt64)] = []

    mutating func note(_ mark: CursorAdvance, now: UInt64) {
        entries.removeAll {
            $0.expiresAt <= now || $0.mark.conversation == mark.conversation && $0.mark.seq <= mark.seq
        }
        guard !entries.contains(where: { $0.mark.conversation == mark.conversation }) else { return }
        if entries.count == Self.capacity { entries.removeFirst() }
        entries.append((mark, now + Self.lifetime))
    }

    func marks(at now: UInt64) -> [CursorAdvance] { entries.compactMap { $0.expiresAt > now ? $0.mark : nil } }
}
