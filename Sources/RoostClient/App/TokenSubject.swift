internal import Foundation

/// Whom a token says that it is for. Nodes check that claim, and this client only reads it.
struct TokenSubject: Codable, Equatable, Sendable {
    var iss: String?
    var sub: String

    /// Nil if the token is no JWT, or names its user in another claim.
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

    /// Two issuers may have different names for one user, so only a node can compare those.
    func isAnotherUser(than other: TokenSubject?) -> Bool { other != nil && other?.iss == iss && other?.sub != sub }
}
