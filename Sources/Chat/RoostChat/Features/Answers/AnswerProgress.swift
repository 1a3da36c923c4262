package import RoostCore
package import RoostModel
package import RoostProtocol

/// Tracks how much of each unfinished streamed answer a session has been sent, so that the session's pieces have no
/// gaps. It also tracks which of them the user has asked to stop. A streamed answer is a bot's message that arrives in
/// pieces. Times are in nanoseconds.
package struct AnswerProgress: Sendable {
    /// What the session must do after a piece has arrived.
    package enum Step: Sendable, Equatable {
        case nothing
        case write(TextPiece)
        /// The session must ask the leader for the text from `offset` on.
        case fetch(offset: UInt32)
    }

    private struct Entry: Sendable {
        var length: UInt32 = 0
        var heardAt: UInt64 = 0
        var fetchAgainAt: UInt64 = 0
        var stopAgainAt: UInt64 = 0
        var stopsLeft: UInt8 = 0
        var hasEnded: Bool = false
    }

    /// The most streamed answers that are tracked. The client sees any further ones only when they have ended.
    private static let limit = 1_024
    private static let fetchInterval: UInt64 = 250_000_000
    private static let stopInterval: UInt64 = 1_000_000_000
    private static let stopRepeats: UInt8 = 5
    /// How long an entry is kept without news of its streamed answer. The leader reports on each unfinished one once a
    /// second.
    private static let lifetime: UInt64 = 10_000_000_000

    private var entries: [AnswerID: Entry] = [:]

    package init() {}

    /// Decides what the session does with a piece from the leader.
    /// - Parameter hasRoom: whether the session's socket can take more. If not, the session catches up with a later
    ///   piece.
    package mutating func take(
        _ piece: TextPiece, in conversation: ConversationID, hasRoom: Bool, now: UInt64, planted: PlantedFaults = []
    ) -> Step {
        let id = AnswerID(conversation, piece.seq)
        guard var entry = entry(id, now: now) else { return .nothing }
        defer { entries[id] = entry }
        guard hasRoom, !entry.hasEnded, piece.end > entry.length else { return .nothing }
        if planted.contains(.piecesSkipped) { entry.length = max(entry.length, piece.offset) }
        if let text = piece.text(after: entry.length) {
            return .write(TextPiece(seq: piece.seq, offset: exchange(&entry.length, with: piece.end), text: text))
        }
        guard now >= entry.fetchAgainAt else { return .nothing }
        entry.fetchAgainAt = now + Self.fetchInterval
        return .fetch(offset: entry.length)
    }

    /// Records how many bytes of the text the client has. Pass `.max` for the client that is writing the text.
    package mutating func note(_ length: UInt32, of id: AnswerID, now: UInt64) {
        guard var entry = entry(id, now: now) else { return }
        entry.length = length
        entries[id] = entry
    }

    package mutating func noteStop(of id: AnswerID, now: UInt64) {
        guard var entry = entry(id, now: now) else { return }
        entry.stopAgainAt = now + Self.stopInterval
        entry.stopsLeft = Self.stopRepeats
        entries[id] = entry
    }

    /// Returns whether the user's request to stop must be sent again. Call this for each piece: if a streamed answer
    /// goes on, the request may have been lost in a change of leader or of connection.
    package mutating func repeatsStop(of id: AnswerID, now: UInt64) -> Bool {
        guard var entry = entries[id], entry.stopsLeft > 0, now >= entry.stopAgainAt else { return false }
        entry.stopAgainAt = now + Self.stopInterval
        entry.stopsLeft -= 1
        entries[id] = entry
        return true
    }

    /// Records that a streamed answer has ended. A piece may still be on its way, and would otherwise start the text
    /// again.
    package mutating func noteEnd(of id: AnswerID, now: UInt64) {
        if entry(id, now: now) != nil { entries[id] = Entry(heardAt: now, hasEnded: true) }
    }

    private mutating func entry(_ id: AnswerID, now: UInt64) -> Entry? {
        if entries[id] == nil, entries.count.isMultiple(of: Self.limit / 16) {
            entries = entries.filter { $0.value.heardAt + Self.lifetime > now }
            if entries.count == Self.limit { entries = entries.filter { !$0.value.hasEnded } }
        }
        guard var entry = entries[id] ?? (entries.count < Self.limit ? Entry() : nil) else { return nil }
        entry.heardAt = now
        return entry
    }
}

extension ServerError {
    package init(ofPiece id: AnswerID, _ code: ErrorCode, _ detail: String, retryAfter: UInt32 = 1_000) {
        self.init(code: code, detail: detail, retryAfterMilliseconds: code.retryable ? retryAfter : nil)
        conversation = id.conversation
        seq = id.seq
    }

    package init(ofPiece id: AnswerID, beyond limit: Int) {
        self.init(ofPiece: id, .tooLarge, "the answer would be longer than \(limit) bytes: end it")
    }
}
