internal import Foundation
internal import NIOCore
internal import NIOHTTP1
internal import RoostProtocol

/// A JSON-RPC message of the Model Context Protocol.
struct MCPMessage {
    struct Failure: Error {
        enum Code: Int {
            case parse = -32_700
            case invalidRequest = -32_600
            case unknownMethod = -32_601
            case invalidParameters = -32_602
            case headerMismatch = -32_020
            case unsupportedVersion = -32_022
        }

        var code: Code
        var message: String
        var status: HTTPResponseStatus = .badRequest
        var data: JSONText?
    }

    /// The newest revision of the protocol that is supported. It has no handshake: each request names the revision.
    static let newest: String = "2026-07-28"
    /// The older supported revisions, whose clients begin with the handshake `initialize`. They do not differ in
    /// anything that this server uses.
    static let withHandshake: [String] = ["2025-11-25", "2025-06-18", "2025-03-26"]

    /// The message's id as raw JSON. It is nil for a notification.
    let id: ByteBuffer?
    let method: String
    let parameters: JSONBody

    /// The protocol revision that the message names in `_meta`. Only revisions without a handshake do that.
    var version: String? { (parameters["_meta"] as JSONBody?)?["io.modelcontextprotocol/protocolVersion"] }

    init(_ body: ByteBuffer) throws(Failure) {
        let json: JSONBody
        do { json = try JSONBody(body) } catch {
            throw Failure(code: .parse, message: "the body must be one JSON object: \(error.detail)")
        }
        let hasValidID = !json.has("id") || json["id"] as String? != nil || json["id"] as Double? != nil
        guard json["jsonrpc"] == "2.0", json.duplicate == nil, hasValidID, let method: String = json["method"] else {
            throw Failure(
                code: .invalidRequest, message: "jsonrpc must be \"2.0\", method a string, and id a string or a number")
        }
        id = json["id"]
        self.method = method
        parameters = json["params"] ?? JSONBody()
    }

    /// Checks that the HTTP headers agree with the body, and that the protocol revision is supported. A proxy may have
    /// made decisions based on the headers, so they must not differ. Requests of the newest revision must have the
    /// headers.
    func check(_ headers: HTTPHeaders) throws(Failure) {
        let asked = method == "initialize" ? nil : version ?? headers.first(name: "mcp-protocol-version")
        let stated: [(String, String?)] = [
            ("mcp-protocol-version", version), ("mcp-method", method), ("mcp-name", parameters["name"]),
        ]
        for case (let name, let value?) in stated {
            if asked == Self.newest, id != nil, !headers.contains(name: name) {
                throw Failure(
                    code: .headerMismatch,
                    message: "the header \(name) is missing: in \(Self.newest), it must repeat the value in the body")
            }
            let spellings = name == "mcp-name" ? [value, Self.base64Header(value)] : [value]
            guard headers[name].allSatisfy(spellings.contains) else {
                throw Failure(code: .headerMismatch, message: "the header \(name) differs from the body")
            }
        }
        let supported = [Self.newest] + Self.withHandshake
        guard let asked, !supported.contains(asked) else { return }
        let data: JSONText = .object {
            $0.field("supported", supported)
            $0.field("requested", asked)
        }
        throw Failure(code: .unsupportedVersion, message: "this protocol version is not supported", data: data)
    }

    /// Returns the Base64 form of a name in a header. Clients use that form for a name that is not plain ASCII, and may
    /// use it for any other name.
    private static func base64Header(_ name: String) -> String { "=?base64?\(Data(name.utf8).base64EncodedString())?=" }
}
