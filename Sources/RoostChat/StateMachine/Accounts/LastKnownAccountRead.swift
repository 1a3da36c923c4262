package import RoostCore
internal import RoostModel

/// What a node knows of an account whose partition has no leader. All nodes that can be reached are asked.
package struct LastKnownAccountRead: Sendable, Equatable, NodeRead, WireRecord {
    package typealias Answer = AccountTestimony

    package var user: UserID

    package init(_ user: UserID) { self.user = user }

    static var tag: UInt8 { 160 }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init) }

    /// The record in a replica's tables.
    package var record: ReadStep<AccountRecord?> { .load(.accounts([user])) { .answer($0.state.account(user)) } }
}

package struct AccountTestimony: Sendable, Equatable, WireRecord {
    /// Nil unless the node has a replica that kept up with the last leader.
    package var account: AccountRecord?
    /// The highest generation of revocations that the node knows of. `UInt64.max` if it is not known how high.
    package var generation: UInt64

    package init(account: AccountRecord?, generation: UInt64) {
        self.account = account
        self.generation = generation
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.account, $0.generation) }, Self.init) }

    /// A record that lacks no revocation of which any of the nodes knows.
    package static func agreed(_ all: [Self]) -> AccountRecord? {
        let highest = all.map(\.generation).max() ?? 0
        return all.compactMap(\.account).first { $0.disabled || $0.revocations.generation >= highest }
    }
}

extension Command {
    /// Whether applying it may end a token of this user.
    package func mayRevoke(_ user: UserID) -> Bool {
        if let command = self.as(RevokeTokensCommand.self) { return command.user == user }
        if let command = self.as(SetRoleCommand.self) { return command.user == user && command.role == .user }
        if let command = self.as(ChangeSecurityCommand.self) { return command.user == user }
        guard let command = self.as(ChangeAccountCommand.self), command.user == user else { return false }
        switch command.change {
        case .disabled, .passwordHash, .deleted: return true
        case .hidesLastSeen, .hidesReceipts, .reachability, .profile, .block, .unblock, .cleanedUp, .mayStream, .link,
            .replaced, .signedOn, .quietUntil, .quietHours, .notify, .addAgent, .removeAgent, .raiseRevision:
            return false
        }
    }
}
