package import RoostCore
package import RoostModel

/// A page of a conversation's log.
package struct MessageQuery: Sendable {
    package enum Wanted: Sendable {
        /// Messages as they are now, for a reader, or for nobody in particular.
        case messages(for: UserID?)
        /// Events for a device of this user: messages in their current state, and changes to earlier ones. Superseded
        /// changes and changes to messages in the same page are omitted.
        case events(for: UserID)
        /// For readers of the log: messages as they are now, and all changes except edits whose text is gone.
        /// A streamed message stands in the place of the edit that ended it.
        case everything
    }
    package var partition: PartitionID
    package var conversation: ConversationID
    package var wanted: Wanted
    /// Seqs: `after` < seq < `before`.
    package var after: UInt64
    package var before: UInt64
    package var descending: Bool
    /// The number of messages to skip.
    package var skip: Int
    package var limit: Int
    /// Approximate limit on the total size of contents.
    package var maxBytes: Int
    /// A page with fewer bytes than this takes the next message even if that exceeds `maxBytes`.
    package var minBytes: Int = 0
    /// The current time in microseconds since 1970. Expired messages appear as deleted.
    package var time: Int64
    /// The reader may not see changes above this seq.
    package var changesEnd: UInt64
    /// Seqs of messages to leave out; sorted.
    package var hidden: [UInt64]
    /// Goes with `Wanted.messages`, and not with `skip`.
    package var selection: MessageSelection?
    /// What the reader can read, for extensions that count other messages. If it is empty, they count all.
    package var readable: [SeqRange] = []
    /// False spares a caller that does not need them the lookups of `StoredExtension`s.
    package var asksExtensions: Bool = true
    /// The highest seq that a revision may reveal. With 0 a message shows none above its own.
    package var maxRevision: UInt64 = 0
    /// - Parameter time: 0 ignores expiry.
    package init(
        partition: PartitionID, conversation: ConversationID, wanted: Wanted, at time: Int64, after: UInt64,
        before: UInt64, descending: Bool = false, skip: Int = 0, limit: Int, maxBytes: Int, changesEnd: UInt64 = .max,
        hidden: [UInt64] = []
    ) {
        self.partition = partition
        self.conversation = conversation
        self.wanted = wanted
        self.after = after
        self.before = before
        self.descending = descending
        self.skip = skip
        self.limit = limit
        self.maxBytes = maxBytes
        self.time = time
        self.changesEnd = changesEnd
        self.hidden = hidden
    }

    /// Returns whether a page that has `bytes` already may take a further message.
    package func hasRoom(for message: Message, after bytes: Int) -> Bool {
        bytes < minBytes || bytes + message.payloadBytes <= maxBytes
    }
}

extension MessageQuery.Wanted {
    package var reader: UserID? {
        switch self {
        case .messages(let reader): reader
        case .events(let reader): reader
        case .everything: nil
        }
    }
}

/// What a page of history holds instead of all messages.
package enum MessageSelection: UInt8, Sendable, WireTag {
    case pinned = 1
    case withAttachments = 2
    /// All messages, and the changes of the conversation itself.
    case events = 3
}

package struct MessagePage: Sendable {
    package var messages: [LoggedMessage] = []
    package var skipped = 0
    /// The last seq looked at; 0 if there was none.
    package var reached: UInt64 = 0
    /// The page reaches the end of the requested range.
    package var isWhole = true
    /// A row was stripped, but this replica has not applied its replacement yet. Ask the leader.
    package var isBehind = false
    var bytes: Int { messages.reduce(0) { $0 + $1.message.payloadBytes } }
    package init() {}
}

extension ChatStore {
    /// Messages as they are now, with `after` < seq < `before`.
    package func messages(
        partition: PartitionID, conversation: ConversationID, at time: Int64 = 0, after: UInt64, before: UInt64,
        descending: Bool,
        skip: Int, limit: Int, maxBytes: Int, changesEnd: UInt64 = .max
    ) throws(StoreError) -> [LoggedMessage] {
        try page(
            MessageQuery(
                partition: partition, conversation: conversation, wanted: .messages(for: nil), at: time,
                after: after, before: before, descending: descending, skip: skip, limit: limit, maxBytes: maxBytes,
                changesEnd: changesEnd)
        ).messages
    }
}

package struct LoggedMessage: Sendable, Equatable {
    package var index: UInt64
    package var message: Message
    /// The seq of the edit in whose place a streamed message stands.
    package var endSeq: UInt64?
    package init(index: UInt64, message: Message) { (self.index, self.message) = (index, message) }
}
