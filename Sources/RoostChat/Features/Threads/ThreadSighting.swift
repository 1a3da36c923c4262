package import RoostCore
package import RoostModel

/// What a user has done in a thread, whether they follow it or not.
///
/// The mark of a `ThreadFollow` also jumps when the user begins to follow. This one moves only when they read or reply, so
/// it can say which of the replies that are also in the main line they have seen.
package struct ThreadSighting: MergedRow {
    enum Kind {
        /// They have seen the replies up to this seq.
        case seen(UInt64)
        /// The event with this seq has deleted a reply for them, which gives their copy of the root a new revision.
        case hid(at: UInt64)
    }

    package static let table = CheckedTable(
        71, "thread_sightings", key: ["conversation", "user", "root"], values: ["seen", "hid_at"])

    private var conversation: ConversationID
    private var user: UserID
    private var root: UInt64
    private var seen: UInt64 = 0
    private var hidAt: UInt64 = 0

    init(_ kind: Kind, of user: UserID, root: UInt64, in conversation: ConversationID) {
        self.user = user
        self.root = root
        self.conversation = conversation
        switch kind {
        case .seen(let seq): seen = seq
        case .hid(let seq): hidAt = seq
        }
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        (self.conversation, user, root) = try (conversation, UserID(row.uuid(1)), row.bits(2))
        (seen, hidAt) = try (row.bits(3), row.bits(4))
    }

    package var keyCells: [Cell] { [.id(conversation), .id(user), .bits(root)] }
    package var valueCells: [Cell] { [.bits(seen), .bits(hidAt)] }

    package func merged(with previous: Self?) -> Self? {
        guard let stored = previous, stored.user == user, stored.root == root else { return self }
        var row: Self = stored
        (row.seen, row.hidAt) = (max(seen, stored.seen), max(hidAt, stored.hidAt))
        return row == stored ? nil : row
    }
}

/// A page of the marks that a conversation's sightings hold, sorted by user and root.
package struct ArchivedSightingsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package static let limit = ArchivedFollowsRead.limit

    package var conversation: ConversationID
    /// If it is set, the page has only this user's.
    package var user: UserID?
    package var after: ThreadMark?

    package init(of conversation: ConversationID, for user: UserID?, after: ThreadMark?) {
        self.conversation = conversation
        self.user = user
        self.after = after
    }

    static var tag: UInt8 { 69 }
    static var since: UInt16 { News.since }
    static var isExport: Bool { true }
    var home: HomePartition { .of(conversation) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.user, $0.after) }, Self.init)
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[ThreadMark]> {
        let partition = replica.partition
        return .fromArchive(.messages(in: [conversation])) { try $0.sightings(self, partition: partition) }
    }
}
