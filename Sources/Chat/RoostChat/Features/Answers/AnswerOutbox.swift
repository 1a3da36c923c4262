package import RoostModel
import RoostProtocol

/// Holds the streamed answers that a node's sessions write, on their way to the partitions' leaders. A streamed answer
/// is a bot's message that arrives in pieces. The methods return the signals that must be sent now. Times are in
/// nanoseconds.
///
/// The outbox keeps the texts, so that a leader that lacks a part need not ask the client. Pieces leave in timed
/// rounds, so that they share a packet. When rounds begin late, the node is overloaded. It then reads the senders'
/// sockets less often and joins their pieces, which leaves time for ordinary messages.
package struct AnswerOutbox: Sendable {
    private struct Draft: Sendable {
        /// The text so far, beginning with the first piece that reached this node.
        var text: TextPiece
        /// The offset at which the text that waits for the next round begins, or nil if none waits.
        var unsent: UInt32?
        var heardAt: UInt64

        func piece(from offset: UInt32) -> TextPiece? {
            guard offset <= text.end else { return nil }
            return text.text(after: offset).map { TextPiece(seq: text.seq, offset: offset, text: $0) }
        }
    }

    private static let interval: UInt64 = 5_000_000
    private static let lateness: UInt64 = 400_000
    /// How much a late round adds to `pause`, and how much a punctual round takes off.
    private static let stepUp: UInt64 = 8_000_000
    private static let stepDown: UInt64 = 1_000_000
    private static let maxPause: UInt64 = 250_000_000
    /// With at most this many streamed answers, pieces are never joined.
    private static let fewAnswers = 32
    /// The most streamed answers, and the most bytes of text, that are kept. Beyond these limits, pieces are sent at
    /// once and are not kept.
    private static let maxAnswers = 16_384
    private static let maxBytes = 16 << 20

    private var drafts: [OpenAnswer: Draft] = [:]
    private var bytes = 0
    /// The pieces that the next round sends just as they came.
    private var ready: [UserSignal] = []
    /// The streamed answers whose unsent text the next round sends as one joined piece each.
    private var waiting: [OpenAnswer] = []
    /// For how long a session's socket is not read after the session has written a piece.
    package private(set) var pause: UInt64 = 0
    /// The time at which `round` must be called next.
    package private(set) var due: UInt64?

    package init() {}

    package mutating func add(_ piece: TextPiece, to answer: OpenAnswer, now: UInt64) -> [UserSignal] {
        guard let kept = drafts[answer]?.text.offset, piece.offset >= kept, extend(answer, by: piece, now: now) else {
            let earlier = end(answer)
            if drafts.count < Self.maxAnswers, bytes + piece.text.utf8.count <= Self.maxBytes {
                drafts[answer] = Draft(text: piece, heardAt: now)
                bytes += piece.text.utf8.count
            }
            return earlier + [answer.signal(piece)]
        }
        guard due != nil else {
            due = now + Self.interval
            return [answer.signal(piece)]
        }
        if pause == 0 {
            ready.append(answer.signal(piece))
        } else if drafts[answer]?.unsent ?? .max > piece.offset {
            drafts[answer]?.unsent = piece.offset
            waiting.append(answer)
        }
        return []
    }

    /// Appends a piece to the text that is kept. Returns false if the piece would leave a gap, or there is no room.
    private mutating func extend(_ answer: OpenAnswer, by piece: TextPiece, now: UInt64) -> Bool {
        guard let place = drafts.index(forKey: answer), let more = piece.text(after: drafts.values[place].text.end),
            bytes + more.utf8.count <= Self.maxBytes
        else { return false }
        drafts.values[place].text.text += more
        drafts.values[place].heardAt = now
        bytes += more.utf8.count
        return true
    }

    package mutating func round(now: UInt64) -> [UserSignal] {
        let isLate = now > (due ?? now) + Self.lateness
        pause = isLate ? min(pause + Self.stepUp, Self.maxPause) : pause - min(pause, Self.stepDown)
        if drafts.count <= Self.fewAnswers { pause = 0 }
        let signals = exchange(&ready, with: []) + exchange(&waiting, with: []).flatMap { takeUnsent(of: $0) }
        due = signals.isEmpty && pause == 0 ? nil : now + Self.interval + pause / 8
        return signals
    }

    private mutating func takeUnsent(of answer: OpenAnswer) -> [UserSignal] {
        guard let offset = drafts[answer]?.unsent.take(), let piece = drafts[answer]?.piece(from: offset)
        else { return [] }
        return [answer.signal(piece)]
    }

    /// Returns the text from `offset` on, for a leader that lacks it. Returns nil if that text is not kept here, so
    /// that the client must be asked.
    package func rest(of answer: OpenAnswer, from offset: UInt32) -> UserSignal? {
        drafts[answer]?.piece(from: offset).flatMap { $0.text.isEmpty ? nil : answer.signal($0) }
    }

    /// Forgets a streamed answer, and returns the pieces that must still be sent. Call this before proposing the edit
    /// that ends the message, because a piece that arrived after the edit would be refused.
    package mutating func end(_ answer: OpenAnswer) -> [UserSignal] {
        guard drafts[answer] != nil else { return [] }
        let signals = exchange(&ready, with: []) + takeUnsent(of: answer)
        forget(answer)
        return signals
    }

    /// Forgets the streamed answers whose senders have been silent for so long that the leaders have ended them.
    package mutating func prune(now: UInt64) {
        for (answer, draft) in drafts where draft.heardAt + AnswerRelay.patience < now { forget(answer) }
    }

    private mutating func forget(_ answer: OpenAnswer) {
        bytes -= drafts.removeValue(forKey: answer)?.text.text.utf8.count ?? 0
    }
}

extension OpenAnswer {
    fileprivate func signal(_ piece: TextPiece) -> UserSignal {
        UserSignal(ClientSignal(.append(piece), in: id.conversation), from: sender)
    }
}
