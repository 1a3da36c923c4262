import NIOCore
import RoostChat
import RoostCore
import RoostModel

/// Something that a client shows besides messages. Only its current value matters, because that replaces all earlier
/// values.
enum ShownPart: Sendable, Hashable {
    case conversation(ConversationID)
    /// A conversation with its members, even if the session is lean.
    case members(ConversationID)
    case receipts(ConversationID)
    /// A user's profile. For the session's own user, it also stands for their account.
    case profile(UserID)
    case team
}

/// The parts that are out of date at one session's client. However often a part changes, it is queued only once, and
/// its value is looked up only when the socket has room. The parts are looked up one at a time.
struct OutdatedParts: Sendable {
    /// The most parts that may wait. Beyond that, a new session is the cheaper way to bring the client up to date, so
    /// this one is closed with 1013.
    static let limit = 4_096

    private var waiting = UniqueQueue<ShownPart>()
    /// The part that is being looked up.
    private(set) var current: ShownPart?
    /// The partitions that the session has subscribed to since it opened, and in which the user's conversations have
    /// not been listed yet.
    private var unlisted = PartitionSet()
    private var listsUnderWay = 0
    /// The conversations that were queued while a partition was waiting to be listed. The list does not queue them
    /// again.
    private var added: Set<ConversationID> = []
    private var recentFrames = RecentFrames()

    /// Queues a part, unless it is already waiting. Returns false if there is no room for it.
    @discardableResult
    mutating func add(_ part: ShownPart) -> Bool {
        guard waiting.count < Self.limit else { return waiting.contains(part) }
        waiting.append(part)
        if case .conversation(let id) = part, listsUnderWay > 0 || !unlisted.isEmpty, added.count < Self.limit {
            added.insert(id)
        }
        return true
    }

    /// Returns the next part to look up, or nil if none waits or a lookup is running. Call `done` after the lookup.
    mutating func next() -> ShownPart? {
        guard current == nil else { return nil }
        current = waiting.popFirst()
        return current
    }

    mutating func done() { current = nil }

    /// Records a frame of a kind that often comes twice. Returns false if the same frame was written recently.
    mutating func noteWritten(_ text: ByteBuffer) -> Bool { recentFrames.insert(text) }

    // MARK: Partitions that are new to the session

    mutating func expect(_ partitions: [PartitionID]) { for partition in partitions { unlisted[partition] = true } }

    /// Queues a conversation that has unread events, if its partition is still to be listed. The list alone would miss
    /// a conversation that the user has already left again.
    mutating func noteUnread(_ conversation: ConversationID, in partition: PartitionID) {
        if unlisted[partition] { add(.conversation(conversation)) }
    }

    /// Returns true if the user's conversations in the partition must be listed now. The caller must then call
    /// `listed`.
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

/// Remembers hashes of a session's last frames, so that a frame that comes twice is written only once.
struct RecentFrames: Sendable {
    private static let capacity = 32

    private var hashes: [UInt64] = []

    /// Records a frame. Returns false if the same frame was written recently.
    mutating func insert(_ text: ByteBuffer) -> Bool {
        let hash = StableHash.of(text.readableBytesView)
        guard !hashes.contains(hash) else { return false }
        hashes = hashes.suffix(Self.capacity - 1) + [hash]
        return true
    }
}
