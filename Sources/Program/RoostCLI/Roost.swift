package import ArgumentParser
internal import Foundation
internal import RoostSystem

struct Roost: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "roost",
        abstract: "A distributed messaging server: the cluster, its operator's tools and a client.",
        version: "roost \(Release.version)",
        subcommands: [
            UpCommand.self, SetupCommand.self, NodeCommand.self, CertsCommand.self, StatusCommand.self,
            DashboardCommand.self, DoctorCommand.self, PlanCommand.self, LeaveCommand.self,
            RemoveCommand.self, ReplicationCommand.self, TeamCommand.self, UsersCommand.self, GroupsCommand.self,
            KeysCommand.self, APIKeysCommand.self,
            BackupCommand.self, RestoreCommand.self, TakeOverCommand.self, ExportCommand.self, ImportCommand.self,
            RegisterCommand.self, LoginCommand.self,
            WebSocketCommand.self, CallCommand.self, BenchEntry.self, RecoverCommand.self, SimulateEntry.self,
            TortureEntry.self,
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
        var command = try program.parseAsRoot()
        if var command = command as? any AsyncParsableCommand {
            try await command.run()
        } else {
            try command.run()
        }
    } catch {
        guard let failure = Failure(describing: error) else { program.exit(withError: error) }
        failure.exit()
    }
}
