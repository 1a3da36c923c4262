/// Errors for mistakes in what an application passes, which would otherwise look like a broken network.
extension RoostError {
    /// The error for a URL that `ServerAddress` cannot parse.
    static func invalidServer(_ url: String) -> RoostError {
        let hasScheme = ["http://", "https://", "ws://", "wss://"].contains { url.lowercased().hasPrefix($0) }
        let advice = hasScheme ? "check its host, port and path" : "it must begin with http:// or https://"
        return RoostError(.invalidField, "\"\(url)\" is not http://host:port: \(advice)")
    }

    /// Returns the error for a token that no HTTP header can carry, or nil if the token is usable. The error never
    /// quotes the token, which is a secret.
    static func invalidToken(_ token: String) -> RoostError? {
        guard token.utf8.contains(where: { $0 < 0x20 && $0 != UInt8(ascii: "\t") || $0 == 0x7f }) else { return nil }
        return RoostError(.unauthorized, "the token contains a line break or another control character: remove it")
    }
}
