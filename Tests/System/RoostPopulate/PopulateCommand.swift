import ArgumentParser
import RoostCLI

/// The program that fills the database of `Benchmarks/accounts`. It is built with the tests, and is in no package.
@main
struct PopulateCommand: ParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "RoostPopulate", abstract: "Fill a new, stopped single node with made-up accounts.")

    @Option(help: "How many accounts; each has ten conversations.")
    var accounts: Int

    @OptionGroup var config: ConfigOptions

    func run() throws {
        if let problem = Population.write(accounts: accounts, config: try config.load()) {
            throw ValidationError(problem)
        }
    }
}
