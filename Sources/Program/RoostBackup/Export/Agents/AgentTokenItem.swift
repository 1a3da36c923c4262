internal import RoostAPI
internal import RoostChat
internal import RoostModel

/// The token with which an AI agent acts for a user, as it appears in that user's line of an export file. The token's
/// id is the hash of its secret.
struct AgentTokenItem: LineFields, Encodable, Equatable {
    var id: String
    var name: String
    var scope: String
    var conversationIds: [String]?
    var createdAt: Int64
    var expiresAt: Int64
    /// The id that names the credential with which the token ends, unless a login has made it.
    var origin: String?

    init(_ token: AgentToken) {
        id = token.id.description
        name = token.name
        scope = token.mayWrite ? "write" : "read"
        conversationIds = token.conversations?.map(\.description)
        createdAt = token.createdAt
        expiresAt = token.stamp.expires
        origin = token.origin == .login ? nil : token.stamp.id.description
    }

    func token() throws -> AgentToken {
        let hash: InviteID = try uuid(id, "the id of an agent's token")
        try require(["read", "write"].contains(scope), "the scope of an agent's token must be read or write")
        try require(conversationIds?.count ?? 0 <= AgentToken.maxConversations, "conversation_ids is too long")
        let stampID: InviteID = try origin.map { try uuid($0, "the origin of an agent's token") } ?? hash
        return try AgentToken(
            id: hash, name: valid(DisplayName.cleaned(name), "an agent's token needs a name"),
            mayWrite: scope == "write", conversations: conversationIds?.map { try uuid($0, "conversation_ids") },
            createdAt: createdAt, stamp: TokenStamp(id: stampID.uuid, generation: 0, expires: expiresAt))
    }
}
