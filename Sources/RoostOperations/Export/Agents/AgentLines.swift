internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// An agent's message keeps its label.
struct AgentLines: LineExtension {
    let messageFields: [String] = ["agent"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(AgentLabel.self, in: line, asReceived: true)
    }
}
