import NIOCore
import RoostCore
import RoostModel
import RoostProtocol

/// The texts of a partition's open answers, as far as this leader has heard them. Any piece may be lost on its way, so
/// the leader says once a second how long each text is, and whoever has less asks for the rest. Times are in nanoseconds.
struct AnswerRelay: Sendable {
    private struct Draft: Sendable {
        var text = ""
        /// Of the text as a JSON string.
        var storedBytes = 2
        /// Bytes that were passed on to the readers.
        var told: UInt32 = 0
        /// When it is to be ended.
        var deadline: UInt64
        /// The sender has more than this.
        var isBehind = false
        var askAgainAt: UInt64 = 0
        /// Its interruption has been proposed, and is repeated at the deadline.
        var isEnding: Bool = false

        var length: UInt32 { UInt32(clamping: text.utf8.count) }
    }

    static let patience: UInt64 = 60_000_000_000
    private static let beatInterval: UInt64 = 1_000_000_000
    /// Before a request for text, or an interruption, is repeated.
    private static let retryInterval: UInt64 = 500_000_000
    /// Of all texts together.
    private static let maxBytes = 16 << 20

    private var drafts: [AnswerID: Draft] = [:]
    private var bytes = 0
    /// When `beat` is to be called.
    private(set) var due: UInt64?

    mutating func applied(_ applied: ApplyOutput, _ state: PartitionState, now: UInt64) {
        guard !state.openAnswers.isEmpty else { return }
        due = due ?? now + Self.beatInterval
        for event in applied.committed where event.message.details?.stream == .open {
            drafts[AnswerID(event.message.conversation, event.message.seq)] = Draft(deadline: now + Self.patience)
        }
        guard !applied.news.isEmpty else { return }
        let changed: Set<ConversationID> = Set(applied.news.map(\.conversation))
        let isCutOff: Bool = state.openAnswers.contains {
            changed.contains($0.id.conversation) && Self.isCutOff($0, drafts[$0.id], state)
        }
        if isCutOff { due = now }
    }

    /// Whether the answer must be ended now. That is not worth loading a conversation, since the deadline ends it too.
    private static func isCutOff(_ answer: OpenAnswer, _ draft: Draft?, _ state: PartitionState) -> Bool {
        draft?.isEnding != true && state.isCached(answer.id.conversation) && !answer.mayContinue(in: state)
    }

    // MARK: The sender

    /// Returns whether the text has grown.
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

    /// Nil if the text is shorter, or `offset` is within a character.
    func text(of id: AnswerID, from offset: UInt32) -> TextPiece? {
        guard let draft = drafts[id], offset <= draft.length else { return nil }
        return TextPiece(seq: id.seq, offset: 0, text: draft.text).text(after: offset).map {
            TextPiece(seq: id.seq, offset: offset, text: $0)
        }
    }

    /// What was not passed on yet. If that is nothing, it still tells the length.
    mutating func takeNews(of id: AnswerID) -> TextPiece? {
        guard let piece = drafts[id].flatMap({ text(of: id, from: $0.told) }) else { return nil }
        drafts[id]?.told = piece.end
        return piece
    }

    // MARK: Once a second

    /// Forgets the answers that have ended, and ends those whose sender is silent or may not go on. Returns those that
    /// have any text.
    mutating func beat(_ state: PartitionState, now: UInt64, into output: inout StreamOutput) -> [AnswerID] {
        let former = exchange(&drafts, with: [:])
        (bytes, due) = (0, state.openAnswers.isEmpty ? nil : now + Self.beatInterval)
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
