internal import RoostHTTPClient
public import RoostModel

/// Requests for invites, for the directory of open conversations, and for banning or silencing users in a conversation.
extension RoostClient {
    // MARK: For the owner and admins

    /// Creates an invite. Its `code` is returned only here, and can't be fetched later. The web chat's link is
    /// `<node>/#invite=<code>`.
    /// - Parameter expiresIn: the invite's lifetime in seconds.
    public func createInvite(
        to id: ConversationID, expiresIn: UInt32? = nil, maxUses: UInt32? = nil, token: String
    ) async throws(RoostError) -> (invite: ConversationInvite, code: String) {
        struct Secret: Decodable { var code: String }
        let fields = ["expires_in": expiresIn, "max_uses": maxUses].mapValues { $0.map(JSONValue.count) }
        let response = try await submit("POST", "/api/conversations/\(id)/invites", fields, token)
        return try (response.decoded(), (response.decoded() as Secret).code)
    }

    /// Returns the conversation's invites that have not expired, oldest first.
    public func invites(to id: ConversationID, token: String) async throws(RoostError) -> [ConversationInvite] {
        struct Response: Decodable { var invites: [ConversationInvite] }
        let response: Response = try await get("/api/conversations/\(id)/invites", [], token)
        return response.invites
    }

    public func revokeInvite(_ invite: String, to id: ConversationID, token: String) async throws(RoostError) {
        try await submit("DELETE", "/api/conversations/\(id)/invites/\(PercentEncoding.encode(invite))", [:], token)
    }

    /// Bans or silences users, or lifts such a restriction.
    /// - Parameter until: when a silence ends, in UNIX seconds. With nil, it lasts until the restriction `unban` lifts
    ///   it.
    public func restrict(
        _ users: [UserID], in id: ConversationID, _ restriction: Restriction, until: Double? = nil, token: String
    ) async throws(RoostError) {
        let fields = [
            "user_ids": Self.list(users), "action": .string(restriction.name), "until": until.map(JSONValue.number),
        ]
        try await submit("POST", "/api/conversations/\(id)/members", fields, token)
    }

    /// Returns a page of the users who are banned or silenced. `cursor` is the `nextCursor` of the previous page.
    public func restrictions(of id: ConversationID, cursor: String? = nil, token: String) async throws(RoostError)
        -> RestrictionPage
    {
        try await get("/api/conversations/\(id)/restrictions", [("after", cursor)], token)
    }

    // MARK: For those who join

    /// Returns the conversation that an invite code leads to, or nil for an operator's code, which is only for
    /// `register`. The request needs no account, and does not count as a use of the invite.
    /// - Parameter token: with a token, a member is shown the conversation even if the invite has expired or is used
    ///   up.
    /// - Throws: `unknown_invite`, or `rate_limited` after too many wrong codes.
    public func previewInvite(code: String, token: String? = nil) async throws(RoostError) -> ConversationListing? {
        struct Response: Decodable { var conversation: ConversationListing? }
        let response: Response = try await get("/api/invites/\(PercentEncoding.encode(code))", [], token)
        return response.conversation
    }

    /// Joins the conversation of an invite, unless the user is a member already.
    /// - Throws: the same errors as `previewInvite`, and `not_allowed` if the user is banned.
    @discardableResult
    public func acceptInvite(code: String, token: String) async throws(RoostError) -> Conversation {
        try await submit("POST", "/api/invites/\(PercentEncoding.encode(code))/join", [:], token).decoded()
    }

    /// Returns a page of the groups and channels that anybody may join, the largest first. Each of the `words` has to
    /// begin a word of the name.
    public func directory(
        matching words: String? = nil, cursor: String? = nil, limit: Int = 50, token: String
    ) async throws(RoostError) -> DirectoryPage {
        try await get("/api/directory", [("q", words), ("cursor", cursor), ("limit", String(limit))], token)
    }

    /// Joins a conversation from the directory, unless the user is a member already.
    /// - Throws: `unknown_conversation` if the conversation is not open, and `not_allowed` if the user is banned.
    @discardableResult
    public func join(_ id: ConversationID, token: String) async throws(RoostError) -> Conversation {
        try await submit("POST", "/api/conversations/\(id)/join", [:], token).decoded()
    }
}
