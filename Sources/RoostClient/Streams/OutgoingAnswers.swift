internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// The answers that a session is streaming: when to write which piece. Times are in milliseconds.
struct OutgoingAnswers: Sendable {
    /// Why a source is read no further.
    enum Halt: Sendable, Equatable {
        case stopped
        case tooLarge
        /// Its seq may be another message's now.
        case restored
        case deleted
        case closed
    }

    private struct Answer {
        var text: [UInt8] = []
        /// As a JSON string.
        var size = 2
        var written = 0
        var writtenAt: UInt64
        var notBefore: UInt64 = 0
        /// No node takes pieces of it, unless one asks.
        var isRefused = false
        /// A piece is due even without new text: by its offset, a node sees what it lacks.
        var isAsked = false
        var halt: Halt?
        let mayBeStopped: Bool

        var due: UInt64? {
            isRefused || halt != nil ? nil : max(notBefore, isAsked || written < text.count ? 0 : writtenAt + silence)
        }
    }

    private static let gathering: UInt64 = 25
    private static let silence: UInt64 = 20_000

    private var answers: [MessagePlace: Answer] = [:]
    private var maxSize = 61_440

    var due: UInt64? { answers.values.lazy.compactMap(\.due).min() }

    mutating func begin(_ place: MessagePlace, mayBeStopped: Bool, now: UInt64) {
        answers[place] = Answer(writtenAt: now, mayBeStopped: mayBeStopped)
    }

    /// Takes as much of the piece as fits, and returns that with its offset.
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

    /// Writes what is due. Only for an open session.
    mutating func pump(now: UInt64, into actions: inout [ConnectionMachine.Action]) {
        for (place, var answer) in answers.filter({ $0.value.due ?? .max <= now }).sorted(by: { $0.key < $1.key }) {
            let text = String(decoding: answer.text[answer.written...], as: UTF8.self)
            let piece = TextPiece(seq: place.seq, offset: UInt32(clamping: answer.written), text: text)
            actions.append(.write(ClientSignal(.append(piece), in: place.conversation).text))
            (answer.written, answer.writtenAt, answer.isAsked) = (answer.text.count, now, false)
            if !text.isEmpty { answer.notBefore = now + Self.gathering }
            answers[place] = answer
        }
    }

    mutating func connected(maxFrame: Int) {
        // The rest of a frame needs room too.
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

    /// By a tenth, between two scalars.
    static func shortened(_ text: String) -> String {
        String(text.unicodeScalars.dropLast(max(1, text.unicodeScalars.count / 10)))
    }

    private static func size(of text: String) -> Int {
        var json = ByteBuffer()
        json.writeJSON(string: text)
        return json.readableBytes - 2
    }
}
