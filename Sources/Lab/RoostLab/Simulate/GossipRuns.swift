internal import Foundation
internal import RoostCLI
internal import RoostSimulation

/// `roost simulate --scenario convergence|detection|storm`: one run for each number of nodes and each loss, a table of
/// figures with a column for each.
struct GossipRuns {
    var scenario: GossipScenario
    var nodes: [Int]
    /// Per cent.
    var losses: [Double]
    var seed: UInt64
    var effort: GossipScenario.Effort
    var json: Bool

    /// Whether no rule of the machines was broken.
    func run() -> Bool {
        var reports: [GossipReport] = []
        for count in nodes {
            for loss in losses {
                let start = BenchLoop.now
                let report = scenario.run(GossipOptions(nodes: count, seed: seed, lossPerCent: loss), effort)
                reports.append(report)
                if json { Console.out(Console.json(GossipOutcome(report))) }
                let seconds = BenchLoop.seconds(since: start)
                Console.note(
                    "\(count) nodes, \(Self.text(loss)) % loss: \(Int(report.virtualSeconds)) virtual seconds in "
                        + "\(Self.text((seconds * 10).rounded() / 10)) s")
                for failure in report.failures { Console.note("broken: \(failure)") }
            }
        }
        if !json { table(reports) }
        return reports.allSatisfy(\.failures.isEmpty)
    }

    private func table(_ reports: [GossipReport]) {
        let header = ["figure"] + reports.map { "\($0.nodes) nodes, \(Self.text($0.lossPerCent)) %" }
        var keys: Set<String> = []
        let rows = reports.flatMap(\.figures).filter { keys.insert($0.key).inserted }.map { figure in
            [figure.text] + reports.map { $0.figures.first { $0.key == figure.key }.map { Self.text($0) } ?? "-" }
        }
        for line in Console.table(header, rows) { Console.out(line) }
    }

    private static func text(_ figure: GossipReport.Figure) -> String {
        let digits = figure.value == 0 || figure.value >= 10 ? 0 : figure.value >= 0.1 ? 2 : 4
        let number = String(format: "%.\(digits)f", figure.value)
        return figure.unit.isEmpty ? number : "\(number) \(figure.unit)"
    }

    private static func text(_ number: Double) -> String {
        number == number.rounded() ? String(Int(number)) : String(number)
    }
}

/// A report as a line of JSON.
private struct GossipOutcome: Encodable {
    var scenario: String
    var nodes: Int
    var lossPercent: Double
    var seed: UInt64
    var virtualSeconds: Double
    /// By key; times in milliseconds.
    var figures: [String: Double]
    var failures: [String]

    init(_ report: GossipReport) {
        scenario = report.scenario
        nodes = report.nodes
        lossPercent = report.lossPerCent
        seed = report.seed
        virtualSeconds = report.virtualSeconds
        figures = Dictionary(report.figures.map { ($0.key, $0.value) }) { first, _ in first }
        failures = report.failures
    }
}
