internal import ArgumentParser
internal import RoostOperations
internal import RoostServer

/// For `Benchmarks/accounts`.
struct PopulateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "populate",
        abstract: "Fill a new, stopped single node with made-up accounts, for measurements only.", shouldDisplay: false)

    @Option(help: "How many accounts; each has ten conversations.")
    var accounts: Int

    @OptionGroup var config: ConfigOptions

    func run() throws {
        if let problem = Population.write(accounts: accounts, config: try config.loadAsOwner()) {
            throw Failure(problem)
        }
    }
}
