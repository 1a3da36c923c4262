internal import NIOCore
internal import RoostModel
internal import RoostProtocol
internal import RoostServer

/// The message of a call keeps its `call`, which an import may set although a client may not.
struct CallLines: LineExtension {
    let messageFields: [String] = ["call"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(CallSummary.self, in: line, asReceived: true)
    }
}
