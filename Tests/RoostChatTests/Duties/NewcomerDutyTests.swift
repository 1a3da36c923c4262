import RoostChat
import RoostCore
import RoostModel
import Testing

/// User 9 signs up with an invite to groups 1 and 2.
@Suite struct NewcomerDutyTests {
    private let newcomer: Newcomer = Newcomer(account(9), joining: [group(1), group(2)])
    private var driver: DutyDriver<NewcomerDuty> = DutyDriver(NewcomerDuty())
    private var admissions: [Command] { newcomer.admissions.map { Command($0) } }
    private var forgetting: [Command] { [Command(ForgetNewcomerCommand(newcomer.key))] }

    init() {
        driver.apply(Command(newcomer))
        driver.machine.restart()
        driver.receive(.tick)
    }

    @Test mutating func asksTheGroupsUntilAllHaveDecided() {
        driver.apply(Command(account(9)))
        let first = driver.receive(.tick)
        #expect(first.compactMap(\.command) == admissions)
        #expect(driver.receive(.tick).isEmpty)
        #expect(driver.answerProposals(first, with: .rejected(.unavailable)).isEmpty)
        let last = driver.answerProposals(driver.receive(.tick), with: .rejected(.limitExceeded))
        #expect(last.compactMap(\.command) == forgetting)
        driver.apply(forgetting[0])
        #expect(driver.machine.state.newcomers.isEmpty && driver.receive(.tick).isEmpty)
    }

    @Test mutating func givesUpOnAnAccountThatIsNeverMade() {
        driver.advance(seconds: 599)
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 1)
        #expect(driver.receive(.tick).compactMap(\.command) == forgetting)
    }

    @Test mutating func doesNotAdmitSomebodyElseWhoTookTheName() {
        driver.apply(Command(account(9, createdAt: 6)))
        #expect(driver.receive(.tick).compactMap(\.command) == forgetting)
    }

    @Test mutating func doesNotAdmitADeletedAccount() {
        driver.apply(Command(account(9)))
        driver.apply(Command(ChangeAccountCommand(user(9), .deleted(.keepMessages))))
        #expect(driver.receive(.tick).compactMap(\.command) == forgetting)
    }

    @Test func aRepeatedAdmissionDoesNotUndoLeaving() {
        var machine: Machine = Machine()
        machine.create(group(1), by: user(1))
        #expect(machine.apply(admissions[0]) == .done && machine.role(user(9), in: group(1)) == .member)
        machine.change(group(1), .remove, [user(9)], by: user(9))
        #expect(machine.apply(admissions[0]) == .done && machine.role(user(9), in: group(1)) == nil)
    }

    @Test func aGroupThatIsGoneOrFullHasDecided() throws {
        var limits: StateLimits = StateLimits()
        limits.members = 2
        var machine: Machine = Machine(limits: limits)
        machine.create(group(1), by: user(1), with: [user(2)])
        machine.create(group(2), by: user(1))
        machine.change(group(2), .remove, [user(1)], by: user(1))
        let results: [CommandResult] = admissions.compactMap { machine.apply($0) }
        #expect(results == [.rejected(.limitExceeded), .rejected(.unknownConversation)])
        #expect(results.map(AdmitNewcomerCommand.isFinal) == [true, true])
    }
}
