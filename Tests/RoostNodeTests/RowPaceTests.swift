import Testing

@testable import RoostNode

@Suite struct RowPaceTests {
    private func flushes(isAlone: Bool = true, rows: (UInt64) -> Int) -> [RowPace.Flush] {
        var pace = RowPace()
        return (0..<2 * RowPace.period).map { tick in pace.tick(tick, isAlone: isAlone) { rows(tick) } }
    }

    private let quietPeriod: [RowPace.Flush] = [.all] + Array(repeating: .due, count: 49)

    @Test func aQuietNodeWritesAllRowsOnceInAPeriod() {
        #expect(flushes { _ in RowPace.maxRows - 1 } == quietPeriod + quietPeriod)
    }

    @Test func replicasTakeTurnsOnABusyNodeAndInACluster() {
        #expect(flushes { _ in RowPace.maxRows }.allSatisfy { $0 == .inTurn })
        #expect(flushes(isAlone: false) { _ in 0 }.allSatisfy { $0 == .inTurn })
    }

    @Test func aBurstEndsTheQuietUntilThePeriodIsOver() {
        let found = flushes { $0 == 7 ? RowPace.maxRows : 0 }
        #expect(found == Array(quietPeriod.prefix(7)) + Array(repeating: .inTurn, count: 43) + quietPeriod)
    }
}
