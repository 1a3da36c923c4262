import NIOCore
import RoostChat
import RoostCore
import RoostModel

/// Something that a client shows beside messages. Its present value replaces all earlier ones.
enum ShownPart: Sendable, Hashable {
    case conversation(ConversationID)
    case receipts(ConversationID)
    /// The profile of the session's own user also stands for their account.
    case profile(UserID)
    case team
}

/// The parts that are out of date at one session. However often a part changes, it waits here once, and its value is looked
/// up only when the socket has room. The parts are looked up one at a time.
struct OutdatedParts: Sendable {
    /// With more parts than this, a new session is the cheaper way to bring the client up to date.
    static let limit = 4_096

    private var waiting = UniqueQueue<ShownPart>()
    /// The part that is being looked up.
    private(set) var current: ShownPart?
    /// The session has joined these partitions since it opened, and has not listed their conversations yet.
    private var unlisted = PartitionSet()
    private var listsUnderWay = 0
    /// These conversations were added meanwhile, so a list does not repeat them.
    private var added: Set<ConversationID> = []
    private var recentFrames = RecentFrames()

    /// Returns false if there is no room for the part.
    @discardableResult
    mutating func add(_ part: ShownPart) -> Bool {
        guard waiting.count < Self.limit else { return waiting.contains(part) }
        waiting.append(part)
        if case .conversation(let id) = part, listsUnderWay > 0 || !unlisted.isEmpty, added.count < Self.limit {
            added.insert(id)
        }
        return true
    }

    /// Returns the part to look up now. `done` must follow.
    mutating func next() -> ShownPart? {
        guard current == nil else { return nil }
        current = waiting.popFirst()
        return current
    }

    mutating func done() { current = nil }

    /// Call it for a frame of a kind that often comes twice. Returns false if the same frame was written lately.
    mutating func noteWritten(_ text: ByteBuffer) -> Bool { recentFrames.insert(text) }

    // MARK: Partitions that are new to the session

    mutating func expect(_ partitions: [PartitionID]) { for partition in partitions { unlisted[partition] = true } }

    /// The list will lack a conversation that the user has left again, so those with something unread count too.
    mutating func noteUnread(_ conversation: ConversationID, in partition: PartitionID) {
        if unlisted[partition] { add(.conversation(conversation)) }
    }

    /// Returns true if the partition is to be listed. `listed` must follow.
    mutating func beginList(of partition: PartitionID) -> Bool {
        guard exchange(&unlisted[partition], with: false) else { return false }
        listsUnderWay += 1
        return true
    }

    mutating func listed(_ conversations: [ConversationID]) {
        for conversation in conversations where !added.contains(conversation) { add(.conversation(conversation)) }
        listsUnderWay -= 1
        if listsUnderWay == 0, unlisted.isEmpty { added = [] }
    }
}

/// Remembers a session's last frames of a kind that often comes twice.
struct RecentFrames: Sendable {
    private static let capacity = 32

    private var hashes: [UInt64] = []

    /// Returns false if the same frame was written lately.
    mutating func insert(_ text: ByteBuffer) -> Bool {
        let hash = StableHash.of(text.readableBytesView)
        guard !hashes.contains(hash) else { return false }
        hashes = hashes.suffix(Self.capacity - 1) + [hash]
        return true
    }
}
