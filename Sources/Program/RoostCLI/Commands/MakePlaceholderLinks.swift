internal import ArgumentParser
internal import RoostClient

/// The command `roost users placeholder-links`, which hands the accounts that an import has made over to their people.
struct MakePlaceholderLinks: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "placeholder-links", abstract: "Print a link for each imported person who has not joined yet.",
        discussion: """
            Send each link only to its person. It works once, for two weeks, and replaces their earlier link. \
            For one person, use roost users reset-link.
            """)

    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await options.with { client in
            let links = try await ChatLinks(client)
            let waiting = try await client.allUsers().filter {
                $0["joined"] == .bool(false) && $0["disabled"] != .bool(true)
            }
            Console.makeOutputPrivate()
            var made: [JSONValue] = []
            for user in waiting {
                let response = try await client.post(
                    "/admin/users/\(user["user_id"]?.stringValue ?? "")/reset-link", [:])
                made.append(
                    .object([
                        "name": user["name"] ?? .null, "username": user["username"] ?? .null,
                        "link": .string(links.link("reset", response)), "expires_at": response["expires_at"] ?? .null,
                    ]))
            }
            let rows = made.map { row in
                ["name", "username", "link"].map { Console.harmless(row[$0]?.stringValue ?? "", inOneLine: true) }
            }
            let table = rows.isEmpty ? ["Everybody has joined."] : Console.table(["NAME", "USERNAME", "LINK"], rows)
            options.show(.array(made), table)
            if !rows.isEmpty { links.warnIfLocal(options) }
        }
    }
}
