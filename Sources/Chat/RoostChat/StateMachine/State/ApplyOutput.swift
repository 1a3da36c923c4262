package import RoostCore
package import RoostModel

/// The effects of applying a batch of entries, in order.
package struct ApplyOutput: Sendable {
    /// Rows to write, in order; a later row of the same key replaces an earlier one (see `coalesced`).
    package var changes: [StateChange] = []
    /// One for each command applied.
    package var results: [(index: UInt64, result: CommandResult)] = []
    /// New messages, to be delivered.
    package var committed: [CommittedMessage] = []
    /// Cursors were advanced by acknowledgements or read marks, not just by sending.
    package var hasReceipts = false
    /// These members have read earlier messages by sending one.
    var readBySending: [(conversation: ConversationID, user: UserID)] = []
    /// Conversations whose members or name changed, and the users to notify.
    package var news: [(conversation: ConversationID, users: [UserID])] = []
    /// Members whose counts of unread replies may have changed.
    var threadNews: [(conversation: ConversationID, user: UserID)] = []
    /// Members who have sent a message without having read all before it.
    var aboveMarks: [(conversation: ConversationID, user: UserID)] = []
    /// What is out of date at a member's sessions with `features=state`.
    var outdated: [(conversation: ConversationID, user: UserID, what: Outdated)] = []
    var deletedAccounts: [UserID] = []
    /// Users whose sessions and tokens end.
    package var revoked: [UserID] = []
    /// Users with newly revoked tokens.
    package var tokensRevoked: [UserRevocations] = []
    /// Both sides of each new direct conversation, which `NewDirectDuty` compares with the accounts.
    var openedDirect: [DirectSide] = []
    /// Members who have got a message in an archived direct conversation, which `UnarchiveDuty` brings back.
    var archivedWithNews: [(conversation: ConversationID, user: UserID)] = []
    /// A deleted account is ready for `ErasureDuty`.
    var hasAccountsToErase = false
    package var signingKeysChanged = false
    /// The ring, where it changed.
    package var ring: Ring?
    /// Removed devices, whose cursors in other partitions can be dropped.
    package var forgotten: [DeviceSighting] = []
    /// Users whose footprint has a new partition.
    package var grownFootprints: [UserID] = []
    /// Readers of the log that an operator has told to go on, by name.
    var resumed: [String] = []

    package init() {}

    /// Empties it for the next batch and keeps the memory that every message needs.
    package mutating func clear() {
        changes.removeAll(keepingCapacity: true)
        results.removeAll(keepingCapacity: true)
        committed.removeAll(keepingCapacity: true)
        hasReceipts = false
        readBySending.removeAll(keepingCapacity: true)
        news = []
        threadNews = []
        aboveMarks = []
        outdated = []
        deletedAccounts = []
        revoked = []
        tokensRevoked = []
        openedDirect = []
        archivedWithNews = []
        hasAccountsToErase = false
        signingKeysChanged = false
        ring = nil
        forgotten = []
        grownFootprints = []
        resumed = []
    }
}

package struct CommittedMessage: Sendable, Equatable {
    package var index: UInt64
    package var message: Message
    /// When the one before it in the conversation was sent; 0 if it is the first.
    package var previousSentAt: Int64
}
