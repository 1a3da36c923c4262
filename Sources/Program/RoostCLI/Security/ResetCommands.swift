internal import ArgumentParser
internal import RoostClient
internal import RoostModel

/// The command `roost users reset-link`, which prints a link for choosing a new password.
struct MakeResetLink: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "reset-link", abstract: "Print a link with which somebody chooses a new password.",
        discussion: "It works once, for a day, and replaces an earlier link. A second factor stays on.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await options.with { client in
            let id = try await account.id(asking: client)
            let links = try await ChatLinks(client)
            let response = try await client.post("/admin/users/\(id)/reset-link", [:])
            Console.makeOutputPrivate()
            options.show(response, links.lines("reset", response))
            links.warnIfLocal(options)
        }
    }
}

struct ResetSecondFactor: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "reset-totp", abstract: "Remove an account's second factor, and log it out everywhere.")

    @OptionGroup var account: NamedAccount
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await account.change("removed the second factor of", options) { try await $0.delete($1 + "/totp") }
    }
}
