import Testing

@testable import RoostNode

@Suite struct LagDetectorTests {
    /// The ticks at which the verdict changes.
    private func changes(_ lags: [Int], electionMilliseconds: Int = 600) -> [Int] {
        var detector = LagDetector(electionMilliseconds: electionMilliseconds)
        return lags.indices.filter { detector.tick(lag: lags[$0]) }
    }

    @Test func pausesWithARecoveryBetweenThemAreNoLag() { #expect(changes([50, 0, 0, 0, 4, 0, 0, 0, 4]).isEmpty) }

    @Test func shortPausesAddUp() { #expect(changes([1, 0, 1, 1, 0, 0, 1, 0, 0, 0]) == [3, 9]) }

    @Test func aLongerElectionTimeoutAllowsMore() {
        #expect(changes([4, 4, 4, 4, 4], electionMilliseconds: 2_000) == [3])
    }
}
