internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostModel

/// The command `roost users tokens`, which lists the tokens that a user has given to agents.
struct ListAgentTokens: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "tokens", abstract: "List the tokens that a user has given to agents.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let response = try await options.with { (client: AdminClient) async throws -> JSONValue in
            let id = try await account.id(asking: client)
            return try await client.get("/admin/users/\(id)/tokens")
        }
        let rows = (response["tokens"]?.arrayValue ?? []).map(Self.row)
        options.show(response, Console.table(["ID", "SCOPE", "CONVERSATIONS", "CREATED", "EXPIRES", "NAME"], rows))
    }

    private static func row(_ token: JSONValue) -> [String] {
        func text(_ key: String) -> String { Console.harmless(token[key]?.stringValue ?? "-", inOneLine: true) }
        func time(_ key: String) -> String {
            token[key]?.intValue.map { Date(timeIntervalSince1970: Double($0)).ISO8601Format() } ?? "-"
        }
        let conversations = token["conversation_ids"]?.arrayValue.map { String($0.count) } ?? "all"
        return [text("id"), text("scope"), conversations, time("created_at"), time("expires_at"), text("name")]
    }
}

struct RevokeAgentToken: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "revoke-token", abstract: "End an agent's token. Its user stays logged in.")

    @OptionGroup var account: NamedAccount
    @Argument(help: "The token's id.")
    var id: String
    @OptionGroup var options: AdminOptions

    /// Requires a token's id. If the operator gave the secret token instead, it would end up in the audit log as part
    /// of the request's path.
    func validate() throws {
        guard UUID(uuidString: id) != nil else {
            throw ValidationError("Give the token's id, as `roost users tokens` shows it.")
        }
    }

    func run() async throws {
        try await account.change("revoked a token of", options) { try await $0.delete($1 + "/tokens/\(id)") }
    }
}
