import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct CleanupDutyTests {
    private let place = SyncRequest.Place(conversation: group(1), seq: 0)
    private let many = Leftovers(
        place: .init(conversation: group(1), seq: 128), mustLeave: false, messages: Array(1...128))

    /// Where the reads among the effects begin.
    private func places(_ effects: CleanupDuty.Effects) -> [SyncRequest.Place?] {
        effects.compactMap { if case .call(let call, _, _) = $0 { call.read as? LeftoversRead } else { nil } }
            .map(\.after)
    }

    private func driver(deleted: UInt64 = 1, cleanup: AccountCleanup = .removeMessages) -> DutyDriver<CleanupDuty> {
        var driver = DutyDriver(
            CleanupDuty(proposalTimeoutMilliseconds: 5_000, seed: 1), Machine(limits: StateLimits(partitions: 2)))
        for number in 1...deleted {
            driver.apply(Command(account(number)))
            driver.apply(Command(ChangeAccountCommand(user(number), .deleted(cleanup))))
        }
        return driver
    }

    /// Finds nothing in either partition.
    private func pass(_ driver: inout DutyDriver<CleanupDuty>) -> [Command] {
        var effects = driver.receive(.tick)
        for partition: PartitionID in [0, 1] {
            #expect(effects.map(\.partition) == [partition])
            effects = driver.answer(effects, of: LeftoversRead.self, with: .some(nil))
        }
        return effects.compactMap(\.command)
    }

    @Test func endsAfterASecondPass() {
        var driver = driver()
        #expect(pass(&driver).isEmpty)
        driver.advance(seconds: 9)
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 1)
        #expect(pass(&driver) == [Command(ChangeAccountCommand(user(1), .cleanedUp))])
    }

    @Test func goesOnFromItsPlaceInTheNextTerm() {
        var driver = driver()
        let first = driver.receive(.tick)
        #expect(driver.answer(first, of: LeftoversRead.self, with: .some(nil)).map(\.partition) == [1])
        driver.beginTerm(with: CleanupDuty(proposalTimeoutMilliseconds: 5_000, seed: 2))
        #expect(driver.receive(.tick).map(\.partition) == [1])
    }

    @Test func goesOnAfterAShortPauseWhenItsBudgetIsSpent() {
        var driver = driver()
        var effects = driver.receive(.tick)
        let group = Leftovers(place: place, mustLeave: true, messages: [])
        effects = driver.answer(effects, of: LeftoversRead.self, with: group)
        #expect(effects.first?.command?.as(ChangeMembersCommand.self)?.users == [user(1)])
        effects = driver.answerProposals(effects)
        effects = driver.answer(effects, of: LeftoversRead.self, with: many)
        #expect(effects.count == 128)
        #expect(driver.answerProposals(effects).map(\.kind) == ["wake 10"])
        #expect(places(driver.answer([.woken])) == [many.place])
    }

    @Test func whatIsRefusedIsLookedForAgainLater() {
        var driver = driver()
        let effects = driver.answer(driver.receive(.tick), of: LeftoversRead.self, with: many)
        driver.answerProposals([effects[0]], with: .rejected(.rateLimited))
        driver.answerProposals(Array(effects.dropFirst()))
        #expect(driver.answer([.woken]).isEmpty)
        driver.advance(seconds: 1)
        #expect(places(driver.receive(.tick)) == [nil])
    }

    @Test func aSecondDeletionWithAnotherChoiceGetsBothPassesOfItsOwn() {
        var driver = driver(cleanup: .keepMessages)
        #expect(pass(&driver).isEmpty)
        driver.advance(seconds: 10)
        for command in pass(&driver) { driver.apply(command) }
        driver.apply(Command(ChangeAccountCommand(user(1), .deleted(.removeMessages))))
        driver.advance(seconds: 1)
        #expect(driver.receive(.tick).map(\.kind) == ["wake 10"])
        #expect(pass(&driver).isEmpty)
        driver.advance(seconds: 10)
        #expect(pass(&driver) == [Command(ChangeAccountCommand(user(1), .cleanedUp))])
    }

    @Test func searchesEveryPartitionForAnAccountThatIsErased() {
        var driver = DutyDriver(
            CleanupDuty(proposalTimeoutMilliseconds: 5_000, seed: 1), Machine(limits: StateLimits(partitions: 2)))
        driver.apply(Command(FootprintProgress(.complete, in: .zero)))
        driver.apply(Command(account(1)))
        driver.apply(Command(ChangeAccountCommand(user(1), .deleted(.keepMessages))))
        driver.apply(Command(ChangeAccountCommand(user(1), .cleanedUp)))
        driver.apply(Command(EraseAccountCommand(user(1), in: driver.machine.state.partition)))
        driver.apply(Command(ChangeAccountCommand(user(1), .deleted(.removeMessages))))
        #expect(driver.machine.state.footprint(of: user(1)).isEmpty)
        #expect(pass(&driver).isEmpty)
    }

    @Test func twoAccountsAtATime() {
        var driver = driver(deleted: 3)
        let effects = driver.receive(.tick)
        #expect(effects.count == 2)
        #expect(driver.receive(.tick).isEmpty)
        driver.answer([effects[0]], of: LeftoversRead.self, with: nil)
        #expect(driver.receive(.tick).count == 1)
    }
}
