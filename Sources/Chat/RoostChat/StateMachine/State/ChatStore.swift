package import RoostCore
package import RoostModel

/// What reads and a leader's background jobs can look up in a node's database. The methods block, so they run on a
/// reader thread.
package protocol ChatStore: FeatureStores, SnapshotSource, Sendable {
    /// Returns the log entries `from ... through` in order. It stops before a damaged entry, and before it would exceed
    /// `maxBytes` unless it has no entry yet. The result is empty if `from` is at or below the base, which is the index
    /// up to which the log is compacted.
    func entries(
        partition: PartitionID, from: UInt64, through: UInt64, maxBytes: Int
    ) throws(StoreError) -> [RaftEntry]
    /// Returns a log entry, or nil if there is none. In the compacted part of the log, the entry may be only a remnant
    /// of the original, and must never be applied or replicated.
    func entry(partition: PartitionID, index: UInt64) throws(StoreError) -> RaftEntry?
    func base(of partition: PartitionID) throws(StoreError) -> RaftBase
    /// Returns when the entry was written on this node, in microseconds since 1970 by this machine's clock, or nil if
    /// there is no such entry.
    func syncedAt(partition: PartitionID, index: UInt64) throws(StoreError) -> Int64?
    /// Returns the index of the last entry that the partition's tables reflect.
    func appliedIndex(_ partition: PartitionID) throws(StoreError) -> UInt64
    func page(_ query: MessageQuery) throws(StoreError) -> MessagePage
    /// Returns the messages that mention the user or everybody, are not deleted, and pass `isWanted`.
    func page(_ query: MessageQuery, mentioning user: UserID, where isWanted: (Message) -> Bool) throws(StoreError)
        -> MessagePage
    /// Returns the latest pin or unpin of each message that the query's reader can read.
    func pinChanges(_ query: MessageQuery) throws(StoreError) -> MessagePage
    /// Returns the seq of the message with this id. If the id belongs to a change, such as an edit, it returns the seq
    /// of the changed message.
    func seq(of id: MessageID, by sender: UserID, in conversation: ConversationID, partition: PartitionID)
        throws(StoreError) -> UInt64?
    /// Returns the rows of all messages with this id. Several senders may have used the same id.
    func messages(withID id: MessageID, partition: PartitionID) throws(StoreError) -> [MessageRow]
    /// Counts the messages in `range` that can be read at `time`, and those that mention the user.
    func unread(
        partition: PartitionID, conversation: ConversationID, by user: UserID, in range: SeqRange, hidden: [UInt64],
        at time: Int64
    ) throws(StoreError) -> (messages: UInt64, mentions: UInt64)
    /// Returns the highest seq whose message was sent before `stamp`, or 0 if there is none.
    func lastSeq(partition: PartitionID, conversation: ConversationID, sentBefore stamp: Int64) throws(StoreError)
        -> UInt64
    /// Returns the highest seq whose log entry is at or below `index`, or 0 if there is none.
    func lastSeq(partition: PartitionID, conversation: ConversationID, throughIndex index: UInt64) throws(StoreError)
        -> UInt64
    /// Returns up to `limit` messages that have expired by `time`, and the earliest expiry time.
    func expiring(
        partition: PartitionID, by time: Int64, newestFirst: Bool, limit: Int
    ) throws(StoreError) -> ExpiringMessages
    /// Returns the events of up to `limit` rows of the log, from a range of applied entries.
    /// - Parameter time: the current time in microseconds since 1970. Messages that have expired by then appear as
    ///   deleted.
    func events(
        partition: PartitionID, after: UInt64, through: UInt64, limit: Int, at time: Int64
    ) throws(StoreError) -> EventPage
    /// Returns the users whose username or name has words that begin with the words of `beginning`. Users who have
    /// those words in a row come first. The result may lag behind the partition's state.
    /// - Parameter disabled: whether to search the disabled accounts instead of the others.
    func users(
        partition: PartitionID, named beginning: String, disabled: Bool, limit: Int
    ) throws(StoreError) -> [UserID]
    /// Returns the messages that contain the query's words, as far as they are in the search index.
    func search(_ query: SearchQuery) throws(StoreError) -> SearchPage
    /// Returns the partition's open groups, without most of those that have no message with the query's words.
    func openGroups(mayMatch query: SearchQuery) throws(StoreError) -> [ConversationID]
    /// Adds up to about `maxBytes` of text from the query's conversations to the search index.
    func indexMessages(for query: SearchQuery, maxBytes: Int) throws(StoreError)
    /// Returns a page of accounts, ordered by id.
    func accounts(partition: PartitionID, after user: UserID?, limit: Int) throws(StoreError) -> [AccountRecord]
    /// Returns a page of devices, ordered by user and then by device.
    func devices(partition: PartitionID, after last: DeviceSighting?, limit: Int) throws(StoreError) -> [DeviceSighting]
    /// Returns a page of conversations, ordered by id. `next` is nil on the last page.
    func conversations(partition: PartitionID, after id: ConversationID?, limit: Int) throws(StoreError)
        -> (rows: [ConversationRow], next: ConversationID?)
    /// Returns those of `users` who have written in one of the conversations.
    func writers(partition: PartitionID, in conversations: [ConversationID], among users: Set<UserID>)
        throws(StoreError) -> Set<UserID>
}
