internal import RoostChat
internal import RoostModel
internal import RoostStorage

/// A restore cannot know what was revoked after the backup. It ends agents' tokens, setup links and reset links, as it
/// ends logins. It names the incoming webhooks, because alerts would be lost if those ended.
struct RestoredCredentials {
    private var endedTokens: Int = 0
    private var endedLinks: Int = 0
    private var factors: Int = 0
    private var hooks: [String] = []

    mutating func review(_ replay: inout LogReplay) throws {
        let time = replay.state.lastStamp
        try replay.changeAccounts { review($0, at: time) }
        for link in replay.state.invites(to: nil) where link.grant == .admin {
            try replay.apply([
                Command(ChangeInvitesCommand(of: nil, by: ChangeMembersCommand.theOperator, .revoke(link.id)))
            ])
            if !link.isUsedUp, time < link.expiresAt ?? .max { endedLinks += 1 }
        }
        hooks += replay.state.incomingHooks.map { hook in
            let name: String = replay.state.conversation(hook.conversation)?.name.map(ImportReport.quoted) ?? "a group"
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

    var notes: [String] {
        let tokens: String = "agents' tokens that have ended, and that their users must make again: \(endedTokens)"
        let live: String =
            "these incoming webhooks are live, even if they were ended after the backup. End such ones again:"
        var notes: [String] = endedTokens > 0 ? [tokens] : []
        if endedLinks > 0 { notes.append("setup links and reset links that have ended: \(endedLinks)") }
        if factors > 0 {
            notes.append(
                "recovery codes that were used after the backup work again, until their second factor is replaced. "
                    + "Accounts with a factor: \(factors)")
        }
        return notes + (hooks.isEmpty ? [] : [live] + hooks)
    }
}
