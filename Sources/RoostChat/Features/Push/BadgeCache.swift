internal import RoostCore
internal import RoostModel

/// Remembers what conversations have added to their members' badges, so that a push counts only those that have changed.
/// No entry's outcome depends on it.
final class BadgeCache {
    struct Key: Sendable {
        /// A hash of the conversation and the user.
        fileprivate let subject: UInt64
        /// A hash of all that the count depends on. A message that expires is deleted by an event soon afterwards.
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

    /// The most counts in one generation. When `young` is full, it replaces `old`.
    private let capacity: Int
    private var young: Counts = [:]
    private var old: Counts = [:]

    init(capacity: Int) { self.capacity = capacity }

    subscript(key: Key) -> UInt64? {
        get { (young[key.subject] ?? old[key.subject]).flatMap { $0.version == key.version ? UInt64($0.count) : nil } }
        set {
            if young.count >= capacity { (old, young) = (young, [:]) }
            young[key.subject] = newValue.map { (key.version, UInt32(clamping: $0)) }
        }
    }
}
