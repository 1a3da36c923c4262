import NIOCore
package import RoostModel
import RoostProtocol

/// Writes one streamed answer from a device. It appends text again only when it is asked to.
package final class SimulationBot {
    package let device: SimulationDevice
    package let conversation: ConversationID
    /// Set once the message is accepted.
    package private(set) var seq: UInt64?
    package private(set) var text = ""

    package init(_ device: SimulationDevice, in conversation: ConversationID) {
        self.device = device
        self.conversation = conversation
        let empty = ByteBuffer(string: "\"\"")
        let id = device.send(
            ClientSend(id: nil, conversation: conversation, content: empty, details: MessageDetails(stream: .open)))
        device.onAccepted = { [weak self] _, sent, answer in if sent.id == id { self?.seq = answer.seq } }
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
    /// The pieces of a message that it was sent, joined. Nil if one did not begin where the one before it ended.
    package func streamedText(of seq: UInt64) -> String? {
        var text = ""
        for case .signal(.append(let frame)) in frames where frame.piece.seq == seq {
            guard frame.piece.offset == text.utf8.count else { return nil }
            text += frame.piece.text
        }
        return text
    }
}
