package import RoostCore
internal import RoostModel

/// Asks a node what it knows of an account whose partition has no leader. The caller asks all nodes that it can reach,
/// and compares their results.
package struct LastKnownAccountRead: Sendable, Equatable, NodeRead, WireRecord {
    package typealias Answer = AccountTestimony

    package var user: UserID

    package init(_ user: UserID) { self.user = user }

    static var tag: UInt8 { 160 }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }

    /// The step that loads the account from a replica's tables.
    package var record: ReadStep<AccountRecord?> { .load(.accounts([user])) { .answer($0.state.account(user)) } }
}

/// What one node knows of an account and of the revocations of its tokens.
package struct AccountTestimony: Sendable, Equatable, WireRecord {
    /// The account, or nil unless the node has a replica that kept up with the last leader.
    package var account: AccountRecord?
    /// The highest generation of revocations that the node knows of. Each revocation of the account's tokens raises
    /// that number. It is `UInt64.max` if the node cannot tell how high it is.
    package var generation: UInt64

    package init(account: AccountRecord?, generation: UInt64) {
        self.account = account
        self.generation = generation
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.account, $0.generation) }, Self.init) }

    /// Returns a copy of the account that has every revocation of which any of the nodes knows, or nil if there is no
    /// such copy.
    package static func agreed(_ all: [Self]) -> AccountRecord? {
        let highest = all.map(\.generation).max() ?? 0
        return all.compactMap(\.account).first { $0.disabled || $0.revocations.generation >= highest }
    }
}

extension Command {
    /// Returns whether applying this command may revoke a token of this user.
    package func mayRevoke(_ user: UserID) -> Bool {
        if let command = self.as(RevokeTokensCommand.self) { return command.user == user }
        if let command = self.as(SetRoleCommand.self) { return command.user == user && command.role == .user }
        if let command = self.as(ChangeSecurityCommand.self) { return command.user == user }
        guard let command = self.as(ChangeAccountCommand.self), command.user == user else { return false }
        switch command.change {
        case .disabled, .passwordHash, .deleted: return true
        case .hidesLastSeen, .hidesReceipts, .reachability, .profile, .block, .unblock, .cleanedUp, .mayStream, .link,
            .replaced, .signedOn, .quietUntil, .quietHours, .notify, .addAgent, .removeAgent, .raiseRevision,
            .addSignOn:
            return false
        }
    }
}
