internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Imports the field `call`, which summarises a voice call in the message that the call leaves in its conversation. An
/// import may set that field, although a client may not.
struct CallLines: LineExtension {
    let messageFields: [String] = ["call"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(CallSummary.self, in: line, asReceived: true)
    }
}
