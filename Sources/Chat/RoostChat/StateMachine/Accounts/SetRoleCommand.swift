package import RoostCore
package import RoostModel
internal import RoostProtocol

/// Makes a user an admin or a plain user.
package struct SetRoleCommand: Sendable, Equatable, RevisedCommand, WireRecord {
    package var user: UserID
    package var role: AccountRole
    /// The protocol version whose rules apply. From version 5 on, the account remembers a demotion, and the user's
    /// sessions are told of a promotion.
    package var revision: UInt16 = 5
    package init(_ user: UserID, _ role: AccountRole) {
        self.user = user
        self.role = role
    }

    package static let tag = CommandTag(150, "setRole")
    static let revisions: [(version: UInt16, tag: CommandTag)] = [(5, CommandTag(114, "setRole5"))]
    static var firstRevision: UInt16 { 2 }
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.role) }, Self.init) }

    /// Sets the role. Each token states its user's role, so a demotion revokes all tokens, and a promotion takes effect
    /// at the next login.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var record = state[user: user].record, !record.isDeleted else { return .rejected(.unknownUser) }
        guard record.role != role else { return .done }
        guard !record.isGuest else { return .rejected(.conflict) }
        record.role = role
        record.security.resetLink?.id = nil
        if revision >= 5 { record.security.wasAdmin = role == .user }
        state.write(record, into: &output)
        guard role == .user, !state.limits.planted.contains(.demotedKeepsTokens) else { return .done }
        return RevokeTokensCommand(user: user, .all).apply(to: &state, stamp: stamp, into: &output)
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.account(user) == nil ? .rejected(.unknownUser) : nil
    }
}
