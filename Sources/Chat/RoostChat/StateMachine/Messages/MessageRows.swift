package import RoostCore
package import RoostModel

/// The row of a message, or of a change such as an edit. The content is only in the log entry at `index`.
package struct MessageRow: Sendable, Equatable {
    package var conversation: ConversationID
    package var seq: UInt64
    package var index: UInt64
    package var sentAt: Int64
    package var id: MessageID
    package var sender: UserID
    /// A stable hash of what the sender wrote.
    package var contentHash: UInt64
    /// The message's number, which unlike a seq counts only messages. A change has the number of the last message
    /// before it.
    package var number: UInt64
    /// For a change, the seq of the message that it changes. It is 0 for a message.
    package var target: UInt64
    /// For a change, when the last message before it was sent. It is 0 for a message.
    package var lastMessageAt: Int64
    /// The users who are mentioned. They are not a column, but rows of the table `mentions`.
    package var mentions: [UserID]
    /// When the message expires, in microseconds since 1970, or 0 for never. This is stored in the table `expiring`.
    package var expiresAt: Int64
    package init(
        conversation: ConversationID, seq: UInt64, index: UInt64, sentAt: Int64, id: MessageID, sender: UserID,
        contentHash: UInt64, number: UInt64 = 0, target: UInt64 = 0, lastMessageAt: Int64 = 0, mentions: [UserID] = [],
        expiresAt: Int64 = 0
    ) {
        self.conversation = conversation
        self.seq = seq
        self.index = index
        self.sentAt = sentAt
        self.id = id
        self.sender = sender
        self.contentHash = contentHash
        self.number = number
        self.target = target
        self.lastMessageAt = lastMessageAt
        self.mentions = mentions
        self.expiresAt = expiresAt
    }
}

/// A message's latest change of one kind.
package struct ChangeRow: Sendable, Equatable {
    package var conversation: ConversationID
    /// The change's own seq.
    package var seq: UInt64
    package var change: MessageChange
    /// For an edit, the users whom the message mentions from now on.
    package var mentions: [UserID] = []
}

/// The last send of a session to a conversation, against which the order of its next send is checked. The row expires
/// by the log's index, never by a clock.
package struct SendOrderRow: Sendable, Equatable {
    package var session: SessionID
    package var conversation: ConversationID
    package var run: UInt32
    package var counter: UInt64
    package var index: UInt64
    package init(session: SessionID, conversation: ConversationID, run: UInt32, counter: UInt64, index: UInt64) {
        self.session = session
        self.conversation = conversation
        self.run = run
        self.counter = counter
        self.index = index
    }
}

/// Finds out from the tables whether a message id is known. The lookup is by key, and so is synchronous.
package protocol KnownMessages {
    /// Returns the row of the message with this conversation, sender and id if the tables have it, whatever its log
    /// index is.
    func knownMessage(
        partition: PartitionID, conversation: ConversationID, sender: UserID, id: MessageID
    ) -> MessageRow?
}

extension CheckedTable {
    package static let messages = CheckedTable(
        12, "messages", key: ["conversation", "seq"],
        values: ["idx", "sent_at", "content_hash", "number", "target", "last_message_at"])
    package static let messageChanges = CheckedTable(
        13, "message_changes", key: ["conversation", "target", "kind"], values: ["seq", "value"])
    package static let mentions = CheckedTable(15, "mentions", key: ["conversation", "user", "seq"])
    package static let expiring = CheckedTable(
        16, "expiring", key: ["conversation", "seq"], values: ["partition", "expires_at", "sender"])
    package static let messageIDs = CheckedTable(
        18, "message_ids", key: ["conversation", "bucket", "last_seq"], values: ["ids"])
    package static let sendOrders = CheckedTable(
        28, "send_orders", key: ["partition", "id", "session"], values: ["run", "counter", "idx"])
}
