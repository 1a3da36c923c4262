/// How far a streamed message has come. A later edit makes it an ordinary message.
public enum StreamStage: Sendable, Equatable, CaseIterable {
    /// It is being written. Its stored content is empty, and its text comes in pieces.
    case open
    case done
    /// Its sender gave up or fell silent. It has the text that there was.
    case interrupted
}

/// A part of the text of a streamed message.
public struct TextPiece: Sendable, Equatable {
    /// Of the message.
    public var seq: UInt64
    /// Where it begins, in bytes of UTF-8.
    public var offset: UInt32
    public var text: String
    public init(seq: UInt64, offset: UInt32, text: String) {
        self.seq = seq
        self.offset = offset
        self.text = text
    }

    public var end: UInt32 { UInt32(clamping: Int(offset) + text.utf8.count) }

    /// What it adds to a text of so many bytes. Nil if it would leave a gap, or begin within a character.
    public func text(after length: UInt32) -> String? {
        guard offset <= length else { return nil }
        return String(text.utf8.dropFirst(Int(length - offset)))
    }
}

extension Message {
    /// Whether this event is the edit that ended a streamed message.
    public var endsStream: Bool { change?.kind == .edit && details?.stream != nil }
}
