import RoostCLI
import Testing

@testable import RoostLab

@Suite struct UpgradePlanTests {
    private let there = (0..<3).map { TortureRound.Act.restart($0, as: LabCommand.roost) }
    private let back = (0..<3).map { TortureRound.Act.restart($0, as: "old") }

    private func acts(timeFor rounds: Int, isOneWay: Bool = false) -> [TortureRound.Act] {
        var plan = UpgradePlan(from: "old", nodes: 3, isOneWay: isOneWay)
        return (0..<20).compactMap { plan.next(hasTime: $0 < rounds) }.flatMap(\.steps).map(\.act)
    }

    @Test func everyTripIsFinished() {
        let trip = there + back
        #expect(acts(timeFor: 0) == trip)
        #expect(acts(timeFor: 7) == trip + trip)
    }

    @Test func oneWayEndsThere() { #expect(acts(timeFor: 20, isOneWay: true) == there) }
}
