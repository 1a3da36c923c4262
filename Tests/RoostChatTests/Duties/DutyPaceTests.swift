import RoostChat
import Testing

@Suite struct DutyPaceTests {
    private func due(_ pace: DutyPace, at tick: UInt64) -> [Int] {
        (0..<5).filter { pace.isDue(at: tick, place: $0) }
    }

    @Test func replicasAreSpreadOverTheTicks() {
        #expect((3...6).map { due(.every(ticks: 3), at: $0) } == [[0, 3], [1, 4], [2], [0, 3]])
        #expect(due(.every(ticks: 1), at: 7).count == 5)
        #expect(due(.never, at: 0).isEmpty)
    }
}
