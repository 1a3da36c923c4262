package import RoostModel

/// A page of a conversation's log.
package struct MessageQuery: Sendable {
    package enum Wanted: Sendable {
        /// Messages as they are now, for a reader, or for nobody in particular.
        case messages(for: UserID?)
        /// What a device of this user has to be told: messages as they are now, and changes of earlier ones. A change that a
        /// later one has replaced is left out, and so is one of a message that stands in the same page.
        case events(for: UserID)
        /// For feeds: messages as they are now, and all changes except edits whose text is gone.
        case everything
    }
    package var partition: PartitionID
    package var conversation: ConversationID
    package var wanted: Wanted
    /// Seqs: `after` < seq < `before`.
    package var after: UInt64
    package var before: UInt64
    package var descending: Bool
    /// Messages to pass over first.
    package var skip: Int
    package var limit: Int
    /// Of contents, about.
    package var maxBytes: Int
    /// The time of now, microseconds since 1970: messages that have to go by then look as if they were deleted.
    package var time: Int64
    /// Changes above it are not for the reader.
    package var changesEnd: UInt64
    /// Seqs of messages to leave out; sorted.
    package var hidden: [UInt64]
    /// - Parameter time: 0 for messages as they stand in the tables.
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
}

package struct MessagePage: Sendable {
    package var messages: [LoggedMessage] = []
    package var skipped = 0
    /// The last seq looked at; 0 where there was none.
    package var reached: UInt64 = 0
    /// Nothing is left between there and the end of what was asked for.
    package var isWhole = true
    /// Something stands there without its content, and what took its place is not known here yet: only the leader can say
    /// what it is now.
    package var isBehind = false
    package init() {}
}

extension NodeStore {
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
