import RoostCore
import Testing

@Suite struct LinkWatchTests {
    private var watch = LinkWatch(electionMilliseconds: 600)

    private mutating func pass(ticks: Int, answering lanes: [PeerLane] = PeerLane.allCases) {
        for _ in 0..<ticks {
            for lane in PeerLane.allCases { _ = watch.beginCheck(of: lane) }
            for lane in lanes { watch.answered(on: lane) }
            watch.tick()
        }
    }

    @Test mutating func anIdleLinkIsNeverOverdue() {
        for _ in 0..<1_000 { watch.tick() }
        #expect(!watch.isOverdue && !watch.isDistrusted)
    }

    @Test mutating func aLaneCarriesOneCheckInThreeTicks() {
        var checks = 0
        for _ in 0..<30 {
            for _ in 0..<5 where watch.beginCheck(of: .bulk) { checks += 1 }
            watch.answered(on: .bulk)
            watch.tick()
        }
        #expect(checks == 10)
    }

    @Test mutating func theOtherNodesChecksServeUntilOneIsLate() {
        var sent: [Int] = []
        for tick in 0..<42 {
            if tick <= 30, tick % 3 == 0 { watch.checked(on: .control, yields: false) }
            if watch.beginCheck(of: .control) { sent.append(tick) }
            #expect(!watch.isOverdue)
            watch.tick()
        }
        #expect(sent == [34] && watch.isOverdue)
    }

    @Test(arguments: [false, true]) mutating func onlyOneNodeYieldsIfChecksCross(yields: Bool) {
        _ = watch.beginCheck(of: .control)
        watch.checked(on: .control, yields: yields)
        watch.answered(on: .control)
        for _ in 0..<3 { watch.tick() }
        let checks = watch.beginCheck(of: .control)
        #expect(checks != yields)
    }

    @Test mutating func theOtherNodesCheckIsNoAnswer() {
        pass(ticks: 7, answering: [.bulk])
        watch.checked(on: .control, yields: true)
        watch.tick()
        #expect(watch.isOverdue)
    }

    @Test(arguments: PeerLane.allCases) mutating func oneSilentLaneIsEnough(working: PeerLane) {
        pass(ticks: 7, answering: [working])
        #expect(!watch.isOverdue)
        pass(ticks: 1, answering: [working])
        #expect(watch.isOverdue && watch.wantsDetour(isOnDetour: false))
    }

    @Test mutating func aDetourOutlastsTheFailureAndANewConnection() {
        pass(ticks: 8, answering: [])
        watch.linkEnded()
        pass(ticks: 99)
        #expect(watch.wantsDetour(isOnDetour: true) && !watch.wantsDetour(isOnDetour: false))
        pass(ticks: 1)
        #expect(!watch.wantsDetour(isOnDetour: true))
    }

    /// Otherwise two nodes would keep each other on the detour for ever.
    @Test mutating func aRequestedDetourIsNoDistrustAndEnds() {
        watch.detourRequested()
        #expect(watch.wantsDetour(isOnDetour: false) && !watch.isDistrusted)
        pass(ticks: 25)
        #expect(!watch.wantsDetour(isOnDetour: true))
    }
}
