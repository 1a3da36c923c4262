import RoostModel
import Testing

@testable import RoostChat

@Suite struct RetentionDutyTests {
    private let reader = DeviceRecord(user: user(2), device: device(1), startAt: 0, createdAt: 0)

    /// Of ten messages, the reader has acknowledged four.
    private func driver() -> DutyDriver<RetentionDuty> {
        var driver = DutyDriver(
            RetentionDuty(seconds: 10, idSeconds: 10, holders: []), Machine(limits: .init(partitions: 1)))
        driver.machine.create(group(1), by: user(1), with: [user(2)])
        for number in UInt64(1)...10 { driver.machine.send(number, to: group(1), from: user(1), stamp: Int64(number)) }
        let cursor = CursorAdvance(user: user(2), device: device(1), conversation: group(1), seq: 4)
        driver.apply(Command(AdvanceCursorsCommand([cursor])))
        driver.advance(seconds: 100)
        return driver
    }

    /// Up to the question for the readers' devices.
    private func visit(_ driver: inout DutyDriver<RetentionDuty>, through seq: UInt64 = 8) -> RetentionDuty.Effects {
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
        return driver.answer([.survey(RetentionSurvey(floors: [FloorRaise(conversation: group(1), seq: seq)]))])
    }

    private func raise(to seq: UInt64) -> Command {
        Command(RaiseFloorsCommand([FloorRaise(conversation: group(1), seq: seq)]))
    }

    @Test func theFloorStopsAtWhatADeviceLacksAndIsTriedAgain() {
        var driver = driver()
        let questions = visit(&driver)
        #expect(driver.receive(.tick).isEmpty)
        let effects = driver.answer(questions, of: KnownDevicesRead.self, with: [reader])
        #expect(effects.map(\.errand?.command) == [raise(to: 4)])
        #expect(driver.answer([.ready, .ready]).map(\.kind) == ["wake 2"])
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 2)
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
    }

    @Test func nothingIsRemovedUnlessAllDevicesAreKnown() {
        var driver = driver()
        let members = (3...300).map { user($0) }
        driver.machine.create(group(2), by: user(1), with: members)
        driver.machine.send(11, to: group(2), from: user(1))
        driver.receive(.tick)
        let questions = driver.answer([.survey(RetentionSurvey(floors: [FloorRaise(conversation: group(2), seq: 1)]))])
        #expect(questions.count == 2)
        #expect(driver.answer([questions[0]], of: KnownDevicesRead.self, with: nil).isEmpty)
        // The next visit does not begin while an answer of this one is on its way.
        driver.advance(seconds: 2)
        #expect(driver.receive(.tick).isEmpty)
        #expect(driver.answer([questions[1]], of: KnownDevicesRead.self, with: []).map(\.kind) == ["wake 2"])
        #expect(driver.answer([.ready]).map(\.kind) == ["read"])
    }

    private func withBacklog() -> DutyDriver<RetentionDuty> {
        var driver = DutyDriver(
            RetentionDuty(seconds: 10, idSeconds: 10, holders: []), Machine(limits: .init(partitions: 1)))
        driver.machine.create(group(1), by: user(1), with: [user(2)])
        for number in UInt64(1)...1_001 { driver.machine.send(number, to: group(1), from: user(1), stamp: 1) }
        driver.advance(seconds: 100)
        return driver
    }

    @Test func aBacklogGoesInOneVisit() {
        var driver = withBacklog()
        var effects = visit(&driver, through: 1_001)
        for (seq, messages): (UInt64, UInt64) in [(1_000, 1_000), (1_001, 1)] {
            let errands = driver.answer(effects, of: KnownDevicesRead.self, with: []).compactMap(\.errand)
            #expect(errands.map(\.command) == [raise(to: seq)] && errands.map(\.messages) == [messages])
            driver.apply(raise(to: seq))
            effects = driver.answer([.ready])
        }
        #expect(effects.map(\.kind) == ["wake 2"])
    }

    @Test func aFloorThatIsHeldCausesNoHurry() {
        var driver = withBacklog()
        let questions = visit(&driver, through: 1_001)
        #expect(driver.answer(questions, of: KnownDevicesRead.self, with: [reader]).map(\.kind) == ["wake 1"])
        #expect(driver.answer([.ready, .ready]).map(\.kind) == ["wake 2"])
    }

    @Test func idsGoFirstInEntriesOfAThousand() {
        var driver = driver()
        driver.receive(.tick)
        let ids = [group(1), group(2)].map { RetentionSurvey.IDs(conversation: $0, after: 100, through: 700) }
        let survey = RetentionSurvey(floors: [FloorRaise(conversation: group(1), seq: 8)], ids: ids)
        let effects = driver.answer([.survey(survey), .ready, .ready])
        #expect(effects.map(\.kind) == ["hand", "hand", "call"])
        let raises = effects.compactMap { $0.errand?.command.as(RaiseIDFloorsCommand.self)?.raises.map(\.seq) }
        #expect(raises == [[700, 500], [700]])
    }

    @Test func theLastSendsOfSessionsExpireInAQuietPartition() throws {
        var driver = DutyDriver(SendOrderDuty(idSeconds: 60), self.driver().machine)
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 59)
        driver.machine.create(group(2), by: user(1), with: [])
        driver.machine.send(11, to: group(2), from: user(1))
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 1)
        let effects = driver.receive(.tick)
        #expect(driver.receive(.tick).isEmpty)
        driver.apply(try #require(effects.first?.command))
        driver.answerProposals(effects)
        #expect(driver.machine.state.snapshot().sendOrders.map(\.conversation) == [group(2)])
        #expect(driver.receive(.tick).isEmpty)
    }

    @Test func needsARetentionAndACheckedClock() {
        #expect(!RetentionDuty(seconds: 0, idSeconds: 0, holders: []).pace.isDue(at: 0, place: 0))
        var driver = driver()
        driver.now.removal = nil
        #expect(driver.receive(.tick).isEmpty)
    }
}
