internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Imports the buttons of an exported message. For buttons that can be pressed only once, it also imports the press
/// that counted. Other presses are not exported.
struct ButtonLines: LineExtension {
    let messageFields: [String] = ["buttons"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(Buttons.self, in: line)
        if item.details.buttons != nil { try item.read(Buttons.self, in: line, asReceived: true) }
    }
}
