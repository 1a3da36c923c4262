internal import Foundation
internal import NIOHTTP1
internal import RoostHTTPServer
internal import RoostModel

/// The opening handshake (RFC 6455, section 4.2).
enum WebSocketHandshake {
    /// The protocol that Roost's own clients offer.
    static let roostV1 = "roost.v1"
    private static let guid = "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"

    /// The value of `Sec-WebSocket-Accept`.
    static func accept(key: String) -> String {
        Data(sha1(Array((key + guid).utf8))).base64EncodedString()
    }

    /// The headers of the answer that upgrades the connection.
    /// - Throws: 400 or 426 where the request is no such handshake.
    static func accept(_ head: HTTPRequestHead, _ offer: Offer) throws(Problem) -> HTTPHeaders {
        var headers: HTTPHeaders = [
            "upgrade": "websocket", "connection": "upgrade", "sec-websocket-accept": accept(key: try key(of: head)),
        ]
        if let answer = offer.answer { headers.add(name: "sec-websocket-protocol", value: answer) }
        return headers
    }

    static func asksForUpgrade(_ head: HTTPRequestHead) -> Bool {
        tokens(head, "upgrade").contains("websocket") && tokens(head, "connection").contains("upgrade")
    }

    /// The client's key.
    private static func key(of head: HTTPRequestHead) throws(Problem) -> String {
        guard asksForUpgrade(head) else {
            throw Problem(.upgradeRequired, "upgrade_required", "this path speaks WebSocket")
                .adding(["upgrade": "websocket", "connection": "upgrade"])
        }
        guard head.method == .GET, head.version == .http1_1 else {
            throw .invalidHTTP("a WebSocket is opened by GET and HTTP/1.1")
        }
        guard tokens(head, "sec-websocket-version") == ["13"] else {
            throw Problem(.upgradeRequired, "upgrade_required", "this server speaks WebSocket version 13")
                .adding(["sec-websocket-version": "13"])
        }
        let keys = head.headers["sec-websocket-key"]
        guard keys.count == 1, Data(base64Encoded: keys[0])?.count == 16 else {
            throw .invalidHTTP("Sec-WebSocket-Key must be 16 bytes in base64")
        }
        return keys[0]
    }

    /// The items of a list header, in lower case.
    private static func tokens(_ head: HTTPRequestHead, _ name: String) -> [String] {
        head.headers.items(name).map { String($0).lowercased() }
    }

    /// What `Sec-WebSocket-Protocol` offers.
    struct Offer: Sendable, Equatable {
        var speaksRoostV1 = false
        /// The first offered protocol that looks like a JWT.
        var token: String?

        init(_ head: HTTPRequestHead) {
            for item in head.headers.items("sec-websocket-protocol") {
                if item.utf8.elementsEqual(roostV1.utf8) {
                    speaksRoostV1 = true
                } else if token == nil, item.utf8.count(where: { $0 == UInt8(ascii: ".") }) == 2 {
                    token = String(item)
                }
            }
        }

        /// What the server answers; nil for nothing.
        var answer: String? { speaksRoostV1 ? roostV1 : token }
    }
}
