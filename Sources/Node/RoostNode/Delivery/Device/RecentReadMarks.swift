import RoostChat
internal import RoostModel

/// The read marks that a session has sent recently. A read mark says up to which message a user has read a
/// conversation. No leader confirms a mark, and a client repeats it only in its next session. So the marks are sent
/// again after a change of leader or a broken link between nodes, either of which may have lost them.
struct RecentReadMarks: Sendable {
    /// The nanoseconds for which a mark is kept. That is longer than an election or the restart of a node takes.
    private static let lifetime: UInt64 = 60_000_000_000
    /// The most marks that are kept. Beyond that, the oldest is forgotten.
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

    mutating func forget(_ conversation: ConversationID) { entries.removeAll { $0.mark.conversation == conversation } }

    func marks(at now: UInt64) -> [CursorAdvance] { entries.compactMap { $0.expiresAt > now ? $0.mark : nil } }
}
