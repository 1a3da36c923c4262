package import RoostCore
package import RoostModel

/// Adds a user to a group on the team's authority, even if they were a member before. Unlike `AdmitNewcomerCommand`, a
/// repetition would add a user who has left again since. So it is proposed only for an HTTP request, and never by a
/// leader's background job, which may repeat its steps.
package struct ReadmitCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var conversation: ConversationID

    package init(_ user: UserID, to conversation: ConversationID) {
        self.user = user
        self.conversation = conversation
    }

    package static let tag = CommandTag(127, "readmit")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package var extendedConversation: ConversationID? { conversation }
    package var entrants: (conversation: ConversationID, users: [UserID])? { (conversation, [user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation) }, Self.init(_:to:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.admit(user, to: conversation, evenAgain: true, stamp: stamp, into: &output)
    }
}
