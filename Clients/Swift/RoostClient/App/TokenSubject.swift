internal import Foundation

/// The issuer and the subject that a JWT claims. Nodes verify those claims, and this client only reads them.
struct TokenSubject: Codable, Equatable, Sendable {
    var iss: String?
    var sub: String

    /// Returns nil if the token is not a JWT, or names its user in another claim than `sub`.
    init?(of token: String) {
        let parts = token.split(separator: ".")
        guard parts.count == 3 else { return nil }
        let payload = parts[1].replacingOccurrences(of: "-", with: "+").replacingOccurrences(of: "_", with: "/")
        let padding = String(repeating: "=", count: (4 - payload.count % 4) % 4)
        guard let json = Data(base64Encoded: payload + padding),
            let subject = try? JSONDecoder().decode(Self.self, from: json)
        else { return nil }
        self = subject
    }

    /// Whether the two subjects are certainly different users. Two issuers may have different names for one user, so
    /// only a node can compare subjects from different issuers.
    func isAnotherUser(than other: TokenSubject?) -> Bool { other != nil && other?.iss == iss && other?.sub != sub }
}
