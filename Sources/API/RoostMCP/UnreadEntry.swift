internal import RoostAPI
internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostProtocol

/// One item in the result of the MCP tool `catch_up`: what a user has not read in one thread, or in a conversation
/// outside its threads.
struct UnreadEntry {
    enum Priority: Int {
        case mention, direct, thread, group, muted
    }

    /// The place of an entry in the result. Entries are sorted by priority, and then by latest activity.
    struct Position: Comparable {
        var priority: Priority
        var place: ThreadPlace

        var cursor: String { "\(priority.rawValue)\(place.base64URL)" }

        static func < (a: Self, b: Self) -> Bool { (a.priority.rawValue, a.place) < (b.priority.rawValue, b.place) }
    }

    let snapshot: ConversationSnapshot
    let thread: UInt64?
    let readSeq: UInt64
    let unread: UInt64
    let mentions: UInt64
    let isMuted: Bool
    /// Whether the user is the only member. In such notes to oneself, the user's own reminders count as unread.
    let isAlone: Bool
    let position: Position

    var conversation: ConversationID { snapshot.id }

    init(_ snapshot: ConversationSnapshot, thread: MemberThread?, now: Int64) {
        self.snapshot = snapshot
        self.thread = thread?.seq
        readSeq = thread?.readSeq ?? snapshot.reading?.readSeq ?? 0
        unread = thread?.unread ?? snapshot.reading?.unread ?? 0
        mentions = thread?.mentions ?? snapshot.reading?.mentions ?? 0
        isMuted = snapshot.settings.mutedUntil > now
        isAlone = snapshot.memberCount == 1
        let usual: Priority =
            snapshot.type == .direct || snapshot.isGroupChat ? .direct : thread == nil ? .group : .thread
        position = Position(
            priority: mentions > 0 ? .mention : isMuted ? .muted : usual,
            place: thread?.place ?? ThreadPlace(lastAt: snapshot.listPlace.activeAt, conversation: snapshot.id, root: 0)
        )
    }
}

extension UnreadEntry.Position {
    init?(cursor: String) {
        guard let priority = Int(cursor.prefix(1)).flatMap(UnreadEntry.Priority.init(rawValue:)),
            let place = ThreadPlace(base64URL: String(cursor.dropFirst()))
        else { return nil }
        self.init(priority: priority, place: place)
    }
}
