internal import ArgumentParser

/// The question of a command that cannot be undone. It is asked only on a terminal, so scripts need no flag.
struct Confirmation: ParsableArguments {
    @Flag(help: "Do not ask first. Without a terminal, the command never asks.")
    var yes: Bool = false

    /// Throws unless the operator agrees.
    /// - Parameter warning: a sentence that says what is lost.
    func ask(_ warning: String) throws {
        guard !yes, Console.isInteractive else { return }
        Console.note(warning)
        guard try ["y", "yes"].contains(Console.ask("Go on? [y/N]").lowercased()) else {
            throw Failure("cancelled; nothing was changed")
        }
    }
}
