package import RoostCore
package import RoostModel
package import RoostProtocol

/// A conversation with some of its members, as it is exported. Proposing it imports it: the conversation and the members
/// are added if they are unknown, and nothing that exists is changed.
package struct ArchivedConversation: Sendable, Equatable, StoredCommand, WireRecord {
    package var id: ConversationID
    package var type: ConversationType
    package var name: String?
    package var avatar: String?
    /// It needs version 3 of the peer protocol.
    package var description: String?
    package var ttl: UInt32
    /// Microseconds since 1970.
    package var createdAt: Int64
    package var creator: UserID
    package var members: [ArchivedMember]
    package init(
        id: ConversationID, type: ConversationType, name: String?, avatar: String?, description: String? = nil,
        ttl: UInt32, createdAt: Int64, creator: UserID, members: [ArchivedMember]
    ) {
        self.id = id
        self.type = type
        self.name = name
        self.avatar = avatar
        self.description = description
        self.ttl = ttl
        self.createdAt = createdAt
        self.creator = creator
        self.members = members
    }

    package var isDirect: Bool { type == .direct || type == .self }

    package static let tag = CommandTag(57, "importConversation")
    package var home: HomePartition { .of(id) }
    package var conversations: [ConversationID] { [id] }
    package var entrants: (conversation: ConversationID, users: [UserID])? { (id, members.map(\.user)) }
    package static var fields: some WireFields<Self> {
        FieldList(
            {
                (
                    $0.id, $0.type, $0.name, Widened($0.avatar, $0.description), $0.ttl, $0.createdAt, $0.creator,
                    $0.members
                )
            },
            {
                Self(
                    id: $0, type: $1, name: $2, avatar: $3.first, description: $3.second, ttl: $4, createdAt: $5,
                    creator: $6, members: $7)
            })
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard isDirect == id.isDerived else { return .rejected(.invalid) }
        guard isDirect ? description == nil : DescriptionRow.allows(description) else { return .rejected(.invalid) }
        let isNew: Bool = state.position(of: id) == nil
        let row = ConversationRow(
            id: id, type: type, name: name, avatar: avatar, ttl: ttl, createdAt: createdAt, creator: creator,
            parametersHash: 0, lastSeq: 0, lastSentAt: 0)
        let position = state.position(of: id) ?? state.add(row)
        guard state.conversations[position].type == type else { return .rejected(.conflict) }
        output.changes.append(.conversation(state.conversations[position].row))
        if isNew { state.setDescription(description, at: position, into: &output) }
        output.changes.append(.quota(creator, state[quotaOf: creator]))
        for member in members where !state.conversations[position].members.isCurrentOrFormer(member.user) {
            state.admit(member, at: position, into: &output)
        }
        state.relist(at: position, into: &output)
        return .done
    }
}

/// A current or former member, with everything that decides which messages they can read.
package struct ArchivedMember: Sendable, Equatable, WireRecord {
    /// Covers `after` < seq <= `through`. The current one has no end.
    package struct Membership: Sendable, Equatable, Codable, WireRecord {
        package var after: UInt64
        package var through: UInt64?
        package init(after: UInt64, through: UInt64?) { (self.after, self.through) = (after, through) }

        package static var fields: some WireFields<Self> {
            FieldList({ ($0.after, $0.through) }, Self.init(after:through:))
        }
    }

    package var user: UserID
    package var role: MemberRole
    /// The oldest first.
    package var memberships: [Membership]
    package var hasWritten: Bool
    package var readSeq: UInt64
    package var settings: MemberSettings
    package init(
        user: UserID, role: MemberRole, memberships: [Membership], hasWritten: Bool, readSeq: UInt64,
        settings: MemberSettings
    ) {
        self.user = user
        self.role = role
        self.memberships = memberships
        self.hasWritten = hasWritten
        self.readSeq = readSeq
        self.settings = settings
    }

    package var isCurrent: Bool { memberships.contains { $0.through == nil } }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.role, $0.memberships, $0.hasWritten, $0.readSeq, $0.settings) }, Self.init)
    }
}
