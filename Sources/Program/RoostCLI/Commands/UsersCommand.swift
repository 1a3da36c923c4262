internal import ArgumentParser
internal import Foundation
internal import RoostAPI
internal import RoostClient
internal import RoostModel

struct UsersCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "users", abstract: "Manage accounts as an operator.",
        subcommands: [
            CreateUser.self, ListUsers.self, SearchUsers.self, PromoteUser.self, DemoteUser.self, DisableUser.self,
            EnableUser.self, RemoveUser.self, MarkBot.self, MarkPublic.self, ResetPassword.self,
            MakeResetLink.self, MakePlaceholderLinks.self, ResetSecondFactor.self,
            DeleteUser.self, InviteCommand.self, LinkUser.self, UnlinkUser.self, ReadmitUser.self,
            ListAgentTokens.self, RevokeAgentToken.self,
        ])
}

struct AdminOptions: ParsableArguments {
    @OptionGroup var admin: AdminAccess

    @Flag(help: "Print the server's response unchanged.")
    var json = false

    func with<Value>(_ body: (AdminClient) async throws -> Value) async throws -> Value {
        try await AdminClient.with(admin.endpoints(), tls: admin.config.tls(), body)
    }

    func show(_ value: JSONValue, _ lines: [String]) {
        for line in json ? [Console.json(value)] : lines { Console.out(line) }
    }

    /// Prints a line for people. With `--json` it goes to standard error, so that the output stays valid JSON.
    func remark(_ line: String) { if json { Console.note(line) } else { Console.out(line) } }
}

private struct CreateUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "create", abstract: "Create an account.")

    @Option(help: "The account's name.")
    var username: String
    @Option(help: "The password. If you leave it out, you are asked for it.")
    var password: String?
    @Option(help: "user or admin.")
    var role = "user"
    @Flag(help: "Make a guest, who sees only the groups that they are added to.")
    var guest: Bool = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        guard role == "user" || role == "admin" else { throw Failure("--role: must be user or admin", .usage) }
        guard !guest || role == "user" else {
            throw Failure("--guest: nobody can be both an admin and a guest", .usage)
        }
        let password = try AccountOptions.password(given: password, isNew: true)
        try await options.with { client in
            let body: [String: JSONValue] = [
                "username": .string(username), "password": .string(password), "role": .string(role),
                "guest": .bool(guest),
            ]
            let answer = try await client.post("/admin/users", encoding: body)
            let id = answer["user_id"]?.stringValue ?? "?"
            guard !guest || answer["guest"] == .bool(true) else {
                throw Failure(
                    "this node is too old to make guests, and has made \(username) a member: make them a guest in the chat"
                )
            }
            options.show(answer, ["created \(username), role \(guest ? "guest" : role), user id \(id)"])
        }
    }
}

private let accountHeader = ["USERNAME", "ROLE", "STATUS", "USER ID"]

private func accountRow(_ user: JSONValue) -> [String] {
    let marks: [String] = ["bot", "guest", "public"].filter { user[$0] == .bool(true) }
    let roles: [String] = [user["role"]?.stringValue ?? "-"] + marks
    return [
        user["username"]?.stringValue ?? "?", roles.joined(separator: ", "),
        ["deleted", "revoked", "removed", "disabled"].first { user[$0] == .bool(true) }
            ?? (user["joined"] == .bool(false) ? "not joined" : "active"),
        user["user_id"]?.stringValue ?? "?",
    ]
}

/// Adds the columns for single sign-on, each only if somebody has a value in it.
private func accountTable(_ users: [JSONValue], header: [String], row: (JSONValue) -> [String]) -> [String] {
    let links: [String?] = users.map { $0["linked_to"]?.stringValue }
    // The login name of a provider's user is in their `about`.
    let handles: [String?] = users.map {
        $0["username"]?.stringValue?.contains(":") == true ? $0["about"]?.stringValue : nil
    }
    var (header, rows) = (header, users.map(row))
    for (title, cells) in [("LINKED TO", links), ("HANDLE", handles)] where cells.contains(where: { $0 != nil }) {
        header.append(title)
        for index in rows.indices { rows[index].append(Console.harmless(cells[index] ?? "-", inOneLine: true)) }
    }
    return Console.table(header, rows)
}

private struct ListUsers: AsyncParsableCommand {
    static let configuration = CommandConfiguration(commandName: "list", abstract: "List all accounts.")

    @OptionGroup var options: AdminOptions

    func run() async throws {
        let users = try await options.with { try await $0.allUsers() }
        options.show(.array(users), accountTable(users, header: accountHeader, row: accountRow))
    }
}

extension AdminClient {
    /// Returns all accounts, sorted by username.
    func allUsers() async throws -> [JSONValue] {
        let limit = 1_000
        var users: [JSONValue] = []
        var after = ""
        while true {
            let page = try await get("/admin/users?limit=\(limit)\(after)").arrayValue ?? []
            users += page
            guard page.count == limit, let last = page.last?["user_id"]?.stringValue else { break }
            after = "&after=\(last)"
        }
        func key(_ user: JSONValue) -> (String, String) {
            (user["username"]?.stringValue ?? "", user["user_id"]?.stringValue ?? "")
        }
        return users.sorted { key($0) < key($1) }
    }
}

private struct SearchUsers: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "search", abstract: "Find up to 100 accounts by username, display name or sign-on handle.")

    @Argument(help: "The beginnings of words of one of these.")
    var words: [String]
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let text = words.joined(separator: " ")
        let query = text.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
        let answer = try await options.with { try await $0.get("/admin/users?q=\(query)") }
        let users = answer.arrayValue ?? []
        let lines = accountTable(users, header: accountHeader + ["NAME"]) {
            accountRow($0) + [$0["name"]?.stringValue ?? "-"]
        }
        options.show(answer, lines)
    }
}

private struct PromoteUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "promote", abstract: "Make an account an admin. Some of its new rights need a new login.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("promoted", options) { try await $0.put($1 + "/role", ["role": "admin"]) }
    }
}

private struct DemoteUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "demote", abstract: "Make an admin a plain user, and log them out everywhere.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("demoted", options) { try await $0.put($1 + "/role", ["role": "user"]) }
    }
}

private struct DisableUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "disable", abstract: "End an account's sessions and refuse its logins.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("disabled", options) { try await $0.post($1 + "/disable", [:]) }
    }
}

private struct EnableUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "enable", abstract: "Allow a disabled account's logins again.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("enabled", options) { try await $0.post($1 + "/enable", [:]) }
    }
}

private struct MarkBot: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "mark-bot", abstract: "Show an account to everybody as a bot.")

    @OptionGroup var account: NamedAccount
    @Flag(help: "Take the mark away.")
    var remove: Bool = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change(remove ? "unmarked" : "marked", options) {
            try await $0.put($1 + "/bot", ["bot": !remove])
        }
    }
}

private struct MarkPublic: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "mark-public", abstract: "Let your product's customers find an account and write to it.")

    @OptionGroup var account: NamedAccount
    @Flag(help: "Take the mark away.")
    var remove: Bool = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change(remove ? "unmarked" : "marked", options) {
            try await $0.put($1 + "/public", ["public": !remove])
        }
    }
}

private struct ResetPassword: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "reset-password", abstract: "Set an account's password, and log it out everywhere.")

    @OptionGroup var account: NamedAccount
    @Option(help: "The new password. If you leave it out, you are asked for it.")
    var password: String?
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("reset the password of", options) { client, path in
            let password = try AccountOptions.password(given: password, isNew: true)
            return try await client.post(path + "/password", ["password": password])
        }
    }
}

private struct DeleteUser: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "delete", abstract: "Delete an account for good. Its name cannot be used again.",
        discussion: "Its incoming webhooks end. For somebody who has left, run roost users remove first.")

    @OptionGroup var account: NamedAccount
    @Flag(help: "Also delete all of its messages, for everybody.")
    var removeMessages: Bool = false
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let query: String = "?messages=" + (removeMessages ? "remove" : "keep")
        try await account.change("deleted", options, followsLink: false) { client, path in
            let name = account.username ?? account.userID ?? "the account"
            try confirmation.ask("This deletes \(name)\(removeMessages ? " and all of their messages" : "") for good.")
            return try await client.delete(path + query)
        }
    }
}

struct NamedAccount: ParsableArguments {
    @Option(help: "The account's name.")
    var username: String?
    @Option(help: "The account's id, instead of its name.")
    var userID: String?

    /// - Parameter followsLink: false for a call that cannot be undone. It refuses a linked `issuer:subject`.
    /// - Parameter call: gets the account's path.
    func change(
        _ done: String, _ options: AdminOptions, followsLink: Bool = true,
        by call: (AdminClient, String) async throws -> JSONValue
    ) async throws {
        try await options.with { client in
            let own = try ownID()
            let name: String = username ?? own.description
            let linked = try await linkedAccount(client)
            if let linked, !followsLink {
                throw Failure(
                    "\(name) is linked to \(linked.username), so nothing was changed: "
                        + "give --username \(linked.username) for that account, "
                        + "or --user-id \(own) for the one that \(name) had before the link")
            }
            let answer = try await call(client, "/admin/users/\(linked?.id ?? own)")
            let linkedName: String? = linked?.username ?? answer["linked_username"]?.stringValue
            let changed: String? = linkedName.map {
                (followsLink ? $0 : "\(name), but not \($0)") + ", to which \(name) is linked"
            }
            options.show(answer, ["\(done) \(changed ?? name)"])
        }
    }

    /// The account that is meant. A linked `issuer:subject` means the account that it is linked to.
    func id(asking client: AdminClient) async throws -> UserID {
        let own = try ownID()
        return try await linkedAccount(client)?.id ?? own
    }

    /// A search returns the account that a name means before all others.
    private func linkedAccount(_ client: AdminClient) async throws -> (id: UserID, username: String)? {
        guard let username, username.contains(":") else { return nil }
        let query = username.addingPercentEncoding(withAllowedCharacters: .alphanumerics) ?? ""
        guard let first = try await client.get("/admin/users?limit=1&q=\(query)").arrayValue?.first,
            first["linked_to"]?.stringValue == username, first["deleted"] != .bool(true),
            let text = first["user_id"]?.stringValue, let id = UserID(text)
        else { return nil }
        return (id, first["username"]?.stringValue ?? text)
    }

    private func ownID() throws -> UserID {
        switch (username, userID) {
        case (nil, let text?):
            guard let id = UserID(text) else { throw Failure("--user-id is not an id", .usage) }
            return id
        case (let name?, nil):
            guard let id = UsernameRules.userID(of: name) else { throw Failure("there is no user \(name)") }
            return id
        default: throw Failure("use either --username or --user-id", .usage)
        }
    }
}
