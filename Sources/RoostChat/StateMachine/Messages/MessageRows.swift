package import RoostCore
package import RoostModel

package struct MessageRow: Sendable, Equatable {
    package var conversation: ConversationID
    package var seq: UInt64
    package var index: UInt64
    package var sentAt: Int64
    package var id: MessageID
    package var sender: UserID
    /// Stable hash of what the sender wrote.
    package var contentHash: UInt64
    /// The message's number. A change has the number of the last message before it.
    package var number: UInt64
    /// Of a change: the seq of its message, and when the last message before it was sent. 0 for a message.
    package var target: UInt64
    package var lastMessageAt: Int64
    /// Who is mentioned. Not a column: each is a row of its own.
    package var mentions: [UserID]
    /// In microseconds since 1970, or 0 for never. Stored in a separate table.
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
    /// Of an edit: whom the message mentions from now on.
    package var mentions: [UserID] = []
}

/// The last send of a session to a conversation; expires by index, never by clock.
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

/// Answers whether a message id is known, from the state tables. Synchronous: a lookup by key.
package protocol KnownMessages {
    /// The message of this identity whose rows are in the state tables, whatever its index.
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
