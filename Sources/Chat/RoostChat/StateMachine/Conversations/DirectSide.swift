package import RoostCore
package import RoostModel
internal import RoostProtocol

/// What a direct conversation has copied from the account of one of its members.
package struct DirectSide: Sendable, Equatable, WireRecord {
    package var user: UserID
    /// The other member, or the same user in their conversation with themselves.
    package var other: UserID
    /// Whether `user` has blocked `other`.
    package var isBlocking: Bool
    /// Whether the account is deleted, or was replaced because its user now signs in to another account. Either closes
    /// the conversation.
    package var isGone: Bool

    package init(user: UserID, other: UserID, isBlocking: Bool, isGone: Bool) {
        self.user = user
        self.other = other
        self.isBlocking = isBlocking
        self.isGone = isGone
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.other, $0.isBlocking, $0.isGone) }, Self.init)
    }

    /// Returns the side as it should be, given this account.
    func following(_ account: AccountRecord) -> Self {
        // A deleted account has forgotten its blocks, but what they hid stays hidden.
        let blocks = account.isDeleted ? isBlocking : account.blocked.contains(other)
        return Self(
            user: user, other: other, isBlocking: blocks, isGone: account.isDeleted || account.signOn.isReplaced)
    }

    /// Returns the commands that turn this side into the wanted one.
    func corrections(toMatch wanted: Self) -> [Command] {
        let conversation = ConversationID(direct: user, other)
        var commands: [Command] = []
        if wanted.isGone, !isGone {
            commands.append(Command(SetMemberSettingsCommand(conversation, of: user, isGone: true)))
        }
        if isGone, !wanted.isGone { commands.append(Command(ReopenDirectCommand(conversation, for: user))) }
        if isBlocking != wanted.isBlocking {
            commands.append(Command(SetBlockedCommand(other, by: user, wanted.isBlocking)))
        }
        return commands
    }
}

package protocol DirectSideStore {
    /// Returns the sides of the direct conversations among the next `limit` conversations, in the order of their ids.
    /// `next` is nil on the last page.
    func directSides(partition: PartitionID, after id: ConversationID?, limit: Int) throws(StoreError)
        -> (sides: [DirectSide], next: ConversationID?)
    /// Returns the sides of the newest `limit` direct conversations, unless they were created before `time`.
    func directSides(partition: PartitionID, createdSince time: Int64, limit: Int) throws(StoreError) -> [DirectSide]
}

/// Returns the given sides as they should be according to their users' accounts. A side without an account is returned
/// unchanged.
package struct DirectSidesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var sides: [DirectSide]

    package init(_ sides: [DirectSide]) { self.sides = sides }

    static var tag: UInt8 { 83 }
    var needs: StateNeeds { .accounts(sides.map(\.user).sortedOnce) }
    package static var fields: some WireFields<Self> { FieldList({ $0.sides }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<[DirectSide]> {
        .answer(sides.map { side in replica.state.account(side.user).map(side.following) ?? side })
    }
}

/// Reopens a closed direct conversation. That is needed when a user's account is no longer replaced by another, or when
/// the account's own partition has lost its deletion in a recovery.
package struct ReopenDirectCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var conversation: ConversationID
    package var user: UserID

    package init(_ conversation: ConversationID, for user: UserID) {
        self.conversation = conversation
        self.user = user
    }

    package static let tag: CommandTag = CommandTag(82, "reopenDirect")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(conversation) }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user) }, Self.init(_:for:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard let position = state.position(of: conversation) else { return .rejected(.noConversation(conversation)) }
        var settings = state.conversations[position].members.settings(of: user)
        settings.isGone = false
        state.set(settings, of: user, at: position, into: &output)
        return .done
    }
}
