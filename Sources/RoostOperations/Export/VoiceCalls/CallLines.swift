internal import NIOCore
internal import RoostModel
internal import RoostProtocol
internal import RoostServer

/// The message of a call keeps its `call`, which an import may set although a client may not.
struct CallLines: LineExtension {
    let messageFields: [String] = ["call"]

    func read(message line: ByteBuffer, into item: inout ImportedMessage) throws {
        var details: MessageDetails = item.details
        do throws(FrameError) {
            try JSONObject.read(line) { (json: JSONObject) throws(FrameError) in
                try CallSummary.read(received: json, into: &details)
            }
        } catch {
            throw Problem.invalid(error.detail)
        }
        item.details = details
    }
}
