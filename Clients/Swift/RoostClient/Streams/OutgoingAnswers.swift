internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// The streamed answers that a session is sending, which are messages whose text is sent in pieces. This type decides
/// when to write which piece. Times are in milliseconds.
struct OutgoingAnswers: Sendable {
    /// Why the session stops reading an answer's text from the application.
    enum Halt: Sendable, Equatable {
        case stopped
        case tooLarge
        /// The cluster was restored from a backup, so the answer's seq may now belong to another message.
        case restored
        case deleted
        case closed
    }

    private struct Answer {
        var text: [UInt8] = []
        /// The size of the text as a JSON string, in bytes and including the quotes.
        var size = 2
        var written = 0
        var writtenAt: UInt64
        var notBefore: UInt64 = 0
        /// Whether a node has refused a piece for good. No more pieces are written, unless a node asks for them.
        var isRefused = false
        /// Whether a piece is due even without new text. The piece's offset shows the node which text it lacks.
        var isAsked = false
        var halt: Halt?
        let mayBeStopped: Bool

        var due: UInt64? {
            isRefused || halt != nil ? nil : max(notBefore, isAsked || written < text.count ? 0 : writtenAt + silence)
        }
    }

    /// After a piece is written, further text is gathered for this long.
    private static let gathering: UInt64 = 25
    /// After this long without a piece, an empty piece is written.
    private static let silence: UInt64 = 20_000

    private var answers: [MessagePlace: Answer] = [:]
    private var maxSize = 61_440

    var due: UInt64? { answers.values.lazy.compactMap(\.due).min() }

    mutating func begin(_ place: MessagePlace, mayBeStopped: Bool, now: UInt64) {
        answers[place] = Answer(writtenAt: now, mayBeStopped: mayBeStopped)
    }

    /// Appends as much of the piece as fits into a message, and returns that part with its offset.
    @discardableResult
    mutating func add(_ piece: String, to place: MessagePlace, into actions: inout [ConnectionMachine.Action])
        -> TextPiece?
    {
        guard let (offset, size) = answers[place].flatMap({ $0.halt == nil ? ($0.text.count, $0.size) : nil })
        else { return nil }
        var taken = piece
        while size + Self.size(of: taken) > maxSize, !taken.isEmpty { taken = Self.shortened(taken) }
        answers[place]?.text += taken.utf8
        answers[place]?.size += Self.size(of: taken)
        if taken.utf8.count < piece.utf8.count { halt(place, .tooLarge, into: &actions) }
        return TextPiece(seq: place.seq, offset: UInt32(clamping: offset), text: taken)
    }

    mutating func end(_ place: MessagePlace) -> (text: String, halt: Halt?) {
        let answer = answers.removeValue(forKey: place)
        return (String(decoding: answer?.text ?? [], as: UTF8.self), answer?.halt)
    }

    /// Writes the pieces that are due. Call this only while the session is connected.
    mutating func pump(now: UInt64, into actions: inout [ConnectionMachine.Action]) {
        for (place, var answer) in answers.filter({ $0.value.due ?? .max <= now }).sorted(by: { $0.key < $1.key }) {
            let text = String(decoding: answer.text[answer.written...], as: UTF8.self)
            let piece = TextPiece(seq: place.seq, offset: UInt32(clamping: answer.written), text: text)
            actions.append(.write(ClientSignal(.append(piece), in: place.conversation).text))
            answer.written = answer.text.count
            answer.writtenAt = now
            answer.isAsked = false
            if !text.isEmpty { answer.notBefore = now + Self.gathering }
            answers[place] = answer
        }
    }

    mutating func connected(maxFrame: Int) {
        // The frame's other fields need room beside the text.
        maxSize = max(min(61_440, maxFrame - 512), maxFrame - 4_096)
        for place in answers.keys { resend(place, from: 0) }
    }

    mutating func resend(_ place: MessagePlace, from offset: Int) {
        guard var answer = answers[place] else { return }
        answer.written = min(answer.written, offset)
        while answer.written > 0, answer.written < answer.text.count, UTF8.isContinuation(answer.text[answer.written]) {
            answer.written -= 1
        }
        answer.isRefused = false
        answer.isAsked = true
        answers[place] = answer
    }

    mutating func refused(
        _ place: MessagePlace, _ error: ServerError, now: UInt64, into actions: inout [ConnectionMachine.Action]
    ) {
        if error.code == .tooLarge { return halt(place, .tooLarge, into: &actions) }
        guard error.retryable else {
            answers[place]?.isRefused = true
            return
        }
        answers[place]?.notBefore = now + UInt64(error.retryAfterMilliseconds ?? 250)
        answers[place]?.isAsked = true
    }

    mutating func halt(_ place: MessagePlace, _ reason: Halt, into actions: inout [ConnectionMachine.Action]) {
        guard let answer = answers[place], reason != .stopped || answer.mayBeStopped && answer.halt == nil else {
            return
        }
        answers[place]?.halt = reason
        actions.append(.halt(place.conversation, seq: place.seq))
    }

    mutating func haltAll(_ reason: Halt, into actions: inout [ConnectionMachine.Action]) {
        for place in answers.keys.sorted() { halt(place, reason, into: &actions) }
    }

    /// Returns the text without its last tenth. The cut is between two Unicode scalars.
    static func shortened(_ text: String) -> String {
        String(text.unicodeScalars.dropLast(max(1, text.unicodeScalars.count / 10)))
    }

    private static func size(of text: String) -> Int {
        var json = ByteBuffer()
        json.writeJSON(string: text)
        return json.readableBytes - 2
    }
}
