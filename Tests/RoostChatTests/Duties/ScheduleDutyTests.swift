import NIOCore
import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct ScheduleDutyTests {
    private var driver = DutyDriver(ScheduleDuty(seed: 1))
    private var failures: [Rejection?] { driver.machine.state.scheduledMessages.map(\.failure) }

    init() { driver.machine.create(group(1), by: user(1), with: [user(2)]) }

    @discardableResult
    private mutating func schedule(
        _ id: UInt64, _ text: String = "1", at seconds: Int64 = 0, replaces: Bool = false, in cluster: UUID128? = nil
    ) -> CommandResult? {
        let send = SendCommand(
            conversation: group(1), peer: nil, sender: user(2), device: .server, id: message(id), type: "text",
            content: ByteBuffer(string: text), order: .none)
        let row = ScheduledMessage(send, dueAt: seconds * 1_000_000, in: cluster ?? driver.machine.state.limits.cluster)
        return driver.machine.apply(Command(ScheduleCommand(row, replaces: replaces)))
    }

    /// Performs all effects of a tick, and returns the texts that were sent.
    private mutating func tick(as sender: AccountRecord = account(2)) -> [String] {
        var (effects, sent) = (driver.receive(.tick), [String]())
        while let effect = effects.popLast() {
            effects += driver.answer([effect], of: AccountRead.self, with: sender)
            guard let command = effect.command, let result = driver.machine.apply(command) else { continue }
            sent += driver.machine.last.committed.map { String(buffer: $0.message.content) }
            effects += driver.answerProposals([effect], with: result)
        }
        return sent
    }

    @Test mutating func sendsInTheOrderOfTheTimesAlsoAfterARestart() {
        for (id, seconds) in [(1, 9), (2, 8), (3, 20)] as [(UInt64, Int64)] { schedule(id, "\(id)", at: seconds) }
        #expect(tick() == [])
        driver.machine.restart()
        driver.advance(seconds: 10)
        #expect(tick() == ["2", "1"])
        #expect(tick() == [] && failures == [nil])
        #expect(schedule(1, replaces: true) == .rejected(.conflict))
    }

    @Test mutating func aLateCopyOfARequestDoesNotScheduleItsMessageAgain() {
        schedule(1)
        #expect(tick() == ["1"])
        #expect(schedule(1) == .rejected(.idReused))
        #expect(tick() == [] && failures == [])
    }

    @Test mutating func aCorrectedMessageKeepsItsPlace() {
        schedule(1, "0")
        schedule(2, "2")
        schedule(1, "1", replaces: true)
        #expect(tick() == ["1", "2"])
    }

    @Test mutating func aChangeOvertakesASendThatIsUnderWay() throws {
        schedule(1, "1")
        let sending = driver.answer(driver.receive(.tick), of: AccountRead.self, with: account(2))
        schedule(1, "2", replaces: true)
        let stale = try #require(sending.first?.command)
        #expect(driver.machine.apply(stale) == .rejected(.ended))
        driver.beginTerm(with: ScheduleDuty(seed: 2))
        #expect(tick() == ["2"])
    }

    @Test mutating func theAccountAndTheMembershipAreCheckedWhenItIsDue() {
        schedule(1)
        schedule(2, at: 5)
        var disabled = account(2)
        disabled.disabled = true
        #expect(tick(as: disabled) == [])
        driver.machine.change(group(1), .remove, [user(2)], by: user(1))
        driver.advance(seconds: 5)
        #expect(tick() == [] && failures == [.accountDisabled, .notMember])
        driver.machine.apply(Command(DeleteGroupCommand(group(1), by: user(1))))
        #expect(failures == [])
    }

    @Test mutating func afterARestoreOnlyWhatIsNotYetDueIsSent() {
        schedule(1, "1", in: UUID128(high: 7, low: 7))
        schedule(2, "2", at: 5, in: UUID128(high: 7, low: 7))
        #expect(tick() == [] && failures == [.ended, nil])
        driver.advance(seconds: 5)
        #expect(tick() == ["2"])
    }

    @Test mutating func aUserHasLimitedRoom() {
        #expect(
            schedule(1, String(repeating: "1", count: ScheduledMessage.maxBytesOfUser)) == .rejected(.limitExceeded))
        for id in 1...100 as ClosedRange<UInt64> { #expect(schedule(id) == .done) }
        #expect(schedule(101) == .rejected(.limitExceeded))
        #expect(schedule(100, replaces: true) == .done)
    }
}
