internal import RoostChat
internal import RoostModel
internal import RoostStorage

/// A restore cannot know what was revoked after the backup. It ends the tokens of agents, as it ends logins, and names the
/// incoming webhooks, because alerts would be lost if those ended.
struct RestoredCredentials {
    private var endedTokens: Int = 0
    private var hooks: [String] = []

    mutating func review(_ replay: inout LogReplay) throws {
        endedTokens += try replay.endAgentTokens()
        hooks += replay.state.incomingHooks.map { hook in
            let name: String = replay.state.conversation(hook.conversation)?.name.map(ImportReport.quoted) ?? "a group"
            return "  hook \(hook.id) in \(name) (\(hook.conversation))"
        }
    }

    var notes: [String] {
        let tokens: String = "agents' tokens that have ended, and that their users must make again: \(endedTokens)"
        let live: String =
            "these incoming webhooks are live, even if they were ended after the backup. End such ones again:"
        return (endedTokens > 0 ? [tokens] : []) + (hooks.isEmpty ? [] : [live] + hooks)
    }
}
