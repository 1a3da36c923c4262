package import RoostCore

enum ListsFeature: Feature {
    static let commands: [any StoredCommand.Type] = [TouchConversationsCommand.self]
    static let reads: [any DeclaredRead.Type] = [
        ListChangesRead.self, LeanConversationsRead.self, ConversationNamesRead.self,
    ]
}

extension PlantedFaults {
    /// A receipt does not count as a change of the conversation for the other members.
    package static let receiptsNotJournaled: Self = Self(bit: 121)
    /// A list goes on from a state that is older than all that the leader remembers.
    package static let oldStateTrusted: Self = Self(bit: 122)
    /// A replica does not store the changes that its journal may forget.
    package static let journalNotStored: Self = Self(bit: 92)
    /// A member's remembered counts are used after their own marks or settings have changed.
    package static let oldReadingKept: Self = Self(bit: 93)
}
