/// Marks a message that a user's AI agent has sent in the user's name. Such a message does not move the user's read
/// mark, because the user has not seen the conversation.
package struct AgentLabel: ExtensionValue {
    /// The name of the agent's token. It is empty once the message is deleted.
    package var name: String

    package init(_ name: String) { self.name = name }

    package static var tag: UInt8 { 27 }
    package var remnant: Self? { Self("") }
    package var movesReadMark: Bool { false }
}

extension MessageDetails {
    /// The name of the agent that has sent the message for its user. Only the server can set it.
    public package(set) var agent: String? {
        get { extensions[AgentLabel.self]?.name }
        set { extensions[AgentLabel.self] = newValue.map(AgentLabel.init) }
    }
}
