package import RoostModel

/// Says which thread a message is in. The row outlasts the message's deletion, because its placeholder stays in the thread.
package struct ThreadReplyRow: MergedRow {
    package static let table: CheckedTable = CheckedTable(
        50, "thread_replies", key: ["conversation", "seq"],
        values: ["root", "sender", "sent_at", "gone_at", "is_aside", "asides"])

    private var conversation: ConversationID
    private var seq: UInt64
    /// It is 0 in a row that only marks the stored one as deleted.
    private var root: UInt64 = 0
    private var sender: UserID = .everybody
    private var sentAt: Int64 = 0
    /// The reply counts until this time, which is 0 once it is deleted.
    private var goneAt: Int64 = 0
    /// Whether it is missing from the main line.
    private var isAside: Bool = false
    /// A running count of the replies that are aside, so that two rows tell how many lie between them.
    private var asides: Int64 = 0

    init(_ row: MessageRow, _ reply: ThreadReply) {
        conversation = row.conversation
        seq = row.seq
        root = reply.root
        sender = row.sender
        sentAt = row.sentAt
        goneAt = row.expiresAt > 0 ? row.expiresAt : .max
        isAside = !reply.isAlsoInMain
    }

    init(deleting seq: UInt64, in conversation: ConversationID) {
        self.conversation = conversation
        self.seq = seq
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        (self.conversation, seq, root, sender) = try (conversation, row.bits(1), row.bits(2), UserID(row.uuid(3)))
        (sentAt, goneAt, isAside, asides) = try (row.integer(4), row.integer(5), row.integer(6) != 0, row.integer(7))
    }

    package var keyCells: [Cell] { [.id(conversation), .bits(seq)] }
    package var valueCells: [Cell] {
        [.bits(root), .id(sender), .integer(sentAt), .integer(goneAt), .integer(isAside ? 1 : 0), .integer(asides)]
    }

    package func merged(with previous: Self?) -> Self? {
        guard root > 0 else {
            guard var stored = previous, stored.seq == seq else { return nil }
            stored.goneAt = 0
            return stored
        }
        var row: Self = self
        row.asides = (previous?.asides ?? 0) + (isAside ? 1 : 0)
        return row
    }
}

/// Says whether a user follows a thread, and how far they have read it.
package struct ThreadFollow: MergedRow {
    enum Effect: Sendable, Equatable {
        /// The user follows from the first reply on, unless they have followed or unfollowed before.
        case followUnlessDecided
        /// The user follows. If they did not, the replies up to this seq count as read.
        case follow(after: UInt64)
        case unfollow
        case read(UInt64)
        /// A stored row keeps whether the user follows, and its mark if that is higher.
        case imported(isFollowing: Bool, read: UInt64)
    }

    /// The row with this root holds a mark that counts for all threads of the conversation.
    package static let allThreads: UInt64 = 0
    package static let table: CheckedTable = CheckedTable(
        51, "thread_follows", key: ["conversation", "user", "root"], values: ["is_following", "read"])

    private var conversation: ConversationID
    private var user: UserID
    private var root: UInt64
    package private(set) var isFollowing: Bool = false
    package private(set) var read: UInt64 = 0
    /// It is nil in a stored row.
    private var effect: Effect?

    init(_ effect: Effect, of user: UserID, root: UInt64, in conversation: ConversationID) {
        self.effect = effect
        self.user = user
        self.root = root
        self.conversation = conversation
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        (self.conversation, user, root) = try (conversation, UserID(row.uuid(1)), row.bits(2))
        (isFollowing, read) = try (row.integer(3) != 0, row.bits(4))
    }

    package var keyCells: [Cell] { [.id(conversation), .id(user), .bits(root)] }
    package var valueCells: [Cell] { [.integer(isFollowing ? 1 : 0), .bits(read)] }

    package func merged(with previous: Self?) -> Self? {
        let stored: Self? = previous.flatMap { $0.user == user && $0.root == root ? $0 : nil }
        var row: Self = stored ?? self
        switch effect {
        case .followUnlessDecided where stored == nil: row.isFollowing = true
        case .follow(let seq) where !row.isFollowing: (row.isFollowing, row.read) = (true, max(row.read, seq))
        case .unfollow: row.isFollowing = false
        // Nothing is unread in a thread that one has never followed, so its mark is not worth a row.
        case .read(let seq) where seq > row.read && (stored != nil || root == Self.allThreads): row.read = seq
        case .imported(let isFollowing, let seq) where stored == nil || seq > row.read:
            (row.isFollowing, row.read) = (stored?.isFollowing ?? isFollowing, seq)
        default: return nil
        }
        return row
    }
}
