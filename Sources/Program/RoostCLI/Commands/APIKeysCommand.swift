internal import ArgumentParser
internal import RoostClient
internal import RoostConfig

struct APIKeysCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "apikeys", abstract: "Manage the keys with which your back end uses the server API.",
        subcommands: [CreateAPIKey.self, ListAPIKeys.self, RotateAPIKey.self, RevokeAPIKey.self])
}

private struct CreateAPIKey: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create a key and print it. It cannot be shown again.")

    @Option(help: "Who uses the key, as the audit log will call them.")
    var name: String
    @Option(help: "read (as any user), write (also send, and manage users) or admin (also manage admins).")
    var scope = "write"
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let answer = try await options.with { try await $0.post("/admin/apikeys", ["name": name, "scope": scope]) }
        Console.makeOutputPrivate()
        options.show(answer, [answer["key"]?.stringValue ?? "?"])
    }
}

private struct ListAPIKeys: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "list", abstract: "List the keys that work.")

    @OptionGroup var options: AdminOptions

    func run() async throws {
        let answer = try await options.with { try await $0.get("/admin/apikeys") }
        let rows = (answer.arrayValue ?? []).map { key in
            ["name", "scope", "id", "created_at", "expires_at"].map { key[$0]?.stringValue ?? "-" }
        }
        options.show(answer, Console.table(["NAME", "SCOPE", "ID", "CREATED", "EXPIRES"], rows))
    }
}

private struct RotateAPIKey: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate", abstract: "Print a new key of the same name and scope, and let the old one expire.")

    @OptionGroup var named: NamedAPIKey
    @Option(help: "For how long the old key still works.")
    var graceSeconds = 86_400
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let answer = try await options.with {
            try await $0.post("/admin/apikeys/\(named.key)/rotate?grace_seconds=\(graceSeconds)", [:])
        }
        Console.makeOutputPrivate()
        options.show(answer, [answer["key"]?.stringValue ?? "?"])
    }
}

private struct RevokeAPIKey: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Refuse a key from now on, and the tokens that it has minted.")

    @OptionGroup var named: NamedAPIKey
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try confirmation.ask("This revokes \(named.key) for good, and ends the tokens that it has minted.")
        let answer = try await options.with { try await $0.delete("/admin/apikeys/\(named.key)") }
        options.show(answer, ["revoked \(named.key)"])
    }
}

private struct NamedAPIKey: ParsableArguments {
    @Argument(help: "The key's name or id.")
    var key: String

    /// A key itself would end up in the audit log, as part of the path.
    func validate() throws {
        guard ConfigFile.isName(key), !key.hasPrefix("rk_") else {
            throw ValidationError("Give the key's name or id, as `roost apikeys list` shows them.")
        }
    }
}
