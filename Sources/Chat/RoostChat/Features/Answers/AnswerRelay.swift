import NIOCore
import RoostCore
import RoostModel
import RoostProtocol

/// Holds the texts of a partition's unfinished streamed answers, as far as this leader has received them. A streamed
/// answer is a bot's message that arrives in pieces.
///
/// Any piece may be lost on its way, so the leader reports once a second how long each text is, and whoever has less
/// asks for the rest. Times are in nanoseconds.
///
/// As edits, hundreds of pieces would each be a log entry with the whole text so far. So the log gets only two entries:
/// an empty message and the final edit. Between them, a row in `open_answers` tells any leader that the message is
/// unfinished. A new leader recovers the text from the sender's `AnswerOutbox`. If both the sender and the leader die,
/// the message ends interrupted and empty, although readers saw text. Webhooks and push see the message at the position
/// of its final edit, so it delays no others.
struct AnswerRelay: Sendable {
    private struct Draft: Sendable {
        var text = ""
        /// The size of the text as a JSON string, including its quotes.
        var storedBytes = 2
        /// How many bytes of the text have been passed on to the readers.
        var told: UInt32 = 0
        /// When the leader ends the streamed answer, unless another piece arrives first.
        var deadline: UInt64
        /// Whether the sender may have written more than `text`, so that the leader must ask for the rest.
        var isBehind = false
        var askAgainAt: UInt64 = 0
        /// Whether the leader has proposed the edit that interrupts the streamed answer. The proposal is repeated at
        /// the deadline.
        var isEnding: Bool = false

        var length: UInt32 { UInt32(clamping: text.utf8.count) }
    }

    /// How long a sender may be silent before the leader ends their streamed answer.
    static let patience: UInt64 = 60_000_000_000
    private static let beatInterval: UInt64 = 1_000_000_000
    /// How long the leader waits before it asks for missing text again. An interruption is repeated after ten times as
    /// long.
    private static let retryInterval: UInt64 = 500_000_000
    /// The most bytes that all texts may take together. Further pieces are `rate_limited`.
    private static let maxBytes = 16 << 20

    private var drafts: [AnswerID: Draft] = [:]
    private var bytes = 0
    /// The time at which `beat` must be called next.
    private(set) var due: UInt64?

    mutating func applied(_ applied: ApplyOutput, _ state: PartitionState, now: UInt64) {
        guard !state.openAnswers.isEmpty else { return }
        due = due ?? now + Self.beatInterval
        for event in applied.committed where event.message.details?.stream == .open {
            drafts[AnswerID(event.message.conversation, event.message.seq)] = Draft(deadline: now + Self.patience)
        }
        guard !applied.news.isEmpty else { return }
        let changed = Set(applied.news.map(\.conversation))
        let isCutOff = state.openAnswers.contains {
            changed.contains($0.id.conversation) && Self.isCutOff($0, drafts[$0.id], state)
        }
        if isCutOff { due = now }
    }

    /// Returns whether a streamed answer must be ended now, because its sender may no longer write. Only cached
    /// conversations are checked. Loading one is not worth it, since the deadline ends the streamed answer too.
    private static func isCutOff(_ answer: OpenAnswer, _ draft: Draft?, _ state: PartitionState) -> Bool {
        draft?.isEnding != true && state.isCached(answer.id.conversation) && !answer.mayContinue(in: state)
    }

    // MARK: The sender

    /// Appends a piece from the sender. Returns whether the text has grown.
    mutating func append(
        _ piece: TextPiece, to answer: OpenAnswer, maxContent: Int, now: UInt64, into output: inout StreamOutput
    ) -> Bool {
        var draft = drafts.removeValue(forKey: answer.id) ?? Draft(deadline: 0)
        defer { drafts[answer.id] = draft }
        draft.deadline = now + Self.patience
        draft.isEnding = false
        guard let text = piece.text(after: draft.length) else {
            draft.isBehind = true
            Self.askForText(&draft, of: answer, now: now, into: &output)
            return false
        }
        let more = JSONText { $0.value(text) }.bytes.readableBytes - 2
        draft.isBehind = false
        guard draft.storedBytes + more <= maxContent else {
            output.tell(ServerError(ofPiece: answer.id, beyond: maxContent), toSenderOf: answer)
            return false
        }
        guard bytes + more <= Self.maxBytes else {
            output.refuse(answer, .rateLimited, "too many long answers are being written")
            return false
        }
        draft.text += text
        draft.storedBytes += more
        bytes += more
        return more > 0
    }

    private static func askForText(
        _ draft: inout Draft, of answer: OpenAnswer, now: UInt64, into output: inout StreamOutput
    ) {
        guard draft.isBehind, now >= draft.askAgainAt else { return }
        draft.askAgainAt = now + retryInterval
        output.tell([answer.sender], .lacks(seq: answer.id.seq, offset: draft.length), in: answer.id.conversation)
    }

    // MARK: The readers

    /// Returns the text from `offset` on. Returns nil if the text is shorter than that, or `offset` is within a
    /// character.
    func text(of id: AnswerID, from offset: UInt32) -> TextPiece? {
        guard let draft = drafts[id], offset <= draft.length else { return nil }
        return TextPiece(seq: id.seq, offset: 0, text: draft.text).text(after: offset).map {
            TextPiece(seq: id.seq, offset: offset, text: $0)
        }
    }

    /// Returns the text that has not been passed on to the readers yet. If there is none, the piece is empty, and its
    /// offset still tells readers the length.
    mutating func takeNews(of id: AnswerID) -> TextPiece? {
        guard let piece = drafts[id].flatMap({ text(of: id, from: $0.told) }) else { return nil }
        drafts[id]?.told = piece.end
        return piece
    }

    // MARK: Once a second

    /// Forgets the streamed answers that have ended, and interrupts those whose sender is silent or may not continue.
    /// Returns the ids of the unfinished ones that have any text.
    mutating func beat(_ state: PartitionState, now: UInt64, into output: inout StreamOutput) -> [AnswerID] {
        let former = exchange(&drafts, with: [:])
        bytes = 0
        due = state.openAnswers.isEmpty ? nil : now + Self.beatInterval
        for answer in state.openAnswers {
            if former[answer.id] == nil, state.limits.planted.contains(.answersNotResumed) { continue }
            var draft = former[answer.id] ?? Draft(deadline: now + Self.patience, isBehind: true)
            Self.askForText(&draft, of: answer, now: now, into: &output)
            if now >= draft.deadline || Self.isCutOff(answer, draft, state) {
                output.interruptions.append(Self.interruption(of: answer, with: draft.text, now: now))
                draft.deadline = now + 10 * Self.retryInterval
                draft.isEnding = true
            }
            bytes += draft.storedBytes - 2
            drafts[answer.id] = draft
        }
        return state.openAnswers.map(\.id).filter { drafts[$0]?.text.isEmpty == false }
    }

    private static func interruption(of answer: OpenAnswer, with text: String, now: UInt64) -> SendCommand {
        let conversation = answer.id.conversation
        let seq = answer.id.seq
        let id = MessageID(.version5(namespace: conversation.uuid, name: "\(seq) interrupted at \(now)".utf8))
        var edit = SendCommand(.edit, of: seq, in: conversation, by: answer.sender, id: id)
        edit.content = JSONText { $0.value(text) }.bytes
        edit.details = MessageDetails(stream: .interrupted)
        return edit
    }
}

extension StreamOutput {
    mutating func tell(_ frame: some TextFrame, toSenderOf answer: OpenAnswer) {
        tell([answer.sender], .aboutAnswer(frame.text), in: answer.id.conversation)
    }

    mutating func refuse(_ answer: OpenAnswer, _ code: ErrorCode, _ detail: String) {
        tell(ServerError(ofPiece: answer.id, code, detail), toSenderOf: answer)
    }
}
