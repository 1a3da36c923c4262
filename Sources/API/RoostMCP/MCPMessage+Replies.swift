internal import NIOCore
internal import NIOHTTP1
internal import RoostAPI
internal import RoostHTTPServer
internal import RoostProtocol

extension MCPMessage {
    func reply(_ fields: (inout JSONText) -> Void) -> Response {
        .object {
            $0.field("jsonrpc", "2.0")
            $0.field("id", id)
            $0.object("result") {
                // Clients of older MCP revisions refuse any field in the result of a ping.
                if method != "ping" || version != nil { $0.field("resultType", "complete") }
                fields(&$0)
            }
        }
    }
}

extension MCPMessage.Failure {
    func reply(to id: ByteBuffer?) -> Response {
        var reply: Response = .object {
            $0.field("jsonrpc", "2.0")
            $0.field("id", id)
            $0.object("error") {
                $0.field("code", code.rawValue)
                $0.field("message", message)
                $0.field("data", ifPresent: data)
            }
        }
        reply.status = status
        return reply
    }
}
