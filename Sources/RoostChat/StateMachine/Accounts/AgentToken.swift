package import RoostCore
package import RoostModel

enum AgentsFeature: Feature, MessageExtension {
    static let extensions: [any MessageExtension.Type] = [Self.self]
    static var values: [any (ExtensionValue & WireValue).Type] { [AgentLabel.self] }
}

extension AgentLabel: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ $0.name }, Self.init(_:)) }
}

/// Lets an agent read, and perhaps write, in a user's name. It is part of their account.
package struct AgentToken: Sendable, Equatable, WireRecord {
    package static let maxOfUser: Int = 20
    package static let maxConversations: Int = 50

    /// The hash of its secret.
    package var id: InviteID
    package var name: String
    package var mayWrite: Bool
    /// Nil opens all of the user's conversations.
    package var conversations: [ConversationID]?
    /// UNIX seconds.
    package var createdAt: Int64
    /// It ends when this expires or is revoked. After a single sign-on, it has the id of that sign-in's token.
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

    package func opens(_ conversation: ConversationID) -> Bool { conversations?.contains(conversation) ?? true }
}

extension AccountRecord {
    /// - Parameter time: microseconds since 1970.
    package func agentTokens(validAt time: Int64) -> [AgentToken] {
        agentTokens.filter {
            !disabled && $0.stamp.expires > time / 1_000_000 && revocations.permits($0.stamp, on: nil)
        }
    }
}
