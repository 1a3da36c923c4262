internal import RoostCore
internal import RoostModel

/// Remembers how many unread messages each conversation has added to a member's badge, the number on the app's icon. A
/// push then recounts only the conversations that have changed. The cache never affects the result of a log entry.
final class BadgeCache {
    struct Key: Sendable {
        /// A hash of the conversation and the user.
        fileprivate let subject: UInt64
        /// A hash of everything that the count depends on. The time is left out, because a message that expires is
        /// deleted soon afterwards by an event, which changes the hash.
        fileprivate let version: UInt32

        init(
            _ conversation: ConversationState, _ user: UserID, _ preferences: NotifyPreferences,
            _ journal: ChangeJournal
        ) {
            subject = ChangeJournal.key(conversation.id, user)
            var hash = StableHash.mix(conversation.lastSeq << 1 | UInt64(preferences.level.rawValue))
            hash = StableHash.mix(hash &+ UInt64(preferences.blocked.count))
            hash = StableHash.mix(hash &+ conversation.retention.floor)
            hash = StableHash.mix(hash &+ conversation.readMark(of: user))
            hash = StableHash.mix(hash &+ journal.lastChange(of: conversation.id, for: user, isMember: false))
            version = UInt32(truncatingIfNeeded: hash)
        }
    }

    private typealias Counts = [UInt64: (version: UInt32, count: UInt32)]

    /// The most counts that `young` holds. When it is full, it replaces `old`, whose counts are dropped.
    private let capacity: Int
    private var young: Counts = [:]
    private var old: Counts = [:]

    init(capacity: Int) { self.capacity = capacity }

    subscript(key: Key) -> UInt64? {
        get { (young[key.subject] ?? old[key.subject]).flatMap { $0.version == key.version ? UInt64($0.count) : nil } }
        set {
            if young.count >= capacity {
                old = young
                young = [:]
            }
            young[key.subject] = newValue.map { (key.version, UInt32(clamping: $0)) }
        }
    }
}
