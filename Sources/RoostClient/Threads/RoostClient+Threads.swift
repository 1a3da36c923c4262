public import RoostModel
internal import RoostProtocol

/// A thread as a node describes it to one user.
public struct ThreadStatus<Root: Decodable & Equatable & Sendable>: Decodable, Equatable, Sendable {
    public let conversation: ConversationID
    /// The seq of the root.
    public let seq: UInt64
    /// Nil if the user cannot read the root, although they can read replies to it.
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

    /// Some conversations could not be read just now.
    public var isIncomplete: Bool { incomplete == true }

    private enum CodingKeys: String, CodingKey { case threads, incomplete, nextCursor = "next_cursor" }
}

typealias ThreadRecord = ThreadStatus<MessageRecord>

/// Except for `history`, these calls throw `unsupported` at a node before version 1.2.
extension RoostClient {
    /// Like `history(of:before:after:size:token:)`, for one thread or for the main line.
    public func history(
        of id: ConversationID, in line: MessageLine, before: UInt64? = nil, after: UInt64? = nil, size: Int = 50,
        token: String
    ) async throws(RoostError) -> [StoredMessage] {
        let place: [(String, String?)] = [("before", before?.description), ("after", after?.description)]
        let all: [StoredMessage] = try await page(of: id, line.query + place, size, events: false, token)
        // Nodes before version 1.2 ignore the line.
        return all.filter { line.has($0) }
    }

    /// The thread that a message begins or is in, even if it has no replies yet.
    public func thread(_ seq: UInt64, in id: ConversationID, token: String) async throws(RoostError)
        -> ThreadStatus<StoredMessage>
    {
        try await threadStatus(seq, in: id, following: nil, token)
    }

    /// Followers are notified of its replies, and have them counted. Who begins to follow has nothing unread.
    @discardableResult
    public func follow(thread seq: UInt64, in id: ConversationID, _ isFollowing: Bool = true, token: String)
        async throws(RoostError) -> ThreadStatus<StoredMessage>
    {
        try await threadStatus(seq, in: id, following: isFollowing, token)
    }

    /// The threads that the user follows, latest reply first, at most 50 per page.
    public func threads(onlyUnread: Bool = false, cursor: String? = nil, limit: Int = 20, token: String)
        async throws(RoostError) -> ThreadStatusPage<StoredMessage>
    {
        try await threadPage(onlyUnread: onlyUnread, cursor: cursor, limit: limit, token)
    }

    /// Marks all threads of all conversations as read.
    public func markThreadsRead(token: String) async throws(RoostError) {
        do { try await submit("POST", "/api/threads/read", [:], token) } catch { throw Self.explained(error) }
    }

    /// - Parameter following: nil leaves that as it is.
    func threadStatus<Root>(_ seq: UInt64, in id: ConversationID, following: Bool?, _ token: String)
        async throws(RoostError) -> ThreadStatus<Root>
    {
        let path = "/api/conversations/\(id)/threads/\(seq)"
        do throws(RoostError) {
            guard let following else { return try await get(path, [], token) }
            return try await submit("PUT", path + "/me", ["following": .bool(following)], token).decoded()
        } catch { throw Self.explained(error) }
    }

    func threadPage<Root>(onlyUnread: Bool, cursor: String?, limit: Int, _ token: String) async throws(RoostError)
        -> ThreadStatusPage<Root>
    {
        let query: [(String, String?)] = [("limit", "\(limit)"), ("cursor", cursor), ("unread", "\(onlyUnread)")]
        do { return try await get("/api/threads", query, token) } catch { throw Self.explained(error) }
    }

    private static func explained(_ error: RoostError) -> RoostError {
        guard error.status == 404, error.code != .unknownMessage, error.code != .unknownConversation else {
            return error
        }
        return RoostError(.unsupported, "threads and polls need nodes of version 1.2: upgrade the cluster", status: 404)
    }
}

extension RoostSession {
    /// Throws `unsupported` if a node says that it is older than version 1.2, because it would take a reply or a poll
    /// for a plain message. If no node answers, the message is not held up.
    package func requireThreads() async throws(RoostError) {
        guard !hasSeenThreads else { return }
        do throws(RoostError) {
            // An old node answers with 404 even before the session has a token.
            _ = try await client.threads(limit: 1, token: token?.token ?? "")
            hasSeenThreads = true
        } catch {
            if error.code == .unsupported { throw error }
        }
    }

    /// Writes a read mark at once, if there is a connection.
    func write(_ read: ClientRead) {
        if machine.isOpen { connection?.write([read.text]) }
    }
}
