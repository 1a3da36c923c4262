import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct FeedDutyTests {
    private let start = Command(AdvanceFeedCommand("app", to: nil, in: 0))

    private func driver() -> DutyDriver<FeedDuty> {
        DutyDriver(
            FeedDuty(name: "app", batch: 10, holdSeconds: 60, commitMilliseconds: 1_000, seed: 1),
            Machine(limits: StateLimits(partitions: 3)))
    }

    /// The feed starts at entry 1, and the event of entry 2 has been handed over.
    private func posting() -> DutyDriver<FeedDuty> {
        var driver = driver()
        for command in [start, Command(account(1))] { driver.apply(command) }
        #expect(driver.receive(.tick).map(\.kind) == ["prove"])
        #expect(driver.answer([.proven(2...11)]).map(\.kind) == ["read"])
        var page = EventPage(through: 2)
        page.events = [LogEvent(index: 2, time: 0, kind: .createAccount(user(1), createdAt: 5))]
        #expect(driver.answer([.page(page)]).first?.errand?.map(\.type) == ["user.created"])
        return driver
    }

    @Test func aNewFeedStartsWithTheTermAndRestsWithoutEvents() {
        var driver = driver()
        let effects = driver.receive(.elected)
        #expect(effects.map(\.kind) == ["append"] && effects.first?.command == start)
        driver.apply(start)
        #expect(driver.receive(.tick).isEmpty)
    }

    @Test func theCursorMovesOnlyOverWhatWasDelivered() {
        var driver = posting()
        #expect(driver.receive(.tick).isEmpty)
        #expect(driver.duty.status(in: driver.machine.state).lag == 1)
        driver.answer([.posted(.delivered)])
        #expect(driver.receive(.tick).map(\.command) == [Command(AdvanceFeedCommand("app", to: 2, in: 0))])
    }

    @Test func anOperatorCutsTheBackoffShort() {
        var driver = posting()
        driver.answer([.posted(.failed("down"))])
        #expect(driver.receive(.tick).isEmpty)
        driver.apply(Command(PauseFeedCommand("app", because: nil, in: 0)))
        #expect(driver.receive(.tick).map(\.kind) == ["prove"])
    }

    @Test func aHookThatIsGonePausesInAllPartitions() {
        var driver = posting()
        let pauses = driver.answer([.posted(.gone)]).compactMap(\.command)
        #expect(pauses.map { $0.partition(count: 3) } == [0, 1, 2])
        for pause in pauses.prefix(1) { driver.apply(pause) }
        driver.advance(seconds: 60)
        #expect(driver.receive(.tick).isEmpty)
    }

    @Test func holdsWhatItHasNotReadForAWhile() {
        let driver = posting()
        let hold = driver.duty.hold(in: driver.machine.state, at: 100_000_000)
        #expect(hold?.index == 1 && hold?.since == 40_000_000)
    }
}
