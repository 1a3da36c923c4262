package import RoostCore

/// Revokes one of a user's tokens, those of one device, or all of them.
package struct RevokeTokensCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var revocation: TokenRevocation
    package init(user: UserID, _ revocation: TokenRevocation) {
        self.user = user
        self.revocation = revocation
    }

    package static let tag = CommandTag(18, "revokeTokens")
    package static var needsIdentity: Bool { true }
    package var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.revocation) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        guard var account = state[user: user].record else { return .rejected(.unknownUser) }
        let time = state.time(at: stamp)
        let now = time / 1_000_000
        account.dateRevocations(time)
        switch revocation {
        case .token(let token): account.revocations.revoke(token, now: now)
        case .all: account.revocations.revokeAll()
        case .device(let device, let kept):
            guard let position = state.place(of: device, of: user) else { return .rejected(.unknownDevice) }
            account.revocations.remove(device, state.devices(of: user)[position].tokens, keeping: kept, now: now)
            state.forget(position, of: user, into: &output)
        }
        // A device that is signed out must get no further push notifications.
        state.changeDevices(of: user, into: &output) { record in
            if case .token(let token) = revocation, record.tokens.contains(token.id) { return record.signOut() }
            let isSignedIn = record.tokens.recent.last.map { account.revocations.permits($0, on: record.device) }
            if revocation == .all || isSignedIn == false { record.signOut() }
        }
        state.write(account, into: &output)
        output.tokensRevoked.append(UserRevocations(user: user, revocations: account.revocations))
        return .done
    }

    package func earlyAnswer(in state: PartitionState, at now: Int64) -> CommandResult? {
        state.account(user) == nil ? .rejected(.unknownUser) : nil
    }
}
