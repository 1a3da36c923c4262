import ArgumentParser
import Foundation
import Testing

@testable import RoostCLI

@Suite struct SizingTests {
    private func plan(_ change: (inout Sizing.Load) -> Void, _ costs: [UnitCost: Double] = [:]) -> Sizing? {
        var load = Sizing.Load(users: 1_000, messagesADay: 86_400, sessions: 100, contentBytes: 100, days: 1, peak: 1)
        change(&load)
        return Sizing.smallest(for: load) {
            costs[$0] ?? ([.messageLoopPercent, .visitLoopPercent].contains($0) ? 100 : 0)
        }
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

    @Test func workOutsideTheEventLoopHasTheSecondCore() {
        func nodes(onLoop percent: Double) -> Int? {
            plan({ $0.peak = 4_000 }, [.messageMicroseconds: 1_000, .messageLoopPercent: percent])?.nodes
        }
        #expect([100, 75, 50, 10].map(nodes) == [9, 7, 5, 5])
    }

    @Test func aProxyTakesTheHandshakesAndFurtherNodesAddToAVisit() {
        let costs: [UnitCost: Double] = [
            .returningVisitMicroseconds: 4_000, .handshakeMicroseconds: 1_000, .furtherNodeMicroseconds: 500,
        ]
        func microseconds(nodes: Int, hasTLS: Bool) -> Int {
            let load = Sizing.Load(messagesADay: 0, visitsADay: 86_400, sessions: 0, peak: 1, hasTLS: hasTLS)
            return Int((Sizing(load, nodes: nodes) { costs[$0] ?? 0 }.busyCores * Double(nodes - 1) * 1e6).rounded())
        }
        #expect(microseconds(nodes: 3, hasTLS: true) == 4_000 && microseconds(nodes: 3, hasTLS: false) == 3_000)
        #expect(microseconds(nodes: 5, hasTLS: true) == 5_000)
        #expect(microseconds(nodes: 128, hasTLS: true) < 4_000 + 47 * 500)
    }

    @Test func aSmallTeamGetsOneSmallMachineUnlessItsLoadNeedsMore() throws {
        let report = try PlanCommand.parse(["--users=20"]).report()
        #expect(report.hasPrefix("1 machine with 1 core, 1 GB of memory and 10 GB of SSD\n"))
        let larger = try PlanCommand.parse(["--users=501"]).report()
        #expect(larger.hasPrefix("3 machines") && larger.contains("one would carry the load"))
        let busy = try PlanCommand.parse(["--users=20", "--messages-a-day=6000000", "--days=30"]).report()
        #expect(busy.contains(" machines, each with"))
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

    @Test(arguments: [(864_000.0, 0.1), (432_000, 0.075), (8_640_000, 0.55), (1e9, 0.55)])
    func eachDeviceNeedsOneWholeListADay(devices: Double, busyCores: Double) throws {
        let costs: [UnitCost: Double] = [.returningVisitMicroseconds: 1_000, .wholeListVisitMicroseconds: 11_000]
        // 100 visits a second are shared by the two nodes that are left.
        let load = Sizing.Load(messagesADay: 0, visitsADay: 86_400 * 100, devices: devices, sessions: 0, peak: 1)
        let visited = Sizing(load, nodes: 3) { costs[$0] ?? 0 }
        #expect(abs(visited.busyCores - busyCores) < 1e-9)
    }

    @Test func theNumberOfDevicesCanBeGiven() throws {
        let load = ["--users=1000", "--messages-a-day=10", "--visits-a-day=4000"]
        #expect(try PlanCommand.parse(load).report().contains("whole lists    25 % of visits"))
        #expect(try PlanCommand.parse(load + ["--devices=2000"]).report().contains("whole lists    50 % of visits"))
    }

    /// A node of 128 follows 16 of the 1,024 partitions, so it checks no more links than that.
    @Test(arguments: [(4, 3_080.0), (8, 7_080), (128, 16_080)])
    func idleTrafficGrowsWithTheCheckedLinks(nodes: Int, microseconds: Double) {
        let costs: [UnitCost: Double] = [.linkMicroseconds: 1_000, .partitionMicroseconds: 10]
        let idle = Sizing(Sizing.Load(messagesADay: 0, sessions: 0), nodes: nodes) { costs[$0] ?? 0 }
        #expect(abs(idle.idleCores * 1e6 - microseconds) < 1e-6)
        #expect(idle.busyCores == idle.idleCores && idle.limit == .idle)
    }

    @Test func heartbeatsAreChargedForTheLinksBeyondThoseOfThreeNodes() {
        let load = Sizing.Load(messagesADay: 1, sessions: 0)
        let cores = [3, 9].map { Sizing(load, nodes: $0) { $0 == .busyLinkMicroseconds ? 125_000 : 0 }.loopCores }
        #expect(cores == [0, 0.75])
    }

    @Test func threeIdleNodesCostWhatWasMeasured() {
        let idle = Sizing(Sizing.Load(messagesADay: 0, sessions: 0), nodes: 3)
        #expect((3 * idle.idleCores * 1e3).rounded() == 28)
    }

    @Test func theCacheHoldsTheUsersOfOneDay() {
        func sizing(users: Double, devices: Double) -> Sizing {
            let load = Sizing.Load(users: users, messagesADay: 0, devices: devices, sessions: 0)
            return Sizing(load, nodes: 3) { $0 == .cachedUserKilobytes ? 20 : 0 }
        }
        #expect(sizing(users: 100, devices: 100).cacheBytes == 33_554_432)
        #expect(sizing(users: 10_000, devices: 30_000).cacheBytes == 100_000_000)
        #expect(sizing(users: 10_000, devices: 10_000).memoryBytes == 132_891_136)
    }

    @Test func theLargeExampleIsWhatThePlanSays() throws {
        let path = URL(fileURLWithPath: #filePath).appending(path: "../../../docs/operating/sizing.md").standardized
        let page = try String(contentsOf: path, encoding: .utf8)
        let load = ["--users=1000000", "--visits-a-day=5000000", "--sessions=100000"]
        let report = try PlanCommand.parse(load).report()
        let lines = report.split(separator: "\n").dropLast()
        if !lines.allSatisfy(page.contains) { Issue.record("docs/operating/sizing.md lacks:\n\(report)") }
    }

    @Test func oneOfEachIsSingular() throws {
        let report = try PlanCommand.parse(["--users=5", "--messages-a-day=10"]).report()
        #expect(report.contains("1 message, 1 delivery and 1 visit a second, 1 session\n"))
    }

    @Test(arguments: [
        "--visits-a-day=9", "--devices=9", "--peak=nan", "--peak=inf", "--size=-1", "--days=0", "--receivers=1e12",
    ])
    func absurdLoadsAreRefused(option: String) throws {
        let command = try PlanCommand.parse(["--users=10", "--messages-a-day=1000", option])
        #expect(throws: Failure.self) { try command.report() }
    }

    @Test func thePageHasTheSameFigures() throws {
        let path = URL(fileURLWithPath: #filePath).appending(path: "../../../docs/operating/sizing.md").standardized
        let page = try String(contentsOf: path, encoding: .utf8)
        for options in [["--users=100000", "--messages-a-day=2000000"], ["--users=20"]] {
            let example = try PlanCommand.parse(options).report()
            if !page.contains(example) { Issue.record("docs/operating/sizing.md lacks:\n\(example)") }
        }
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
