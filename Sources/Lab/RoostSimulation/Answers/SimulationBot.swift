import NIOCore
package import RoostModel
import RoostProtocol

/// A simulated bot that writes one streamed answer (a message that arrives in pieces) from a device. It repeats text
/// only when the server asks for it with a `resend` signal.
package final class SimulationBot {
    package let device: SimulationDevice
    package let conversation: ConversationID
    /// The seq of the bot's message, or nil until the server has accepted the message.
    package private(set) var seq: UInt64?
    package private(set) var text = ""

    package init(_ device: SimulationDevice, in conversation: ConversationID) {
        self.device = device
        self.conversation = conversation
        let empty = ByteBuffer(string: "\"\"")
        let id = device.send(
            ClientSend(id: nil, conversation: conversation, content: empty, details: MessageDetails(stream: .open)))
        device.onAccepted = { [weak self] _, sent, result in if sent.id == id { self?.seq = result.seq } }
        device.onSignal = { [weak self] signal in
            if case .resend(let frame) = signal, frame.seq == self?.seq { self?.send(from: frame.offset) }
        }
    }

    package func append(_ piece: String, isLost: Bool = false) {
        let offset = UInt32(text.utf8.count)
        text += piece
        if !isLost { send(from: offset) }
    }

    package func finish() {
        guard let seq else { return }
        device.change(conversation, seq, .edit(type: "text", content: JSONText { $0.value(text) }.bytes))
    }

    private func send(from offset: UInt32) {
        guard let seq, let rest = TextPiece(seq: seq, offset: 0, text: text).text(after: offset) else { return }
        device.session?.say(ClientSignal(.append(TextPiece(seq: seq, offset: offset, text: rest)), in: conversation))
    }
}

extension SimulationSession {
    /// Joins the pieces of the streamed message `seq` that this session has received. Returns nil if a piece did not
    /// begin where the previous piece ended.
    package func streamedText(of seq: UInt64) -> String? {
        var text = ""
        for case .signal(.append(let frame)) in frames where frame.piece.seq == seq {
            guard frame.piece.offset == text.utf8.count else { return nil }
            text += frame.piece.text
        }
        return text
    }
}
