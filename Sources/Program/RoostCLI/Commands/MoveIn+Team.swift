internal import ArgumentParser
internal import RoostAPI
internal import RoostBackup
internal import RoostImport
internal import RoostModel

/// The steps with which a Slack workspace moves into a team.
extension MoveIn {
    /// Looks up the usernames for Slack's people. A dry run does without them if it cannot reach the cluster.
    func placeholderNames(for file: String, isDry: Bool, _ access: DataOptions) async throws -> PlaceholderNames {
        guard from == .slack else { return PlaceholderNames() }
        let candidates = try History.slackUsernames(in: file).map {
            PlaceholderNames.Candidate(
                id: $0.id, username: $0.username, generatedName: History.generatedUsername(of: $0.id, from: .slack))
        }
        do {
            return try await access.with { try await PlaceholderNames(for: candidates, in: $0) }
        } catch {
            guard isDry else { throw error }
            return PlaceholderNames()
        }
    }

    /// Stops the import if somebody's Slack username belongs to an account, and no option says whose that is.
    func refuseContested(_ names: PlaceholderNames, in history: History) throws {
        let others = Set(namesake.compactMap(UsernameRules.userID(of:)))
        let questions: [String] = history.people.compactMap { person in
            guard person.account == nil, let username = names.contested[person.key],
                UsernameRules.userID(of: username).map(others.contains) != true
            else { return nil }
            let name = Console.harmless(person.name, inOneLine: true)
            let id = Console.harmless(person.key, inOneLine: true)
            return "\"\(name)\" is \(username) in Slack, and that account exists here: add --user '\(id)=\(username)' "
                + "if it is theirs, or --namesake '\(username)' if it is somebody else's"
        }
        guard questions.isEmpty else { throw InputFlaw((questions + ["nothing was imported"]).joined(separator: "\n")) }
    }

    /// Makes Slack's general channel a default group, unless an earlier import has finished that channel. This comes
    /// before the channel is imported, so that an interrupted import does not miss it.
    func makeDefaultGroup(of history: History, in client: DataClient) async throws {
        guard let general = history.chats.first(where: \.isGeneral),
            let sponsor = history.usernames(in: general).first.flatMap(UsernameRules.userID(named:)),
            try await StoredConversation(general.id, in: client)?.members.isEmpty != false,
            try await Import.addDefaultGroup(general.id, by: sponsor, in: client)
        else { return }
        history.note(
            "default groups, which every new colleague joins", at: Console.harmless(general.name, inOneLine: true))
    }
}
