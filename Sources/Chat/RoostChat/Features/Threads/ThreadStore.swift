package import RoostCore
package import RoostModel

/// A thread as one member sees it.
package struct MemberThread: Sendable, Equatable {
    package var conversation: ConversationID
    package var seq: UInt64
    /// The summary of the replies, or nil if the member can read no reply.
    package var replies: ThreadSummary?
    /// Whether the member follows the thread, or nil if they have neither followed nor unfollowed it.
    package var isFollowing: Bool?
    package var readSeq: UInt64 = 0
    package var unread: UInt64 = 0
    package var mentions: UInt64 = 0
    /// The message at which the thread begins, or nil if the member cannot read it or it was not asked for.
    package var root: Message?

    package init(conversation: ConversationID, seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    package var place: ThreadPlace { ThreadPlace(lastAt: replies?.lastAt ?? 0, conversation: conversation, root: seq) }
}

extension MemberThread: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.seq, $0.replies, $0.isFollowing, $0.readSeq, $0.unread, $0.mentions, $0.root) }
        ) {
            var thread = MemberThread(conversation: $0, seq: $1)
            thread.replies = $2
            thread.isFollowing = $3
            thread.readSeq = $4
            thread.unread = $5
            thread.mentions = $6
            thread.root = $7
            return thread
        }
    }
}

/// A thread's position in a user's list of threads. The thread with the latest reply comes first.
package struct ThreadPlace: Sendable, Comparable, WireRecord, BinaryCodable {
    var lastAt: Int64
    var conversation: ConversationID
    var root: UInt64

    package init(lastAt: Int64, conversation: ConversationID, root: UInt64) {
        self.lastAt = lastAt
        self.conversation = conversation
        self.root = root
    }

    package static func < (a: Self, b: Self) -> Bool {
        (b.lastAt, a.conversation, a.root) < (a.lastAt, b.conversation, b.root)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.lastAt, $0.conversation, $0.root) }, Self.init) }
}

/// The lookups in the tables of threads. A thread is identified by `root`, the seq of the message at which it begins.
package protocol ThreadStore {
    /// Returns the unread counts, summed over the threads that the reader follows. Mentions by `blocked` users do not
    /// count.
    func threadCounts(for reader: ConversationReader, blocked: [UserID]) throws(StoreError) -> ThreadCounts
    /// Returns the list positions of the threads that the reader follows and that have replies, in no particular order.
    func followedThreads(of reader: ConversationReader, onlyUnread: Bool) throws(StoreError) -> [ThreadPlace]
    /// Returns a thread as the reader sees it, but without its root message. Mentions by `blocked` users do not count.
    func thread(_ root: UInt64, for reader: ConversationReader, blocked: [UserID]) throws(StoreError) -> MemberThread
    /// Whether the reader can read any reply.
    func hasReplies(to root: UInt64, for reader: ConversationReader) throws(StoreError) -> Bool
    /// Returns each user who follows the thread or has seen some of it, with how far they have read.
    func participants(
        in root: UInt64, of conversation: ConversationID, partition: PartitionID
    ) throws(StoreError) -> [UserID: Attention.ThreadPart]
    func follows(_ read: ArchivedFollowsRead, partition: PartitionID) throws(StoreError) -> [ArchivedFollow]
    func sightings(_ read: ArchivedSightingsRead, partition: PartitionID) throws(StoreError) -> [ThreadMark]
    /// Returns a page of the replies to `root`. If `root` is nil, it returns a page of the conversation without the
    /// replies that were sent only to a thread.
    func page(_ query: MessageQuery, inThread root: UInt64?) throws(StoreError) -> MessagePage
}
