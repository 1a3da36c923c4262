internal import ArgumentParser
internal import RoostClient

/// The command `roost groups delete`, which permanently deletes a group or channel after a confirmation.
struct DeleteGroup: AsyncParsableCommand {
    static let configuration: CommandConfiguration = CommandConfiguration(
        commandName: "delete", abstract: "Delete a group or channel for good, with its messages and files.")

    @Argument(help: "Its whole name, or its id.")
    var group: String
    @Flag(help: "Delete it without asking you to type its name.")
    var yes: Bool = false
    @OptionGroup var options: AdminOptions

    func run() async throws {
        try require(yes || Console.isInteractive, "deleting cannot be undone: confirm it at a terminal, or add --yes")
        try await options.with { client in
            let id = try await client.groupID(named: group)
            let found = try await client.get("/admin/conversations/\(id)")
            let name = found["name"]?.stringValue ?? id
            if !yes {
                let members = found["member_count"]?.intValue ?? 0
                Console.note(
                    "This deletes \"\(name)\" (members: \(members)) with all its messages and files, for good.")
                guard try Console.ask("Type its name to confirm") == name else {
                    throw Failure("that is not its name; nothing was deleted")
                }
            }
            options.show(try await client.delete("/admin/conversations/\(id)"), ["deleted \(name)"])
        }
    }
}
