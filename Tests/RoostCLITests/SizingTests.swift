import ArgumentParser
import Foundation
import Testing

@testable import RoostCLI

@Suite struct SizingTests {
    private func plan(_ change: (inout Sizing.Load) -> Void, _ costs: [UnitCost: Double] = [:]) -> Sizing? {
        var load = Sizing.Load(messagesADay: 86_400, sessions: 100, contentBytes: 100, days: 1, peak: 1)
        change(&load)
        return Sizing.smallest(for: load) { costs[$0] ?? 0 }
    }

    @Test func threeNodesEachHoldEverything() throws {
        let small = try #require(plan({ _ in }, [.storedBytes: 150, .tlsSessionKilobytes: 10]))
        #expect(small.nodes == 3 && small.partitions == 32)
        #expect(small.diskBytes == 60_480_000)
        #expect(small.memoryBytes == 1_000_000)
    }

    @Test func theScarcestResourceDecides() {
        // Two cores of work need four nodes at half load, and one to lose.
        #expect(plan({ $0.peak = 2_000 }, [.messageMicroseconds: 700, .deliveryMicroseconds: 100])?.nodes == 5)
        #expect(plan({ $0.sessions = 300_000 })?.nodes == 7)
        #expect(plan({ $0.messagesADay = 2.5e10 })?.nodes == 8)
        #expect(plan({ $0.users = 1.5e9 }, [.accountKilobytes: 2])?.nodes == 5)
        #expect(plan({ $0.sessions = 127 * 50_000 })?.nodes == 128)
        #expect(plan({ $0.sessions = 1e9 }) == nil)
    }

    @Test func theLimitIsNamed() {
        let costs: [UnitCost: Double] = [
            .messageMicroseconds: 1_000, .returningVisitMicroseconds: 2_000, .wholeListVisitMicroseconds: 2_000,
        ]
        #expect(plan({ $0.peak = 2_000 }, costs)?.limit == .messages)
        let visited = plan({ $0.visitsADay = 86_400 * 900 }, costs)
        #expect(visited?.limit == .visits && visited?.nodes == 5)
        #expect(plan({ $0.sessions = 300_000 }, costs)?.limit == .sessions)
        #expect(plan({ $0.days = 100_000 }, costs)?.limit == .disk)
    }

    @Test func oneVisitInTenHasTheWholeList() throws {
        let costs: [UnitCost: Double] = [.returningVisitMicroseconds: 1_000, .wholeListVisitMicroseconds: 11_000]
        // 100 visits a second at 2 ms each are shared by the two nodes that are left.
        let visited: Sizing = try #require(plan({ $0.visitsADay = 86_400 * 100 }, costs))
        #expect(visited.nodes == 3 && abs(visited.busyCores - 0.1) < 1e-9)
    }

    @Test func theLargeExampleIsWhatThePlanSays() throws {
        let path = URL(fileURLWithPath: #filePath).appending(path: "../../../docs/operating/sizing.md").standardized
        let page = try String(contentsOf: path, encoding: .utf8)
        let load = ["--users=5000000", "--messages-a-day=100000000", "--visits-a-day=25000000", "--sessions=500000"]
        let report = try PlanCommand.parse(load).report()
        let lines = report.split(separator: "\n").dropLast()
        if !lines.allSatisfy(page.contains) { Issue.record("docs/operating/sizing.md lacks:\n\(report)") }
    }

    @Test func oneOfEachIsSingular() throws {
        let report = try PlanCommand.parse(["--users=5", "--messages-a-day=10"]).report()
        #expect(report.contains("1 message, 1 delivery and 1 visit a second, 1 session\n"))
    }

    @Test(arguments: ["--visits-a-day=0", "--peak=nan", "--peak=inf", "--size=-1", "--days=0", "--receivers=1e12"])
    func absurdLoadsAreRefused(option: String) throws {
        let command = try PlanCommand.parse(["--users=10", "--messages-a-day=1000", option])
        #expect(throws: Failure.self) { try command.report() }
    }

    @Test func thePageHasTheSameFigures() throws {
        let path = URL(fileURLWithPath: #filePath).appending(path: "../../../docs/operating/sizing.md").standardized
        let page = try String(contentsOf: path, encoding: .utf8)
        let example = try PlanCommand.parse(["--users=100000", "--messages-a-day=2000000"]).report()
        if !page.contains(example) { Issue.record("docs/operating/sizing.md lacks:\n\(example)") }
    }

    @Test func theUnitCostsAreThoseOfThePlan() throws {
        let path = URL(fileURLWithPath: #filePath).appending(path: "../../../docs/reference/performance.md")
        let page = try String(contentsOf: path.standardized, encoding: .utf8)
        let rows = UnitCost.allCases.map { "| \($0.rawValue) | \(String(format: "%g", $0.value)) |" }
        for row in rows where !page.contains(row) {
            Issue.record("docs/reference/performance.md lacks:\n\(row)")
        }
    }
}
