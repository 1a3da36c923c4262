package import RoostCore
package import RoostModel

/// What non-members are shown of a conversation in the directory of open groups. Each open conversation has such a row,
/// so that the directory can be read without loading any conversation.
package struct Listing: Sendable, Equatable, WireRecord {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    package var memberCount: UInt32
    /// The conversation's description. It is not a column of this row, but is read from the conversation's
    /// `DescriptionRow`.
    package var description: String?
    /// Whether the group is closed. Like the description, this is read from another row.
    package var isClosed: Bool = false
    /// Whether the viewer may read the group without joining it. Only a `ListingRead` sets this.
    package var isBrowsable: Bool = false

    package var place: DirectoryPlace { DirectoryPlace(memberCount: memberCount, id: id) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.id, $0.type, Widened($0.name, $0.flags), Widened($0.avatar, $0.description), $0.memberCount) })
        {
            Self(
                id: $0, type: $1, name: $2.first, avatar: $3.first, memberCount: $4, description: $3.second,
                isClosed: $2.second?.first == true, isBrowsable: $2.second?.second == true)
        }
    }

    private var flags: WidenedFlag<Bool>? {
        isClosed || isBrowsable ? WidenedFlag(isClosed, isBrowsable, unless: false) : nil
    }
}

extension Listing: PartitionRow {
    package static let table = CheckedTable(
        46, "listings", key: ["partition", "id"], values: ["type", "name", "avatar", "members"])

    package var keyCells: [Cell] { [.id(id)] }
    package var valueCells: [Cell] {
        [.integer(Int64(type.rawValue)), .text(name), .text(avatar), .integer(Int64(memberCount))]
    }

    package init(columns row: some StoredColumns) throws {
        guard let type = ConversationType(rawValue: UInt8(clamping: try row.integer(2))) else {
            throw PeerCodecError.invalid("a conversation's type")
        }
        try self.init(
            id: ConversationID(row.uuid(1)), type: type, name: row.optionalText(3), avatar: row.optionalText(4),
            memberCount: UInt32(clamping: row.integer(5)))
    }

    init(_ conversation: ConversationState) {
        self.init(
            id: conversation.id, type: conversation.type, name: conversation.name, avatar: conversation.avatar,
            memberCount: UInt32(clamping: conversation.members.count), description: conversation.description,
            isClosed: conversation.isClosed)
    }
}

/// A position in the directory, which is sorted by the number of members, largest first.
package struct DirectoryPlace: Sendable, Equatable, Comparable, WireRecord, BinaryCodable {
    package var memberCount: UInt32
    package var id: ConversationID

    package static func < (a: Self, b: Self) -> Bool { (b.memberCount, b.id) < (a.memberCount, a.id) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.memberCount, $0.id) }, Self.init) }
}

extension ConversationState {
    var isOpen: Bool { access.rules.visibility == .open }
    var isClosed: Bool { access.rules.isClosed }
    /// Whether people can join, unless it is closed. A group that everybody has left cannot be joined, because nobody
    /// would look after it.
    var canBeJoined: Bool { !isDirect && members.count > 0 }
}

extension PartitionState {
    func isClosed(_ id: ConversationID) -> Bool { position(of: id).map { conversations[$0].isClosed } ?? false }

    /// Writes or removes the conversation's row in the directory. Call this after a change of its name, avatar, rules
    /// or members.
    func relist(at position: Int, wasOpen: Bool = false, into output: inout ApplyOutput) {
        let conversation = conversations[position]
        guard conversation.isOpen || wasOpen && !limits.planted.contains(.closedStaysListed) else { return }
        let listing = Listing(conversation)
        output.changes.append(conversation.isOpen && conversation.canBeJoined ? .write(listing) : .delete(listing))
    }
}

package protocol DirectoryStore {
    /// Returns a page of listings in the directory's order. Every word of `text` must be the beginning of a word of the
    /// name.
    func listings(partition: PartitionID, named text: String, isClosed: Bool, after: DirectoryPlace?, limit: Int)
        throws(StoreError)
        -> [Listing]
}

/// Reads a page of the partition's open conversations.
package struct DirectoryRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var text: String
    package var viewer: UserID
    package var after: DirectoryPlace?
    package var limit: UInt32
    /// Whether the closed groups are listed, instead of the others. That needs `PeerFrameCodec.roost2`.
    package var isClosed: Bool

    package init(named text: String, for viewer: UserID, after: DirectoryPlace?, limit: UInt32, isClosed: Bool = false)
    {
        self.isClosed = isClosed
        self.text = text
        self.viewer = viewer
        self.after = after
        self.limit = limit
    }

    static var tag: UInt8 { 142 }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.text, $0.viewer, Widened($0.after, $0.isClosed ? true : nil), $0.limit) }) {
            Self(named: $0, for: $1, after: $2.first, limit: $3, isClosed: $2.second == true)
        }
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[Listing]> {
        let partition = replica.partition
        let limit = min(Int(limit), ReadLimits.conversations)
        return .lookUp(for: viewer, .messages(in: [])) {
            try $0.listings(partition: partition, named: text, isClosed: isClosed, after: after, limit: limit)
        }
    }
}

/// Reads what non-members are shown of one conversation. The result is nil unless the conversation is open and can be
/// joined.
package struct ListingRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewer: UserID
    package var rights: OpenGroupRights = .membership

    package init(of conversation: ConversationID, for viewer: UserID) {
        self.conversation = conversation
        self.viewer = viewer
    }

    static var tag: UInt8 { 248 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.viewer) }, Self.init(of:for:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<Listing?> {
        let found: ConversationState? = replica.state.position(of: conversation).map { replica.state.conversations[$0] }
        guard let found, found.isOpen, found.canBeJoined else { return .answer(nil) }
        var listing = Listing(found)
        listing.isBrowsable = rights != .membership && found.isBrowsable(by: viewer)
        return .answer(listing)
    }
}
