import RoostChat
import RoostModel
import Testing

@Suite struct ExpiryDutyTests {
    @Test func looksAgainOnlyWhenSomethingMayHaveExpired() throws {
        var driver = DutyDriver(ExpiryDuty(seed: 1))
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
        driver.answer([.found(ExpiringMessages())])
        driver.machine.create(group(1), by: user(1))
        let command = driver.machine.sending(1, to: group(1), from: user(1))
        var send = try #require(command.sending)
        send.details = MessageDetails(ttl: 10)
        driver.apply(.send(send))
        driver.advance(seconds: 9)
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 2)
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
    }

    @Test func deletesAsTheSenderAndWaitsForTheAnswers() {
        var driver = DutyDriver(ExpiryDuty(seed: 1))
        driver.receive(.tick)
        var found = ExpiringMessages()
        (found.due, found.next) = ([3, 4].map { .init(conversation: group(1), seq: $0, sender: user(2)) }, 0)
        let deletions = driver.answer([.found(found)])
        let sends = deletions.compactMap(\.command?.sending)
        #expect(sends.map(\.change?.target) == [3, 4] && sends.allSatisfy { $0.sender == user(2) })
        #expect(Set(sends.map(\.id)).count == 2)
        #expect(driver.receive(.tick).isEmpty)
        driver.answerProposals(deletions)
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
    }

    @Test(arguments: [true, false]) func aBacklogDoesNotWaitForATickUnlessItIsRefused(isAccepted: Bool) {
        var driver = DutyDriver(ExpiryDuty(seed: 1))
        driver.receive(.tick)
        var found = ExpiringMessages()
        (found.due, found.next) = ((1...256).map { .init(conversation: group(1), seq: $0, sender: user(2)) }, 0)
        let result: CommandResult =
            isAccepted ? .sent(conversation: group(1), seq: 1, sentAt: 0) : .rejected(.rateLimited)
        let effects = driver.answerProposals(driver.answer([.found(found)]), with: result)
        #expect(effects.map(\.kind) == (isAccepted ? ["wake 20"] : []))
        #expect(driver.answer([.woken]).map(\.kind) == ["read"])
    }

    @Test func needsACheckedClockAndRetriesAFailedRead() {
        var driver = DutyDriver(ExpiryDuty(seed: 1))
        driver.now.removal = nil
        #expect(driver.receive(.tick).isEmpty)
        driver.advance(seconds: 1)
        driver.receive(.tick)
        driver.answer([.unreadable])
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
    }
}
