internal import NIOCore
internal import RoostModel
internal import RoostProtocol

extension ConnectionMachine.Event {
    /// Returns the events that a text frame from a node stands for.
    static func all(in text: ByteBuffer) -> [Self] {
        // A frame that can't be read belongs to a newer protocol, and is ignored. If that leaves a gap, the next
        // session fills it.
        guard let frame = try? ServerFrame(parsing: text) else { return [] }
        if case .unknown = frame, let state = try? StateFrame(parsing: text) { return [.receivedState(state)] }
        guard case .conversation(let id, nil) = frame, let json = JSONBody.raw("conversation", in: text),
            let settings = try? APICoding.value(ConversationSettings.self, of: json)
        else { return [.received(frame)] }
        return [.cleared(id, settings.clearedTo), .received(frame)]
    }
}

extension Message {
    /// Parses the JSON of a page of history that contains exactly one message.
    init?(onlyOneOf page: ByteBuffer) {
        let bytes = page.readableBytesView
        guard let first = bytes.firstIndex(of: UInt8(ascii: "{")), let last = bytes.lastIndex(of: UInt8(ascii: "}")),
            first < last
        else { return nil }
        var frame = ByteBuffer(string: #"{"op":"message","n":0,"#)
        frame.writeBytes(bytes[(first + 1)...last])
        guard case .message(_, let message)? = try? ServerFrame(parsing: frame) else { return nil }
        self = message
    }
}
