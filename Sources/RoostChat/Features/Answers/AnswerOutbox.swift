package import RoostModel
import RoostProtocol

/// The answers that a node's sessions write, on their way to the leaders. Every method returns what is to be sent now.
/// Times are in nanoseconds.
///
/// It keeps the texts, so that a leader that lacks some need not ask the client. Pieces leave in rounds, and share a
/// packet. When rounds begin late, the node is short of time. It then reads its senders less often and joins their
/// pieces, which leaves room for messages.
package struct AnswerOutbox: Sendable {
    private struct Draft: Sendable {
        /// From the first piece that came here.
        var text: TextPiece
        /// The offset from which it waits for the next round.
        var unsent: UInt32?
        var heardAt: UInt64

        func piece(from offset: UInt32) -> TextPiece? {
            guard offset <= text.end else { return nil }
            return text.text(after: offset).map { TextPiece(seq: text.seq, offset: offset, text: $0) }
        }
    }

    private static let interval: UInt64 = 5_000_000
    private static let lateness: UInt64 = 400_000
    /// What a late round adds to the pause, and a punctual one takes off.
    private static let (stepUp, stepDown): (UInt64, UInt64) = (8_000_000, 1_000_000)
    private static let maxPause: UInt64 = 250_000_000
    /// The pieces of so few answers are never joined.
    private static let fewAnswers = 32
    /// Beyond these, pieces go at once and are not kept.
    private static let (maxAnswers, maxBytes) = (16_384, 16 << 20)

    private var drafts: [OpenAnswer: Draft] = [:]
    private var bytes = 0
    /// For the next round, as they came.
    private var ready: [UserSignal] = []
    /// For the next round, as one piece each.
    private var waiting: [OpenAnswer] = []
    /// How long a session that has written a piece is not read.
    package private(set) var pause: UInt64 = 0
    /// When `round` is to be called.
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

    /// False if the piece leaves a gap, or there is no room.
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

    /// For a leader that has only so many bytes. Nil if the client must be asked.
    package func rest(of answer: OpenAnswer, from offset: UInt32) -> UserSignal? {
        drafts[answer]?.piece(from: offset).flatMap { $0.text.isEmpty ? nil : answer.signal($0) }
    }

    /// Call before the edit is proposed: a piece that came after it would be refused.
    package mutating func end(_ answer: OpenAnswer) -> [UserSignal] {
        guard drafts[answer] != nil else { return [] }
        let signals = exchange(&ready, with: []) + takeUnsent(of: answer)
        forget(answer)
        return signals
    }

    /// Forgets the answers that their leaders have ended as silent.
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
