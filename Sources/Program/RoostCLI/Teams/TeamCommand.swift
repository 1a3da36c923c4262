internal import ArgumentParser
internal import RoostClient

/// The command `roost team`, which sets up a team so that its admins can run the cluster from the chat.
struct TeamCommand: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "team", abstract: "Let admins run this cluster from the chat.", subcommands: [SetUpTeam.self])
}

private struct SetUpTeam: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "setup", abstract: "Name the team, close registration, and print a link for its first admin.",
        discussion: "The link works once, for a day. Running this again replaces it.")

    @Option(help: "The team's name. You may leave it out once there is a team.")
    var name: String?
    @Option(help: "Make this existing account an admin, instead of printing a link.")
    var username: String?
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await options.with { client in
            if name == nil { try require(await client.get("/admin/team")["team"]?["name"] != nil, "--name is missing") }
            let links = try await ChatLinks(client)
            let response = try await client.post(
                "/admin/team", ["name": name, "username": username].compactMapValues { $0 })
            var lines: [String] = []
            if username == nil {
                Console.makeOutputPrivate()
                lines =
                    links.lines("invite", response) + [
                        "", "Whoever signs up with this link becomes an admin. It works once.",
                    ]
            }
            lines.append("The team \(response["name"]?.stringValue ?? "?") is set up, and registration is closed.")
            let admins = (response["admins"]?.arrayValue ?? []).compactMap(\.stringValue).joined(separator: ", ")
            if !admins.isEmpty { lines.append("These admins can now run it from the chat: \(admins)") }
            options.show(response, lines)
            if username == nil { links.warnIfLocal(options) }
        }
    }
}
