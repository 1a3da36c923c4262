internal import NIOCore
internal import NIOHTTP1
package import RoostHTTPServer
package import RoostProtocol

extension Response {
    package static func json(_ text: JSONText) -> Response {
        Response(status: .ok, headers: ["content-type": "application/json"], body: text.bytes)
    }

    package static func json(_ write: (inout JSONText) -> Void) -> Response { json(JSONText(write)) }

    /// The most bytes that a call decodes or renders on the event loop.
    static let maxBytesOnLoop: Int = 65_536

    /// Renders an answer of a light route, on the cooperative pool if it is large.
    /// - Parameter bytes: about how long it will be.
    static func json(about bytes: Int, _ write: (inout JSONText) -> Void) async -> Response {
        await offLoop(if: bytes > maxBytesOnLoop) {
            var text: JSONText = JSONText(capacity: bytes)
            write(&text)
            return json(text)
        }
    }

    package static func object(_ fields: (inout JSONText) -> Void) -> Response { json { $0.object(fields) } }
}
