internal import ArgumentParser
internal import Foundation
internal import RoostClient
internal import RoostModel

/// The command `roost users invite`, which manages the links with which people sign up.
struct InviteCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "invite", abstract: "Manage links that let people sign up, and lead them into groups.",
        subcommands: [CreateInvite.self, ListInvites.self, RevokeInvite.self], defaultSubcommand: CreateInvite.self)
}

/// A duration on the command line, such as `30m`, `12h` or `7d`. A number without a unit counts seconds.
struct Lifetime: ExpressibleByArgument {
    private static let units: [Substring: Int] = ["": 1, "s": 1, "m": 60, "h": 3_600, "d": 86_400]

    let seconds: Int

    init?(argument: String) {
        let digits = argument.prefix(while: \.isNumber)
        guard let count = UInt32(digits), let unit = Self.units[argument[digits.endIndex...]] else { return nil }
        seconds = Int(count) * unit
    }
}

private struct CreateInvite: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "create", abstract: "Create an invite, and print its link and code. They cannot be shown again.",
        discussion: "See also `roost users invite list` and `roost users invite revoke`.")

    @Option(help: "For how long it works, such as 30m, 12h or 7d; at most 366d (default: until it is revoked).")
    var expiresIn: Lifetime?
    @Option(help: "How many people may sign up with it (default: any number).")
    var maxUses: Int?
    @Option(name: .customLong("group"), help: "The name or id of a group that they join. It may be repeated.")
    var groups: [String] = []
    @OptionGroup var options: AdminOptions

    func run() async throws {
        if let expiresIn {
            try require((1...366 * 86_400).contains(expiresIn.seconds), "--expires-in must be 1s to 366d")
        }
        if let maxUses { try require("--max-uses", maxUses, in: 1...1_000_000) }
        let (links, response) = try await options.with { client in
            let links = try await ChatLinks(client)
            var body: [String: JSONValue] = ["expires_in": expiresIn?.seconds, "max_uses": maxUses]
                .compactMapValues { $0.map { .integer(Int64($0)) } }
            var ids: [JSONValue] = []
            for group in groups { ids.append(.string(try await client.groupID(named: group))) }
            if !ids.isEmpty { body["conversation_ids"] = .array(ids) }
            return (links, try await client.post("/admin/invites", encoding: body))
        }
        let invite = InviteRow(response)
        let details =
            [["id", invite.id], ["expires", invite.expires], ["used", invite.used]] + groups.map { ["joins", $0] }
        Console.makeOutputPrivate()
        options.show(response, links.lines("invite", response, details: details))
        links.warnIfLocal(options)
    }
}

private struct ListInvites: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the invites that have not expired.")

    @OptionGroup var options: AdminOptions

    func run() async throws {
        let response = try await options.with { try await $0.get("/admin/invites") }
        let rows = (response["invites"]?.arrayValue ?? []).map(InviteRow.init).map {
            [$0.id, $0.created, $0.expires, $0.used, $0.groups]
        }
        options.show(response, Console.table(["ID", "CREATED", "EXPIRES", "USED", "GROUPS"], rows))
    }
}

private struct RevokeInvite: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "revoke", abstract: "Refuse an invite from now on. Accounts that were made with it stay.")

    @Argument(help: "The invite's id.")
    var id: String
    @OptionGroup var options: AdminOptions

    func run() async throws {
        // If the operator gave the invite's secret code instead, it would end up in the audit log as part of the path.
        try require(UUID128(id) != nil, "give the invite's id, as `roost users invite list` shows it")
        let response = try await options.with { try await $0.delete("/admin/invites/\(id)") }
        options.show(response, ["revoked \(id)"])
    }
}

extension JSONValue {
    /// Formats a field that holds UNIX seconds for printing.
    func time(_ key: String) -> String? {
        self[key]?.doubleValue.map { Date(timeIntervalSince1970: $0).formatted(.iso8601) }
    }
}

/// The fields of an invite, formatted for printing.
private struct InviteRow {
    let id: String
    let created: String
    let expires: String
    let used: String
    let groups: String

    init(_ invite: JSONValue) {
        id = invite["id"]?.stringValue ?? "?"
        created = invite.time("created_at") ?? "?"
        expires = invite.time("expires_at") ?? "never"
        used = "\(invite["uses"]?.intValue ?? 0) of \(invite["max_uses"]?.intValue.map(String.init) ?? "any number")"
        groups = String(invite["conversation_ids"]?.arrayValue?.count ?? 0)
    }
}
