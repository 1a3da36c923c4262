internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Imports the field `agent` of an exported message. That label marks a message which an AI agent has sent in its
/// user's name.
struct AgentLines: LineExtension {
    let messageFields: [String] = ["agent"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(AgentLabel.self, in: line, asReceived: true)
    }
}
