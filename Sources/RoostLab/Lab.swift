internal import ArgumentParser
internal import RoostCLI
internal import RoostServer

@main
struct Lab: AsyncParsableCommand {
    /// Named as people call it.
    static let configuration = CommandConfiguration(
        commandName: "roost", abstract: "The commands that roost leaves to roost-lab.",
        version: "roost \(Release.version)",
        subcommands: [BenchCommand.self, SimulateCommand.self, TortureCommand.self])

    static func main() async { await runProgram(Self.self) }
}
