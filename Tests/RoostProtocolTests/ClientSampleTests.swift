import NIOCore
import RoostModel
import Testing

@testable import RoostProtocol

/// Random values of every operation that a client can send.
@Suite struct ClientSampleTests {
    /// The operations form a chain, so a new case of `ClientFrame` does not compile until it has a place here.
    private func sample(after frame: ClientFrame, using source: inout SampleSource) -> ClientFrame {
        let (id, conversation): (MessageID?, ConversationID) = (source.sample(), source.sample())
        let seq = UInt64.random(in: Message.seqs, using: &source.generator)
        let type = "t" + source.readText("type", max: 60)
        var content = ByteBuffer()
        content.writeJSON(string: source.sample())
        let kinds: [ClientChange.Kind] = [
            .edit(type: type, content: content), .delete, .pin(source.sample()), .react([]), .react(["👍"]),
        ]
        let kind = kinds[source.below(kinds.count)]
        return switch frame {
        case .ping: .send(ClientSend(id: id, conversation: conversation, type: type, content: content))
        case .send: .ack(source.sample())
        case .ack: .subscribe(ClientSubscription(id: id, users: source.sample()))
        case .subscribe: .token(ClientToken(id: id, token: type))
        case .token: .typing(conversation, isTyping: source.sample())
        case .typing: .change(ClientChange(id: id, conversation: conversation, target: seq, kind: kind))
        case .change: .focus(source.sample())
        case .focus: .read(conversation, seq: seq)
        case .read: .ping
        }
    }

    @Test func everyOperationSurvivesARoundTripAndDamage() throws {
        var source = SampleSource(seed: 7)
        var frame = ClientFrame.ping
        for _ in 0..<2_000 {
            frame = sample(after: frame, using: &source)
            var text = encoded { frame.write(into: &$0) }
            try #require(try ClientFrame(parsing: text, contentLimit: 1_000) == frame)

            text.setInteger(UInt8(source.below(256)), at: source.below(text.readableBytes))
            guard let damaged = try? ClientFrame(parsing: text, contentLimit: 1_000) else { continue }
            let again = encoded { damaged.write(into: &$0) }
            try #require(try ClientFrame(parsing: again, contentLimit: 1_000) == damaged)
        }
    }
}
