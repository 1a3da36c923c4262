/// Decides which HTTP requests may be sent again although a node may have carried them out.
/// `Clients/vectors/requests.json` has the reason for each route.
enum RepeatPolicy {
    /// The paths on which a POST may be repeated. Any other POST is sent only once. A star stands for one segment of
    /// the path.
    private static let harmlessPosts = [
        "login", "login/begin", "logout", "token", "server/tokens", "settings", "qr-code", "reports", "threads/read",
        "password-reset/preview",
        "conversations", "conversations/*/members", "conversations/*/join", "invites/*/join", "team/people/*/removal",
    ]
    /// Requests with other methods than GET and POST are repeated, except on these paths, where they use up a code or a
    /// password.
    private static let singleUsePaths = ["me/password", "me/totp"]

    /// - Parameter target: the path and the query, beginning with `/api/`.
    static func allows(_ method: String, _ target: String) -> Bool {
        let segments = target.prefix { $0 != "?" }.split(separator: "/").dropFirst()
        func matches(_ pattern: String) -> Bool {
            pattern.split(separator: "/").elementsEqual(segments) { $0 == "*" || $0 == $1 }
        }
        switch method {
        case "GET": return true
        case "POST": return harmlessPosts.contains(where: matches)
        case "PUT" where matches("me/link-codes/*"): return false
        default: return !singleUsePaths.contains(where: matches)
        }
    }
}
