package import RoostCore
package import RoostModel

enum IncomingHooksFeature: Feature {
    static let commands: [any StoredCommand.Type] = [IncomingHook.self, EndHookCommand.self]
    static let reads: [any DeclaredRead.Type] = [IncomingHooksRead.self]
    static let rows: [any TableRow.Type] = [IncomingHook.self]
}

/// An incoming webhook, which lets a bot account post into a group. The bot is not a member, so it reads nothing and
/// has no receipts. This is both a row and the command that creates it.
///
/// Alerting tools keep their credentials in places that leak, so the hook's credential is no token that other routes
/// can parse. It names its partition, and only its hash is stored. Each request asks that partition's leader, so
/// revoking a hook takes effect at once.
package struct IncomingHook: Sendable, Equatable, StoredCommand, WireRecord {
    package static let maxOfConversation: Int = 25
    private static let maxOfPartition: Int = 2_000

    package var conversation: ConversationID
    /// The hash of the secret code in the webhook's URL.
    package var id: InviteID
    package var user: UserID
    package var creator: UserID
    /// When the webhook was made, in microseconds since 1970.
    package var createdAt: Int64
    package var rights: OpenGroupRights = .membership

    package init(in conversation: ConversationID, id: InviteID, user: UserID, creator: UserID, createdAt: Int64) {
        self.conversation = conversation
        self.id = id
        self.user = user
        self.creator = creator
        self.createdAt = createdAt
    }

    /// Returns the username of the bot that is made for a new webhook.
    package static func username(of id: InviteID) -> String { "\(HookBot.usernamePrefix)\(id)" }

    /// Returns the user id of a webhook's bot. As for every username of the form `issuer:subject`, the id is derived
    /// from the name with a line feed in place of the colon.
    package static func bot(of id: InviteID) -> UserID {
        UserID(foldedUsername: "\(HookBot.usernamePrefix.dropLast())\n\(id)")
    }

    package static let tag = CommandTag(246, "createIncomingHook")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, creator) }
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.id, $0.user, $0.creator, $0.createdAt) }, Self.init)
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let refusal = state.refusal(ofManaging: conversation, by: creator, with: rights) {
            return .rejected(refusal)
        }
        guard state.hooks(of: conversation).count < Self.maxOfConversation,
            state.resident[Self.self].rows.count < Self.maxOfPartition
        else { return .rejected(.limitExceeded) }
        var row = self
        row.rights = .membership
        state.resident[Self.self].write(row, into: &output)
        return .done
    }
}

extension IncomingHook: SortedRow {
    package static let table = CheckedTable(
        73, "incoming_hooks", key: ["partition", "conversation", "id"], values: ["user", "creator", "created_at"])

    package var keyCells: [Cell] { [.id(conversation), .id(id)] }
    package var valueCells: [Cell] { [.id(user), .id(creator), .integer(createdAt)] }
    package func precedes(_ other: Self) -> Bool { (conversation, id) < (other.conversation, other.id) }

    package init(columns row: some StoredColumns) throws {
        try self.init(
            in: ConversationID(row.uuid(1)), id: InviteID(row.uuid(2)), user: UserID(row.uuid(3)),
            creator: UserID(row.uuid(4)), createdAt: row.integer(5))
    }
}

extension PartitionState {
    package var incomingHooks: [IncomingHook] { resident[IncomingHook.self].rows }

    func hooks(of conversation: ConversationID) -> ArraySlice<IncomingHook> {
        let all = resident[IncomingHook.self].rows
        return all[all.lowerBound { $0.conversation < conversation }...].prefix { $0.conversation == conversation }
    }

    /// Returns whether the user is the bot of a working webhook of the conversation. A webhook stops working when the
    /// last member leaves, because nobody would read its messages.
    func isHook(_ user: UserID, of conversation: ConversationState) -> Bool {
        conversation.canBeJoined && !conversation.access[user].isBanned
            && hooks(of: conversation.id).contains { $0.user == user }
    }
}

/// Removes an incoming webhook from a conversation.
package struct EndHookCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var id: InviteID
    package var conversation: ConversationID
    package var actor: UserID
    package var rights: OpenGroupRights = .membership

    package init(_ id: InviteID, in conversation: ConversationID, by actor: UserID) {
        self.id = id
        self.conversation = conversation
        self.actor = actor
    }

    package static let tag = CommandTag(247, "endIncomingHook")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, actor) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.conversation, $0.actor) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if let refusal = state.refusal(ofManaging: conversation, by: actor, with: rights) { return .rejected(refusal) }
        guard let hook = state.hooks(of: conversation).first(where: { $0.id == id }) else {
            return .rejected(.unknownKey)
        }
        state.resident[IncomingHook.self].delete(hook, into: &output)
        // The bot is not a member, so changes of its account are not announced in this conversation. The members are
        // told here to look up its profile again.
        state.news.note(MemberChange(user: hook.user, part: .profile), in: [conversation], at: state.appliedIndex)
        return .done
    }
}

/// Reads a conversation's webhooks for somebody who manages it. Without a conversation, it returns all webhooks of the
/// partition.
package struct IncomingHooksRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID?
    package var viewer: UserID
    package var rights: OpenGroupRights = .membership

    package init(of conversation: ConversationID?, for viewer: UserID) {
        self.conversation = conversation
        self.viewer = viewer
    }

    static var tag: UInt8 { 250 }
    static var isExport: Bool { true }
    var home: HomePartition { conversation.map { .of($0) } ?? .given }
    var needs: StateNeeds { .conversations(conversation.map { [$0] } ?? [], for: viewer) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.viewer) }, Self.init(of:for:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[IncomingHook]> {
        guard let conversation else { return .answer(replica.state.resident[IncomingHook.self].rows) }
        if let refusal = replica.state.refusal(ofManaging: conversation, by: viewer, with: rights) {
            return .refuse(refusal)
        }
        return .answer(Array(replica.state.hooks(of: conversation)))
    }
}
