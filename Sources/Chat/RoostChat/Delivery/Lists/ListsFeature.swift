package import RoostCore

/// Registers the commands and reads behind a user's list of conversations.
enum ListsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [TouchConversationsCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        ListChangesRead.self, LeanConversationsRead.self, ConversationNamesRead.self,
    ]
}

/// Deliberate bugs in lists, which the simulator must detect.
extension PlantedFaults {
    /// A receipt does not count as a change of the conversation for the other members.
    package static let receiptsNotJournaled: Self = Self(bit: 121)
    /// A client is sent only the remembered changes, although its list is older than all that the leader remembers.
    package static let oldStateTrusted: Self = Self(bit: 122)
    /// A replica does not write to its tables the changes that its journal in memory may forget.
    package static let journalNotStored: Self = Self(bit: 92)
    /// A member's cached unread counts are still used after their own read marks or settings have changed.
    package static let oldReadingKept: Self = Self(bit: 93)
}
