internal import Crypto
internal import Foundation
internal import RoostAPI
internal import RoostHTTPServer
internal import RoostModel
internal import RoostNode
internal import RoostProtocol

/// The HTTP route that tells a client which STUN and TURN servers its voice calls may use.
struct IceRoutes: FeaturePart {
    let services: Services

    func add(to table: RouteTable) {
        table.get("/api/calls/ice", .userOrGuest) { try servers(for: $0.caller().user) }
    }

    private func servers(for user: UserID) -> Response {
        let calls = node.configuration.features.calls
        let expiry: Int64? = calls.turn.map { node.wall() / 1_000_000 + Int64($0.ttlSeconds) }
        var servers: [(urls: [String], credentials: RelayCredentials?)] = calls.stun.isEmpty ? [] : [(calls.stun, nil)]
        if let turn = calls.turn, let expiry {
            servers.append((turn.urls, RelayCredentials(for: user.description, until: expiry, secret: turn.secret)))
        }
        return .object {
            $0.objects("ice_servers", servers) { json, server in
                json.field("urls", server.urls)
                json.field("username", ifPresent: server.credentials?.username)
                json.field("credential", ifPresent: server.credentials?.password)
            }
            $0.field("ice_transport_policy", calls.isRelayOnly ? "relay" : "all")
            $0.field("expires_at", expiry)
        }
    }
}

/// A temporary login that a TURN server can verify with only the secret that it shares with Roost. The TURN server
/// coturn does so with its option `use-auth-secret`.
struct RelayCredentials: Sendable {
    let username: String
    let password: String

    /// Creates a login that is valid until `expiry`, in seconds since 1970.
    init(for name: String, until expiry: Int64, secret: String) {
        username = "\(expiry):\(name)"
        let key = SymmetricKey(data: Data(secret.utf8))
        password = Data(HMAC<Insecure.SHA1>.authenticationCode(for: Data(username.utf8), using: key))
            .base64EncodedString()
    }
}
