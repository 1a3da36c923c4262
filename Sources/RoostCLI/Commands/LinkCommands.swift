internal import ArgumentParser
internal import RoostClient

struct LinkUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "link", abstract: "Let a user of an identity provider sign in to an existing account.")

    @OptionGroup var account: NamedAccount
    @Option(help: ArgumentHelp("Who they are at the provider, such as acme:una.", valueName: "issuer:subject"))
    var to: String
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("linked \(to) to", options) { client, path in
            let answer: JSONValue = try await client.put(path + "/link", ["to": to])
            if answer["disabled_user_id"]?.stringValue != nil, !options.json {
                Console.out("disabled the account that \(to) had until now; its messages stay where they are")
                Console.out(
                    "its groups do not move: add the linked account to them, and give those it owns a new admin")
            }
            return answer
        }
    }
}

struct UnlinkUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "unlink", abstract: "Take an account's link back, and log it out everywhere.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws { try await account.change("unlinked", options) { try await $0.delete($1 + "/link") } }
}

struct ReadmitUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "readmit", abstract: "Give a provider's user whose account was deleted a new, empty one.")

    @Option(help: ArgumentHelp("Who they are at the provider, such as acme:una.", valueName: "issuer:subject"))
    var username: String
    @OptionGroup var options: AdminOptions

    func run() async throws {
        let answer = try await options.with { try await $0.post("/admin/readmissions", ["username": username]) }
        options.show(answer, ["\(username) now signs in to the new account \(answer["username"]?.stringValue ?? "?")"])
    }
}
