package import RoostCore
package import RoostModel

/// Labels a message with the name of the agent, a program acting for a user, that has sent it.
enum AgentsFeature: Feature, MessageExtension {
    static let extensions: [any MessageExtension.Type] = [Self.self]
    static var values: [any (ExtensionValue & WireValue).Type] { [AgentLabel.self] }
}

extension AgentLabel: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ $0.name }, Self.init(_:)) }
}

/// A token that lets an agent read, and perhaps write, in a user's name. It is stored in the user's account.
///
/// Like an incoming webhook's credential, it opens only one route, and only its hash is stored. It ends by the same
/// revocations as a login. It has rate limits of its own, so that a runaway agent does not use up its user's requests.
package struct AgentToken: Sendable, Equatable, WireRecord {
    package static let maxOfUser: Int = 20
    package static let maxConversations: Int = 50

    /// The hash of the token's secret.
    package var id: InviteID
    package var name: String
    package var mayWrite: Bool
    /// The conversations that the agent may use, or nil for all of the user's conversations.
    package var conversations: [ConversationID]?
    /// When the token was created, in seconds since 1970.
    package var createdAt: Int64
    /// The id, generation and expiry by which the token is checked. The token ends when this stamp expires or is
    /// revoked. If it must end with the token that has created it, such as an issuer's, the stamp has that token's id.
    package var stamp: TokenStamp

    package init(
        id: InviteID, name: String, mayWrite: Bool, conversations: [ConversationID]?, createdAt: Int64,
        stamp: TokenStamp
    ) {
        self.id = id
        self.name = name
        self.mayWrite = mayWrite
        self.conversations = conversations
        self.createdAt = createdAt
        self.stamp = stamp
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.name, $0.mayWrite, $0.conversations, $0.createdAt, $0.stamp) }, Self.init)
    }

    /// A stamp whose id is the hash of the secret says nothing about its origin.
    package var origin: TokenOrigin { stamp.id == id.uuid ? .login : stamp.origin }

    package func opens(_ conversation: ConversationID) -> Bool { conversations?.contains(conversation) ?? true }
}

extension AccountRecord {
    /// Returns the agents' tokens that have not ended. Those that wait for a single sign-on are among them.
    /// - Parameter time: the current time, in microseconds since 1970.
    package func agentTokens(validAt time: Int64) -> [AgentToken] {
        let now = time / 1_000_000
        return agentTokens.filter {
            !disabled && $0.stamp.expires > now && revocations.permits($0.stamp, on: nil)
                && ($0.origin != .signOn || now < (signOn.lastExpiry ?? $0.createdAt) &+ SignOn.pauseSeconds)
        }
    }
}
