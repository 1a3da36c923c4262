public import RoostModel
internal import RoostProtocol

/// A thread as a node describes it to one user.
public struct ThreadStatus<Root: Decodable & Equatable & Sendable>: Decodable, Equatable, Sendable {
    public let conversation: ConversationID
    /// The seq of the root, which is the message that the thread began with.
    public let seq: UInt64
    /// The root message, or nil if the user cannot read it although they can read replies to it.
    public internal(set) var root: Root?
    public let isFollowing: Bool
    public let readSeq: UInt64
    /// Both counts are 0 unless the user follows the thread.
    public let unread: Int, mentions: Int
    let repliesRecord: RepliesRecord?

    public var replies: ThreadSummary? { repliesRecord?.summary }

    private enum Keys: String, CodingKey {
        case conversation = "conversation_id", root, following, readSeq = "read_seq", unread, mentions
        case seq, unavailable, replies
    }

    public init(from decoder: any Decoder) throws {
        let fields = try decoder.container(keyedBy: Keys.self)
        let ofRoot = try fields.nestedContainer(keyedBy: Keys.self, forKey: .root)
        conversation = try fields.decode(ConversationID.self, forKey: .conversation)
        seq = try ofRoot.decode(UInt64.self, forKey: .seq)
        root = ofRoot.contains(.unavailable) ? nil : try fields.decode(Root.self, forKey: .root)
        isFollowing = try fields.decode(Bool.self, forKey: .following)
        readSeq = try fields.decode(UInt64.self, forKey: .readSeq)
        unread = try fields.decode(Int.self, forKey: .unread)
        mentions = try fields.decode(Int.self, forKey: .mentions)
        repliesRecord = try ofRoot.decodeIfPresent(RepliesRecord.self, forKey: .replies)
    }
}

/// A page of followed threads. `nextCursor` fetches the next page, and is nil on the last.
public struct ThreadStatusPage<Root: Decodable & Equatable & Sendable>: Decodable, Equatable, Sendable {
    public let threads: [ThreadStatus<Root>]
    public let nextCursor: String?
    private let incomplete: Bool?

    /// Whether threads may be missing because the server could not read some conversations just now.
    public var isIncomplete: Bool { incomplete == true }

    private enum CodingKeys: String, CodingKey { case threads, incomplete, nextCursor = "next_cursor" }
}

typealias ThreadRecord = ThreadStatus<MessageRecord>

/// Requests about threads.
extension RoostClient {
    /// Returns the thread that a message begins or is in, even if the thread has no replies yet.
    public func thread(_ seq: UInt64, in id: ConversationID, token: String) async throws(RoostError)
        -> ThreadStatus<StoredMessage>
    {
        try await threadStatus(seq, in: id, following: nil, token)
    }

    /// Follows or unfollows a thread. Followers are notified of its replies, which count as unread for them. A new
    /// follower begins with no unread replies.
    @discardableResult
    public func follow(thread seq: UInt64, in id: ConversationID, _ isFollowing: Bool = true, token: String)
        async throws(RoostError) -> ThreadStatus<StoredMessage>
    {
        try await threadStatus(seq, in: id, following: isFollowing, token)
    }

    /// Returns the threads that the user follows, latest reply first, at most 50 per page.
    public func threads(onlyUnread: Bool = false, cursor: String? = nil, limit: Int = 20, token: String)
        async throws(RoostError) -> ThreadStatusPage<StoredMessage>
    {
        try await threadPage(onlyUnread: onlyUnread, cursor: cursor, limit: limit, token)
    }

    /// Marks all threads of all conversations as read.
    public func markThreadsRead(token: String) async throws(RoostError) {
        try await submit("POST", "/api/threads/read", [:], token)
    }

    /// - Parameter following: whether the user follows the thread from now on, or nil to leave that unchanged.
    func threadStatus<Root>(_ seq: UInt64, in id: ConversationID, following: Bool?, _ token: String)
        async throws(RoostError) -> ThreadStatus<Root>
    {
        let path = "/api/conversations/\(id)/threads/\(seq)"
        guard let following else { return try await get(path, [], token) }
        return try await submit("PUT", path + "/me", ["following": .bool(following)], token).decoded()
    }

    func threadPage<Root>(onlyUnread: Bool, cursor: String?, limit: Int, _ token: String) async throws(RoostError)
        -> ThreadStatusPage<Root>
    {
        let query: [(String, String?)] = [("limit", "\(limit)"), ("cursor", cursor), ("unread", "\(onlyUnread)")]
        return try await get("/api/threads", query, token)
    }
}

extension RoostSession {
    /// Writes a read mark at once, if there is a connection.
    func write(_ read: ClientRead) {
        if machine.isOpen { connection?.write([read.text]) }
    }
}
