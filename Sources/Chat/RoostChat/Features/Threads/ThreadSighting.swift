package import RoostCore
package import RoostModel

/// Records how far a user has really seen a thread, and when they last hid one of its replies, whether they follow the
/// thread or not.
///
/// The read mark in `ThreadFollow` also jumps ahead when the user begins to follow. The mark in this row moves only
/// when they read or reply. So it tells which replies they have seen, among those that were also sent to the
/// conversation outside the thread.
package struct ThreadSighting: MergedRow {
    enum Kind {
        /// The user has seen the replies up to this seq.
        case seen(UInt64)
        /// With the event at this seq, the user has deleted a reply for themselves. That gives the thread's first
        /// message a new revision for them.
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
        self.conversation = conversation
        user = try UserID(row.uuid(1))
        root = try row.bits(2)
        seen = try row.bits(3)
        hidAt = try row.bits(4)
    }

    package var keyCells: [Cell] { [.id(conversation), .id(user), .bits(root)] }
    package var valueCells: [Cell] { [.bits(seen), .bits(hidAt)] }

    package func merged(with previous: Self?) -> Self? {
        guard let stored = previous, stored.user == user, stored.root == root else { return self }
        var row = stored
        row.seen = max(seen, stored.seen)
        row.hidAt = max(hidAt, stored.hidAt)
        return row == stored ? nil : row
    }
}

/// Returns a page of how far users have seen the threads of a conversation, sorted by user and root, for an export.
package struct ArchivedSightingsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package static let limit = ArchivedFollowsRead.limit

    package var conversation: ConversationID
    /// If this is set, the page has only the marks of this user.
    package var user: UserID?
    package var after: ThreadMark?

    package init(of conversation: ConversationID, for user: UserID?, after: ThreadMark?) {
        self.conversation = conversation
        self.user = user
        self.after = after
    }

    static var tag: UInt8 { 69 }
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
