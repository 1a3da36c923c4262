internal import ArgumentParser
internal import Foundation
internal import RoostClient

struct KeysCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "keys", abstract: "Manage the keys that sign tokens.",
        subcommands: [ListKeys.self, RotateKeys.self, RemoveKey.self])
}

private struct ListKeys: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "list", abstract: "List the keys, without their secrets.")

    @OptionGroup var options: AdminOptions

    func run() async throws {
        let answer = try await options.with { try await $0.get("/admin/keys") }
        let rows = (answer.arrayValue ?? []).map { key in
            [
                key["id"]?.stringValue ?? "?", key["created_at"]?.stringValue ?? "-",
                key["active_at"]?.stringValue ?? "not yet", key["signs"] == .bool(true) ? "yes" : "no",
            ]
        }
        options.show(answer, Console.table(["KEY", "CREATED", "ACTIVE", "SIGNS"], rows))
    }
}

private struct RotateKeys: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "rotate",
        abstract: "Create a new signing key and wait until it is in use. Nobody is logged out.",
        discussion: "The old key is removed when everything it has signed has expired.")

    @Flag(help: "Return at once instead of waiting.")
    var noWait = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try await options.with { client in
            let answer = try await client.post("/admin/keys/rotate", [:])
            let id = answer["id"]?.stringValue ?? "?"
            if !noWait { try await wait(for: id, client) }
            options.show(answer, [noWait ? "\(id) will be in use once every node has it" : "\(id) is in use"])
        }
    }

    private func wait(for id: String, _ client: AdminClient) async throws {
        while true {
            let keys = try await client.get("/admin/keys").arrayValue ?? []
            if keys.contains(where: { $0["id"]?.stringValue == id && $0["signs"] == .bool(true) }) { return }
            Console.progress("waiting until every node has the key")
            try await Task.sleep(for: .milliseconds(300))
        }
    }
}

private struct RemoveKey: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "remove",
        abstract: "Refuse all tokens that a key has signed. Use this if the key has leaked.",
        discussion: "The key in use cannot be removed: rotate first.")

    @Argument(help: "The key's id.")
    var key: String
    @OptionGroup var confirmation: Confirmation
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try confirmation.ask("This removes \(key) for good, and signs out everybody whose token it has signed.")
        let answer = try await options.with { try await $0.delete("/admin/keys/\(key)") }
        options.show(answer, ["removed \(key)"])
    }
}
