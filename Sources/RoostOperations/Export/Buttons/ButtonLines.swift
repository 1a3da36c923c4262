internal import NIOCore
internal import RoostModel
internal import RoostProtocol
internal import RoostServer

/// A message keeps its buttons, and the press that has won. Other presses are not exported.
struct ButtonLines: LineExtension {
    let messageFields: [String] = ["buttons"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        try item.read(Buttons.self, in: line)
        if item.details.buttons != nil { try item.read(Buttons.self, in: line, asReceived: true) }
    }
}
