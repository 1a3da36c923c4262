package import RoostModel

/// Says which thread a reply is in. The row outlasts the reply's deletion, because a placeholder stays in the thread.
///
/// These rows are not kept in memory. The database writer calls `merged` to combine a new row with what is stored.
package struct ThreadReplyRow: MergedRow {
    package static let table: CheckedTable = CheckedTable(
        50, "thread_replies", key: ["conversation", "seq"],
        values: ["root", "sender", "sent_at", "gone_at", "is_aside", "asides"])

    private var conversation: ConversationID
    private var seq: UInt64
    /// The seq of the thread's first message. It is 0 in a row that only marks the stored row as deleted.
    private var root: UInt64 = 0
    private var sender: UserID = .everybody
    private var sentAt: Int64 = 0
    /// The time until which the reply counts: when it expires, or 0 once it is deleted.
    private var goneAt: Int64 = 0
    /// Whether the reply was sent only to its thread, and not also to the conversation's main line.
    private var isAside: Bool = false
    /// How many of the conversation's replies up to this one have `isAside` set. The difference between two rows tells
    /// how many such replies lie between them.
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
        self.conversation = conversation
        seq = try row.bits(1)
        root = try row.bits(2)
        sender = try UserID(row.uuid(3))
        sentAt = try row.integer(4)
        goneAt = try row.integer(5)
        isAside = try row.integer(6) != 0
        asides = try row.integer(7)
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
        var row = self
        row.asides = (previous?.asides ?? 0) + (isAside ? 1 : 0)
        return row
    }
}

/// Says whether a user follows a thread, and how far they have read it.
package struct ThreadFollow: MergedRow {
    enum Effect: Sendable, Equatable {
        /// The user follows from the first reply on, unless they have followed or unfollowed before.
        case followUnlessDecided
        /// The user follows. If they did not follow before, the replies up to this seq count as read.
        case follow(after: UInt64)
        case unfollow
        case read(UInt64)
        /// The state comes from an import. If a row is stored already, it keeps whether the user follows, and the
        /// higher of the two read marks applies.
        case imported(isFollowing: Bool, read: UInt64)
    }

    /// The `root` of the row whose read mark applies to all threads of the conversation.
    package static let allThreads: UInt64 = 0
    package static let table: CheckedTable = CheckedTable(
        51, "thread_follows", key: ["conversation", "user", "root"], values: ["is_following", "read"])

    private var conversation: ConversationID
    private var user: UserID
    private var root: UInt64
    package private(set) var isFollowing: Bool = false
    package private(set) var read: UInt64 = 0
    /// The change that `merged` applies to the stored row. It is nil in a row that was read from the table.
    private var effect: Effect?

    init(_ effect: Effect, of user: UserID, root: UInt64, in conversation: ConversationID) {
        self.effect = effect
        self.user = user
        self.root = root
        self.conversation = conversation
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        self.conversation = conversation
        user = try UserID(row.uuid(1))
        root = try row.bits(2)
        isFollowing = try row.integer(3) != 0
        read = try row.bits(4)
    }

    package var keyCells: [Cell] { [.id(conversation), .id(user), .bits(root)] }
    package var valueCells: [Cell] { [.integer(isFollowing ? 1 : 0), .bits(read)] }

    package func merged(with previous: Self?) -> Self? {
        let stored: Self? = previous.flatMap { $0.user == user && $0.root == root ? $0 : nil }
        var row = stored ?? self
        switch effect {
        case .followUnlessDecided where stored == nil: row.isFollowing = true
        case .follow(let seq) where !row.isFollowing:
            row.isFollowing = true
            row.read = max(row.read, seq)
        case .unfollow: row.isFollowing = false
        // Nothing is unread in a thread that the user has never followed, so its read mark is not worth a row.
        case .read(let seq) where seq > row.read && (stored != nil || root == Self.allThreads): row.read = seq
        case .imported(let isFollowing, let seq) where stored == nil || seq > row.read:
            row.isFollowing = stored?.isFollowing ?? isFollowing
            row.read = seq
        default: return nil
        }
        return row
    }
}
