/// The stage of a streamed answer, which is a bot's message that arrives in pieces. An edit after its end makes it an
/// ordinary message.
public enum StreamStage: Sendable, Equatable, CaseIterable {
    /// The answer is still being written. Its stored content is empty, and its text arrives in pieces.
    case open
    case done
    /// The sender gave up or fell silent. The message keeps the text that had arrived until then.
    case interrupted
}

/// A piece of the text of a streamed answer.
public struct TextPiece: Sendable, Equatable {
    /// The seq of the message that the piece belongs to.
    public var seq: UInt64
    /// The position at which the piece begins in the whole text, in bytes of UTF-8.
    public var offset: UInt32
    public var text: String
    public init(seq: UInt64, offset: UInt32, text: String) {
        self.seq = seq
        self.offset = offset
        self.text = text
    }

    @usableFromInline
    package var end: UInt32 { UInt32(clamping: Int(offset) + text.utf8.count) }

    /// Returns what the piece adds to a text that already has `length` bytes. Returns nil if the piece would leave a
    /// gap, or if the addition would begin within a character.
    @usableFromInline
    package func text(after length: UInt32) -> String? {
        guard offset <= length else { return nil }
        return String(text.utf8.dropFirst(Int(length - offset)))
    }
}

extension Message {
    /// Whether this event is the edit that ended a streamed answer.
    @usableFromInline
    package var endsStream: Bool { change?.kind == .edit && details?.stream != nil }
}
