internal import ArgumentParser

/// Finds a mistyped command, and the one that was probably meant. The argument parser does that only for options.
enum CommandSpelling {
    /// Words that people try for a command with another name.
    private static let synonyms: [String: String] = [
        "start": "up", "run": "up", "serve": "up", "init": "setup", "version": "--version", "add": "create",
        "ls": "list",
    ]

    /// Throws if a word stands in the place of a command, and is none.
    static func check(_ arguments: ArraySlice<String>, of program: any ParsableCommand.Type) throws(Failure) {
        var command = program
        var path = [program._commandName]
        for word in arguments.dropFirst(arguments.first == "help" ? 1 : 0).prefix(while: { !$0.hasPrefix("-") }) {
            let choices = command.configuration.subcommands
            guard !choices.isEmpty, command.configuration.defaultSubcommand == nil else { return }
            guard let chosen = choices.first(where: { $0._commandName == word }) else {
                let parent = path.joined(separator: " ")
                let names = choices.map { $0._commandName } + ["--version"]
                let hint = suggestion(for: word, among: names).map { "Did you mean \"\(parent) \($0)\"?" }
                let advice = hint ?? "Run \"\(parent) --help\" to list the commands."
                throw Failure("there is no command \"\(parent) \(word)\". \(advice)", .usage)
            }
            command = chosen
            path.append(word)
        }
    }

    private static func suggestion(for word: String, among names: [String]) -> String? {
        let word = word.lowercased()
        if let meant = synonyms[word], names.contains(meant) { return meant }
        let distances = names.map { (name: $0, edits: Array($0).difference(from: Array(word.prefix(64))).count) }
        return distances.filter { $0.edits <= 2 }.min { $0.edits < $1.edits }?.name
    }
}
