internal import ArgumentParser
internal import RoostClient

/// The command `roost users remove`, which disables an account and takes it out of all groups.
struct RemoveUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove", abstract: "Remove somebody from the team. Their messages and direct chats stay.",
        discussion: """
            The account is demoted and disabled, leaves all groups, and passes on those that it owns. Its invites, hooks, \
            scheduled messages and agents' tokens end, and so does the sign-up link that it came by. Enabling it brings \
            back only the default groups.
            """)
    @OptionGroup var account: NamedAccount
    @Flag(help: "Let the incoming webhooks that they have made go on. They may still know the URLs.")
    var keepHooks: Bool = false
    @Flag(help: "Only print what they would lose.")
    var dryRun: Bool = false
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var options: AdminOptions

    func run() async throws {
        guard !dryRun else {
            let counts = try await options.with { client in
                let id = try await account.id(asking: client)
                return try await client.get("/admin/users/\(id)/removal")
            }
            return options.show(counts, describe(counts))
        }
        try await account.change("removed", options) { client, path in
            let counts = try await client.get(path + "/removal")
            if !options.json { for line in describe(counts) { Console.out(line) } }
            try confirmation.ask("Enabling the account again brings back only the default groups.")
            let response = try await client.post(path + "/removal", encoding: ["keep_hooks": keepHooks])
            if response["status"]?.stringValue == "removing" {
                Console.note("the account is disabled, and the cluster finishes the rest by itself")
            }
            return response
        }
    }

    private func describe(_ counts: JSONValue) -> [String] {
        let labels = [
            ("groups", "groups to leave"), ("owned", "of these, owned"),
            ("hooks", keepHooks ? "hooks to keep" : "hooks to revoke"), ("invites", "invites to end"),
            ("sign_up_links", "sign-up links to end"), ("scheduled", "scheduled messages to delete"),
        ]
        return labels.map { "\($1): \(counts[$0]?.intValue ?? 0)" }
    }
}
