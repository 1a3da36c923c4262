package import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostNode

extension AccountRecord {
    /// Whether this is the bot that an incoming hook posts as.
    package var isHook: Bool { HookBot.isOne(username: username, isBot: profile.isBot) }
}

extension NodeService {
    /// Disables the bot that was made for a hook. An imported hook can post as another account, which stays as it is.
    /// Errors are ignored, because the hook ends anyway and this changes only how its account is shown.
    package func disableAccount(ofRevoked hook: InviteID) async {
        guard let bot = UsernameRules.userID(of: IncomingHook.username(of: hook)) else { return }
        try? await changeAccount(of: bot, .disabled(true))
    }

    /// Returns the accounts whose hook no longer exists, or none while a partition has no leader. They need not be
    /// disabled: that is a second step of revoking, which may have failed or never been taken.
    package func revokedHooks(among accounts: [AccountRecord]) async -> Set<UserID> {
        let bots = Set(accounts.filter(\.isHook).map(\.user))
        let read = IncomingHooksRead(of: nil, for: ChangeMembersCommand.theOperator)
        guard !bots.isEmpty, let live = try? await askAll({ _ in read }) else { return [] }
        return bots.subtracting(live.joined().map(\.user))
    }
}
