package import RoostChat
internal import RoostCore
package import RoostModel
internal import RoostNode

extension AccountRecord {
    /// Whether this is the bot that an incoming hook posts as.
    package var isHook: Bool { HookBot.isOne(username: username, isBot: profile.isBot) }
}

extension NodeService {
    /// Disables the bot account that was created for an incoming hook, once the hook is revoked. An imported hook can
    /// post as another account, which stays enabled. Errors are ignored, because the hook ends anyway and disabling
    /// only changes how its account is shown.
    package func disableAccount(ofRevoked hook: InviteID) async {
        try? await changeAccount(of: IncomingHook.bot(of: hook), .disabled(true))
    }

    /// Returns the bots among `accounts` whose incoming hook no longer exists, or none while a partition has no leader.
    /// Such a bot may still be enabled, because disabling it is a separate step that may have failed or never run.
    package func revokedHooks(among accounts: [AccountRecord]) async -> Set<UserID> {
        let bots = Set(accounts.filter(\.isHook).map(\.user))
        let read = IncomingHooksRead(of: nil, for: ChangeMembersCommand.theOperator)
        guard !bots.isEmpty, let live = try? await askAll({ _ in read }) else { return [] }
        return bots.subtracting(live.joined().map(\.user))
    }
}
