internal import ArgumentParser

/// The flag of a command whose report is not a node's response.
struct ReportFormat: ParsableArguments {
    @Flag(help: "Print the result as JSON.")
    var json: Bool = false

    func show(_ value: some Encodable, _ lines: [String]) {
        for line in json ? [Console.json(value)] : lines { Console.out(line) }
    }
}
