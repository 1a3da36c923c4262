package import RoostCore
package import RoostModel

/// A user who signs up with an invite, and has yet to join the invite's groups. This is both a row and the command that
/// stores it.
///
/// The account and the groups are in different partitions, so the row is stored in the account's partition before the
/// account is. If the node that handles the sign-up then fails, the leader's `NewcomerDuty` adds the user to the
/// groups.
package struct Newcomer: Sendable, Equatable, StoredCommand, WireRecord, BinaryCodable {
    /// The most newcomers that a partition holds. Further sign-ups get 503.
    static let capacity: Int = 10_000

    package struct Key: Sendable, Hashable, Comparable, WireRecord {
        package var user: UserID
        /// When the account was made. The time distinguishes it from an account that somebody else has made with the
        /// same name.
        package var createdAt: Int64

        package static func < (a: Self, b: Self) -> Bool { (a.user, a.createdAt) < (b.user, b.createdAt) }
        package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.createdAt) }, Self.init) }
    }

    package var key: Key
    package var groups: [ConversationID]

    package var admissions: [AdmitNewcomerCommand] { groups.map { AdmitNewcomerCommand(key.user, to: $0) } }

    package static let tag: CommandTag = CommandTag(217, "expectNewcomer")
    package var home: HomePartition { .of(key.user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.key, $0.groups) }, Self.init(key:groups:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        // The team's default groups come on top of the invite's.
        guard groups.count <= 2 * Invite.maxGroups else { return .rejected(.invalid) }
        guard state.newcomers.count < Self.capacity else { return .rejected(.limitExceeded) }
        state.resident[Self.self].write(self, into: &output)
        return .done
    }
}

extension Newcomer {
    package init(_ account: AccountRecord, joining groups: [ConversationID]) {
        self.init(key: Key(user: account.user, createdAt: account.createdAt), groups: groups)
    }
}

extension Newcomer: SortedRow {
    package static let table: CheckedTable = CheckedTable(
        56, "newcomers", key: ["partition", "user", "created_at"], values: ["newcomer"])

    package var keyCells: [Cell] { [.id(key.user), .integer(key.createdAt)] }
    package var valueCells: [Cell] { [.blob(encoded)] }
    package init(columns row: some StoredColumns) throws { self = try row.decoded(3) }
    package func precedes(_ other: Self) -> Bool { key < other.key }
}

extension PartitionState {
    package var newcomers: [Newcomer] { resident[Newcomer.self].rows }
}

/// Makes a newcomer a member of one group. It changes nothing for somebody who has been a member before, so a late
/// repetition does not bring back a user who has left or was removed.
package struct AdmitNewcomerCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var conversation: ConversationID

    package init(_ user: UserID, to conversation: ConversationID) {
        self.user = user
        self.conversation = conversation
    }

    /// Returns whether the result is final, so that the command is not repeated. That is so after a success, and if the
    /// group is gone, is full, or has banned the user.
    package static func isFinal(_ result: CommandResult) -> Bool {
        guard case .rejected(let rejection) = result else { return true }
        return [.unknownConversation, .limitExceeded, .banned, .closed].contains(rejection)
    }

    package static let tag: CommandTag = CommandTag(218, "admitNewcomer")
    package var home: HomePartition { .of(conversation) }
    package var isLimited: Bool { true }
    package var loads: (conversation: ConversationID, user: UserID)? { (conversation, user) }
    package var extendedConversation: ConversationID? { conversation }
    package var entrants: (conversation: ConversationID, users: [UserID])? { (conversation, [user]) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.conversation) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.admit(user, to: conversation, evenAgain: false, stamp: stamp, into: &output)
    }
}

extension PartitionState {
    /// Adds a user to a group on behalf of the team, with the rights of a group's admin.
    /// - Parameter evenAgain: whether a former member joins too.
    mutating func admit(
        _ user: UserID, to id: ConversationID, evenAgain: Bool, stamp: Int64, into output: inout ApplyOutput
    ) -> CommandResult {
        guard let position = position(of: id), conversations[position].canBeJoined else {
            return .rejected(.unknownConversation)
        }
        if conversations[position].members.isCurrent(user) { return .done }
        if !evenAgain, conversations[position].members.isCurrentOrFormer(user) { return .done }
        if let refusal = refusal(ofAdding: [user], by: .admin, to: conversations[position]) {
            return .rejected(refusal)
        }
        carryOut(MembersChange(added: [user]), by: user, at: position, stamp: stamp, into: &output)
        return .done
    }
}

/// Removes a newcomer's row once every group has admitted or refused them, or when their sign-up has failed.
package struct ForgetNewcomerCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var key: Newcomer.Key

    package init(_ key: Newcomer.Key) { self.key = key }

    package static let tag: CommandTag = CommandTag(219, "forgetNewcomer")
    package var home: HomePartition { .of(key.user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.key }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.resident[Newcomer.self].delete(Newcomer(key: key, groups: []), into: &output)
        return .done
    }
}
