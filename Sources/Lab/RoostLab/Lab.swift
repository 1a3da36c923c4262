internal import ArgumentParser
internal import RoostCLI
internal import RoostSystem

/// The program `roost-lab`, which holds the benchmark, the simulator and the torture test.
@main
struct Lab: AsyncParsableCommand {
    /// The command is named `roost`, because people reach this program through `roost bench`, `roost simulate` and
    /// `roost torture`.
    static let configuration = CommandConfiguration(
        commandName: "roost", abstract: "The commands that roost leaves to roost-lab.",
        version: "roost \(Release.version)",
        subcommands: [BenchCommand.self, SimulateCommand.self, TortureCommand.self])

    static func main() async { await runProgram(Self.self) }
}
