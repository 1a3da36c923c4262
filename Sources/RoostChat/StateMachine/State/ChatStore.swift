package import RoostCore
package import RoostModel

/// What reads and duties can look up in a node's database. The calls block, so they run on a reader thread.
package protocol ChatStore: FeatureStores, SnapshotSource, Sendable {
    /// Entries `from ... through` in order. Stops before a damaged one, or before exceeding `maxBytes` once it has one.
    /// There are none if `from` is at or below the base.
    func entries(
        partition: PartitionID, from: UInt64, through: UInt64, maxBytes: Int
    ) throws(StoreError) -> [RaftEntry]
    /// Nil if there is none. At or below the base it may be a remnant, which must never be applied or replicated.
    func entry(partition: PartitionID, index: UInt64) throws(StoreError) -> RaftEntry?
    func base(of partition: PartitionID) throws(StoreError) -> RaftBase
    /// When the entry was written here, in microseconds since 1970 by this machine's clock. Nil if there is none.
    func syncedAt(partition: PartitionID, index: UInt64) throws(StoreError) -> Int64?
    /// The last entry that the partition's tables reflect.
    func appliedIndex(_ partition: PartitionID) throws(StoreError) -> UInt64
    func page(_ query: MessageQuery) throws(StoreError) -> MessagePage
    /// The messages that mention the user or everybody, are not deleted, and are wanted.
    func page(_ query: MessageQuery, mentioning user: UserID, where isWanted: (Message) -> Bool) throws(StoreError)
        -> MessagePage
    /// The latest pin or unpin of each message that the query's reader can read.
    func pinChanges(_ query: MessageQuery) throws(StoreError) -> MessagePage
    /// The seq of the message with this id, or of the one that the change with this id has changed.
    func seq(of id: MessageID, by sender: UserID, in conversation: ConversationID, partition: PartitionID)
        throws(StoreError) -> UInt64?
    /// Rows of messages with this id (an id may be used by several senders).
    func messages(withID id: MessageID, partition: PartitionID) throws(StoreError) -> [MessageRow]
    /// Counts the messages in `range` that can be read at `time`, and those that mention the user.
    func unread(
        partition: PartitionID, conversation: ConversationID, by user: UserID, in range: SeqRange, hidden: [UInt64],
        at time: Int64
    ) throws(StoreError) -> (messages: UInt64, mentions: UInt64)
    /// The highest seq whose message was sent before `stamp`; 0 if there is none.
    func lastSeq(partition: PartitionID, conversation: ConversationID, sentBefore stamp: Int64) throws(StoreError)
        -> UInt64
    /// The highest seq whose entry is at or below `index`; 0 if there is none.
    func lastSeq(partition: PartitionID, conversation: ConversationID, throughIndex index: UInt64) throws(StoreError)
        -> UInt64
    /// Up to `limit` messages that have expired by `time`, and the earliest expiry time.
    func expiring(
        partition: PartitionID, by time: Int64, newestFirst: Bool, limit: Int
    ) throws(StoreError) -> ExpiringMessages
    /// The events of up to `limit` rows of the log, in a range of applied entries. `time` is as in `MessageQuery`.
    func events(
        partition: PartitionID, after: UInt64, through: UInt64, limit: Int, at time: Int64
    ) throws(StoreError) -> EventPage
    /// Users in whose username or name these words begin, those with them in a row first. May lag the state.
    /// - Parameter disabled: searches the disabled accounts instead of the others.
    func users(
        partition: PartitionID, named beginning: String, disabled: Bool, limit: Int
    ) throws(StoreError) -> [UserID]
    /// Messages with certain words, as far as they are indexed.
    func search(_ query: SearchQuery) throws(StoreError) -> SearchPage
    /// Updates the index for up to about `maxBytes` of text in the query's conversations.
    func indexMessages(for query: SearchQuery, maxBytes: Int) throws(StoreError)
    /// By id.
    func accounts(partition: PartitionID, after user: UserID?, limit: Int) throws(StoreError) -> [AccountRecord]
    /// By user and device.
    func devices(partition: PartitionID, after last: DeviceSighting?, limit: Int) throws(StoreError) -> [DeviceSighting]
    /// By id. `next` is nil on the last page.
    func conversations(partition: PartitionID, after id: ConversationID?, limit: Int) throws(StoreError)
        -> (rows: [ConversationRow], next: ConversationID?)
    /// Those among `users` who have written in one of the conversations.
    func writers(partition: PartitionID, in conversations: [ConversationID], among users: Set<UserID>)
        throws(StoreError) -> Set<UserID>
}
