package import ArgumentParser
internal import Foundation
internal import RoostSystem

struct Roost: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost",
        abstract: "A chat server for your team or your product, with its operator's tools and a client.",
        discussion: """
            To begin, run "roost setup --domain NAME --team NAME" on a server that has the Debian package, or \
            "roost up" in a directory with a cluster.json.
            """,
        version: "roost \(Release.version)",
        groupedSubcommands: [
            CommandGroup(
                name: "Setup",
                subcommands: [SetupCommand.self, UpCommand.self, NodeCommand.self, CertsCommand.self, PlanCommand.self]),
            CommandGroup(
                name: "Cluster",
                subcommands: [
                    StatusCommand.self, DashboardCommand.self, DoctorCommand.self, LeaveCommand.self,
                    RemoveCommand.self, ReplicationCommand.self, RecoverCommand.self,
                ]),
            CommandGroup(
                name: "Access",
                subcommands: [
                    TeamCommand.self, UsersCommand.self, GroupsCommand.self, KeysCommand.self, APIKeysCommand.self,
                ]),
            CommandGroup(
                name: "Data",
                subcommands: [
                    BackupCommand.self, RestoreCommand.self, TakeOverCommand.self, ExportCommand.self,
                    ImportCommand.self,
                ]),
            CommandGroup(
                name: "Client",
                subcommands: [
                    RegisterCommand.self, LoginCommand.self, LogoutCommand.self, WebSocketCommand.self,
                    CallCommand.self,
                ]),
            CommandGroup(name: "Testing", subcommands: [BenchEntry.self, SimulateEntry.self, TortureEntry.self]),
        ])
}

@MainActor package func runRoost() async {
    do { try LabCommand.handOver(CommandLine.arguments.dropFirst()) } catch { error.exit() }
    await runProgram(Roost.self)
}

/// Runs a program's command line, and ends the process if that fails.
@MainActor package func runProgram(_ program: any ParsableCommand.Type) async {
    Console.occupy()
    // A peer that went away is an error of the write, not the end of the process.
    signal(SIGPIPE, SIG_IGN)
    do {
        try CommandSpelling.check(CommandLine.arguments.dropFirst(), of: program)
        var command = try program.parseAsRoot()
        if var command = command as? any AsyncParsableCommand {
            try await command.run()
        } else {
            try command.run()
        }
    } catch {
        Console.progress("")
        guard let failure = Failure(describing: error) else { program.exit(withError: error) }
        failure.exit()
    }
}
