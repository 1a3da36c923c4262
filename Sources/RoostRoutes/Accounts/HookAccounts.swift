internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostNode
internal import RoostServer

extension AccountRecord {
    /// Whether this is the bot that an incoming hook posts as.
    var isHook: Bool { profile.isBot && username.hasPrefix("hook:") }
}

extension NodeService {
    /// Errors are ignored, because the hooks have ended and this changes only how their accounts are shown.
    func disableAccounts(ofRevoked hooks: [IncomingHook]) async {
        // An imported hook can post as any account, which must stay as it is.
        for hook in hooks where hook.user == UsernameRules.userID(of: "hook:\(hook.id)") {
            try? await changeAccount(of: hook.user, .disabled(true))
        }
    }

    /// Returns the accounts whose hook no longer exists, or none while a partition has no leader. They need not be
    /// disabled: that is a second step of revoking, which may have failed or never been taken.
    func revokedHooks(among accounts: [AccountRecord]) async -> Set<UserID> {
        let bots = Set(accounts.filter(\.isHook).map(\.user))
        let read = IncomingHooksRead(of: nil, for: ChangeMembersCommand.theOperator)
        guard !bots.isEmpty, let live = try? await askAll({ _ in read }) else { return [] }
        return bots.subtracting(live.joined().map(\.user))
    }
}
