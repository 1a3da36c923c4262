import Testing

@testable import RoostNode

@Suite struct StallDetectorTests {
    private var detector = StallDetector(electionMilliseconds: 600)
    private var progress = StallDetector.Progress()

    /// Writes wait all the time, and one ends in every `period` ticks. Probes are quick.
    private mutating func write(ticks: Int, period: Int) {
        progress.awaitsWrite = true
        for tick in 1...ticks {
            if tick % period == 0 { progress.finishedWrites += 1 }
            if detector.tick(progress) { detector.probe = .idle }
        }
    }

    @Test mutating func aBusyDiskIsNotStalled() {
        write(ticks: 100, period: 5)
        #expect(!detector.isStalled)
    }

    @Test mutating func aStallLastsUntilTheDiskHasBeenQuickForAWhile() {
        write(ticks: 6, period: 30)
        #expect(detector.isStalled)
        write(ticks: 100, period: 5)
        #expect(detector.isStalled)
        write(ticks: 30, period: 1)
        #expect(!detector.isStalled)
    }

    @Test(arguments: [false, true]) mutating func aProbeTellsALongReadFromOneThatHangs(hangs: Bool) {
        progress.awaitsRead = true
        var probes = 0
        for _ in 0..<20 where detector.tick(progress) {
            detector.probe = hangs ? .reading : .idle
            probes += 1
        }
        #expect(detector.isStalled == hangs)
        #expect(probes == (hangs ? 1 : 4))
    }
}
