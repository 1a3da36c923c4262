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
    private func sweep(_ driver: inout DutyDriver<RetentionDuty>) -> RetentionDuty.Effects {
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
        let rows = driver.machine.state.snapshot().conversations
        #expect(driver.answer([.page(rows, next: nil, now: driver.now.cluster)]).map(\.kind) == ["read"])
        return driver.answer([.old([FloorRaise(conversation: group(1), seq: 8)])])
    }

    @Test func theFloorStopsAtWhatADeviceLacks() {
        var driver = driver()
        let questions = sweep(&driver)
        #expect(driver.receive(.tick).isEmpty)
        let effects = driver.answer(questions, of: KnownDevicesRead.self, with: [reader])
        #expect(effects.map(\.command) == [Command(RaiseFloorsCommand([FloorRaise(conversation: group(1), seq: 4)]))])
    }

    @Test func anAnswerToASweepThatWasGivenUpDoesNotCountForTheNext() {
        var driver = driver()
        let former = sweep(&driver)
        #expect(driver.answer(former, of: KnownDevicesRead.self, with: nil).isEmpty)
        let questions = sweep(&driver)
        #expect(driver.answer(former, of: KnownDevicesRead.self, with: []).isEmpty)
        #expect(driver.answer(questions, of: KnownDevicesRead.self, with: [reader]).map(\.kind) == ["propose"])
    }

    private func withBacklog() -> DutyDriver<RetentionDuty> {
        var driver = DutyDriver(
            RetentionDuty(seconds: 10, idSeconds: 10, holders: []), Machine(limits: .init(partitions: 1)))
        driver.machine.create(group(1), by: user(1), with: [user(2)])
        for number in UInt64(1)...1_001 { driver.machine.send(number, to: group(1), from: user(1), stamp: 1) }
        driver.advance(seconds: 100)
        driver.receive(.tick)
        driver.answer([.page(driver.machine.state.snapshot().conversations, next: nil, now: driver.now.cluster)])
        return driver
    }

    @Test func aBacklogDoesNotWaitForItsTurn() {
        var driver = withBacklog()
        let questions = driver.answer([.old([FloorRaise(conversation: group(1), seq: 1_001)])])
        let proposal = driver.answer(questions, of: KnownDevicesRead.self, with: [])
        #expect(proposal.map(\.command) == [Command(RaiseFloorsCommand([.init(conversation: group(1), seq: 1_000)]))])
        #expect(driver.answerProposals(proposal).map(\.kind) == ["wake 20"])
        #expect(driver.answerProposals(proposal).isEmpty)
        #expect(driver.answer([.woken(after: 20)]).map(\.kind) == ["read"])
    }

    @Test func aFloorThatIsHeldCausesNoHurry() {
        var driver = withBacklog()
        let questions = driver.answer([.old([FloorRaise(conversation: group(1), seq: 1_001)])])
        #expect(driver.answer(questions, of: KnownDevicesRead.self, with: [reader]).isEmpty)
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
        #expect(!RetentionDuty(seconds: 0, idSeconds: 0, holders: []).pace.isDue(at: 0, place: 0, of: 1))
        var driver = driver()
        driver.now.removal = nil
        #expect(driver.receive(.tick).isEmpty)
    }
}
