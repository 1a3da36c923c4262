internal import ArgumentParser
internal import RoostClient

/// The command `roost users link`, which lets a user of an identity provider sign in to an existing account.
struct LinkUser: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "link", abstract: "Let a user of an identity provider sign in to an existing account.",
        discussion: """
            If they have an account of their own, it is disabled, and its groups and roles move to the linked one. \
            If that account was somebody else's, disable it first: its groups then stay.
            """)

    @OptionGroup var account: NamedAccount
    @Option(help: ArgumentHelp("Who they are at the provider, such as acme:una.", valueName: "issuer:subject"))
    var to: String
    @OptionGroup var options: AdminOptions

    func run() async throws {
        var unmoved: [JSONValue] = []
        try await account.change("linked \(to) to", options) { client, path in
            let response = try await client.put(path + "/link", ["to": to])
            unmoved = response["groups_not_moved"]?.arrayValue ?? []
            guard !options.json else { return response }
            let isReplaced = response["disabled_user_id"]?.stringValue != nil
            let moved = response["groups_moved"]?.intValue ?? 0
            if isReplaced {
                Console.out("disabled the account that \(to) had until now; its messages stay where they are")
            }
            if isReplaced || moved > 0 { Console.out("groups moved to the linked account: \(moved)") }
            return response
        }
        for group in unmoved {
            let name = ["id", "name"].compactMap { group[$0]?.stringValue }.joined(separator: " ")
            Console.note("not moved: \(name): \(group["reason"]?.stringValue ?? "?")")
        }
        guard unmoved.isEmpty else {
            throw Failure("the link works, but not all groups have moved: remove the cause, and run this again")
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
    @Flag(inversion: .prefixedNo, help: "Whether they come back as a guest. By default they are what they were.")
    var guest: Bool?
    @OptionGroup var options: AdminOptions

    func run() async throws {
        var body: [String: JSONValue] = ["username": .string(username)]
        body["guest"] = guest.map(JSONValue.bool)
        let response = try await options.with { try await $0.post("/admin/readmissions", encoding: body) }
        options.show(
            response, ["\(username) now signs in to the new account \(response["username"]?.stringValue ?? "?")"])
    }
}
