internal import RoostChat
internal import RoostModel
internal import RoostStorage

/// Revokes credentials in restored data, and tells the operator about those that remain valid.
///
/// A restore cannot know what was revoked after the backup. Just as it ends all logins, it revokes agents' tokens,
/// password reset links, device links and all links that create an account. Other credentials, such as API keys and
/// incoming webhooks, are kept, because programs would fail without them. They work once the cluster has taken over.
struct RestoredCredentials {
    private static let undone: [String] = [
        "all else is as it was at the backup. Repeat what was done since:",
        "  disabling, removing, deleting or demoting accounts, and making them guests",
        "  changing passwords, unlinking accounts, and revoking an identity provider's tokens",
        "  revoking the invite links of groups, and removing or banning their members",
        "  deleting messages and groups",
        "  closing registration, and other changes of the team's settings",
    ]

    private var endedTokens: Int = 0
    private var endedLinks: Int = 0
    private var factors: Int = 0
    private var hooks: [String] = []
    private var keys: [String] = []

    mutating func review(_ replay: inout LogReplay) throws {
        let time = replay.state.lastStamp
        try replay.changeAccounts { review($0, at: time) }
        var revocations: [Command] = []
        for link in replay.state.invites(to: nil) {
            revocations.append(
                Command(ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, .revoke(link.id))))
            if !link.isUsedUp, time < link.expiresAt ?? .max { endedLinks += 1 }
        }
        revocations += replay.state.deviceLinks.map { Command(DeviceLinkCommand($0.id, .end, at: time)) }
        try replay.apply(revocations)
        for key in replay.state.apiKeys where time < key.expiresAt ?? .max {
            keys.append("  key \(key.id) \(ImportReport.quoted(key.name))")
        }
        hooks += replay.state.incomingHooks.map { hook in
            let name = replay.state.conversation(hook.conversation)?.name.map(ImportReport.quoted) ?? "a group"
            return "  hook \(hook.id) in \(name) (\(hook.conversation))"
        }
    }

    private mutating func review(_ account: AccountRecord, at time: Int64) -> [Command] {
        endedTokens += account.agentTokens.count
        if account.resetLink(validAt: time) != nil { endedLinks += 1 }
        if account.security.factor != nil { factors += 1 }
        var ends = account.agentTokens.map { Command(ChangeAccountCommand(account.user, .removeAgent($0.id))) }
        if account.security.resetLink?.id != nil {
            ends.append(Command(ChangeSecurityCommand(account.user, .endResetLink)))
        }
        return ends
    }

    /// - Parameter listingLive: whether to list the keys and webhooks. After a rehearsal, `roost take-over` does that.
    func notes(listingLive: Bool) -> [String] {
        let tokens = "agents' tokens that have ended, and that their users must make again: \(endedTokens)"
        let live =
            "these incoming webhooks are live, even if they were ended after the backup. End such ones again:"
        var notes: [String] = endedTokens > 0 ? [tokens] : []
        if endedLinks > 0 { notes.append("sign-up, guest, setup and reset links that have ended: \(endedLinks)") }
        if factors > 0 {
            notes.append(
                "recovery codes that were used after the backup work again, until their second factor is replaced. "
                    + "Accounts with a factor: \(factors)")
        }
        if listingLive, !keys.isEmpty {
            notes.append("these API keys work, even if they were revoked after the backup. Revoke such ones again:")
            notes += keys
        }
        if listingLive, !hooks.isEmpty { notes += [live] + hooks }
        return notes + Self.undone
    }
}
