import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostNode

@Suite struct SendQueueTests {
    private var driver = SendQueueDriver()
    private var proposedNumbers: [UInt64] { driver.proposed.map(\.id.uuid.low) }
    /// The run, counter and base of the last proposal.
    private var lastOrder: [UInt64] {
        driver.proposed.last.map { [UInt64($0.order.run), $0.order.counter, $0.order.base] } ?? []
    }

    // MARK: Order

    @Test mutating func theBaseIsTheOldestMessageWithoutAResult() throws {
        driver.send(1)
        driver.send(2)
        #expect(lastOrder == [1, 2, 1])
        driver.decide(1)
        let second = Command.send(try #require(driver.proposed.last))
        #expect(driver.queue.rebased(second)?.sending?.order.base == 2)
        driver.send(3)
        #expect(lastOrder == [1, 3, 2])
        driver.decide(3)
        driver.decide(2)
        driver.send(4)
        #expect(lastOrder == [1, 4, 4] && driver.responses == [.accepted(1), .accepted(3), .accepted(2)])
    }

    @Test mutating func anUnknownOutcomeAbandonsAllMessagesAndBeginsANewRun() {
        for number in UInt64(1)...3 { driver.send(number) }
        driver.decide(2, .unavailable)
        #expect(driver.cancelled == [1, 3] && driver.queue.rebased(.send(driver.proposed[2])) == nil)
        driver.decide(3)
        #expect(driver.responses == [2, 1, 3].map { .refused($0, .unavailable) }, "a late result is ignored")
        driver.send(1)
        #expect(lastOrder == [2, 4, 4])
    }

    @Test mutating func aMessageThatCameTooFastTakesOnlyTheLaterOnesAlong() {
        for number in UInt64(1)...3 { driver.send(number) }
        driver.decide(2, .rateLimited)
        driver.decide(1)
        #expect(driver.cancelled == [3])
        #expect(driver.responses == [.refused(2, .rateLimited), .refused(3, .unavailable), .accepted(1)])
    }

    @Test mutating func closingCancelsTheMessagesButNoChange() {
        driver.send(1, to: 1)
        driver.send(2, isEdit: true)
        driver.send(3)
        #expect(driver.queue.close() == [1, 3])
        driver.decide(2)
        #expect(driver.responses == [])
    }

    // MARK: Stages

    @Test mutating func oneContactCheckServesAConversation() {
        driver.send(1, toUser: true)
        driver.send(2)
        #expect(driver.contactChecks.count == 1 && proposedNumbers == [])
        driver.checkContact(.welcome)
        driver.send(3, toUser: true)
        #expect(driver.contactChecks.isEmpty && proposedNumbers == [1, 2, 3])
    }

    @Test mutating func aMessageWithoutARecipientDoesNotPassForAContactCheck() {
        driver.send(1)
        driver.decide(1, .notMember)
        driver.send(2, toUser: true)
        driver.checkContact(.refused)
        #expect(proposedNumbers == [1] && driver.responses.last == .refused(2, .notAllowed))
    }

    @Test mutating func aMessageInItsContactCheckDoesNotOvertakeARefusedOne() {
        driver.send(1)
        driver.send(2, toUser: true)
        driver.decide(1, .unavailable)
        driver.checkContact(.welcome)
        #expect(proposedNumbers == [1] && driver.responses == [1, 2].map { .refused($0, .unavailable) })
    }

    @Test mutating func sendsLeaveScreeningInTheirOrder() {
        for number in UInt64(1)...3 { driver.send(number, screened: number != 3) }
        driver.screen(2)
        #expect(proposedNumbers == [])
        driver.screen(1, .reject(.screenedOut, detail: "no"))
        #expect(proposedNumbers == [2, 3] && driver.responses == [.refused(1, .rejected)])
    }

    @Test mutating func sixteenAreScreenedAtOnce() {
        for number in UInt64(1)...20 { driver.send(number, screened: true) }
        #expect(driver.screenings.map(\.number) == Array(1...16))
        driver.screen(1)
        driver.screen(9)
        #expect(driver.screenings.count == 16 && driver.screenings.last?.number == 18)
    }

    // MARK: Halts

    @Test mutating func whatFollowsIsRefusedUntilARefusedMessageComesAgain() {
        driver.send(1, delay: 5)
        driver.send(2)
        driver.send(3, to: 1)
        #expect(driver.responses == [1, 2].map { .refused($0, .rateLimited) })
        // The client has given the first one up.
        driver.send(2)
        driver.send(4)
        #expect(proposedNumbers == [3, 2, 4])
    }

    @Test mutating func quietEndsAHaltOnlyAfterThePong() {
        driver.send(1, delay: 5)
        #expect(driver.queue.needsPing)
        driver.queue.wrote(ping: 1)
        driver.now = SendHalt.quiet
        driver.send(2)
        driver.queue.pong(1)
        driver.now += SendHalt.quiet - 1
        driver.send(3)
        driver.now += SendHalt.quiet
        driver.send(4)
        #expect(proposedNumbers == [4])
    }

    @Test mutating func nobodyIsShutOutForGood() {
        driver.send(1, delay: 5)
        driver.queue.wrote(ping: 1)
        driver.queue.pong(1)
        for number in UInt64(2)...1_000 where proposedNumbers.isEmpty {
            driver.now += SendHalt.quiet / 2
            driver.send(number)
        }
        #expect(driver.now == SendHalt.longest)
    }

    // MARK: Limits

    @Test mutating func readingPausesAtTheLimitAndSendsAreRefusedAtTwiceThat() {
        driver = SendQueueDriver(maxPending: 4)
        driver.send(1, bytes: 2 * 4_096)
        #expect(!driver.isPaused)
        for number in UInt64(2)...7 { driver.send(number) }
        #expect(driver.isPaused && driver.responses == [.refused(7, .rateLimited)])
        for number in UInt64(1)...3 { driver.decide(number) }
        #expect(driver.isPaused)
        driver.decide(4)
        #expect(!driver.isPaused)
    }

    @Test mutating func onlyIdleConversationsMakeRoom() {
        let limit = SendSequences.maxConversations
        driver = SendQueueDriver(maxPending: limit)
        for number in 0..<limit { driver.send(UInt64(number), to: number) }
        driver.decide(0)
        driver.send(5_000, to: limit)
        #expect(lastOrder == [2, 1, 1], "the run of a forgotten conversation is not used again")
        driver.send(5_001, to: 0)
        #expect(driver.responses == [.accepted(0), .refused(5_001, .rateLimited)])
    }

    @Test mutating func aClientThatIgnoresRefusalsIsDisconnected() {
        for _ in 1...SendQueue.maxRefusalsInARow { driver.send(1, delay: 5) }
        #expect(!driver.isDisconnected)
        driver.send(1, delay: 5)
        #expect(driver.isDisconnected)
    }

    // MARK: Random events

    /// The client never repeats a send and never answers a ping, so a halt is final. The results come in any order.
    @Test(arguments: UInt64(1)...300) mutating func randomEventsKeepThePromises(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        driver = SendQueueDriver(maxPending: 8)
        var messages: [UInt64: ConversationID] = [:]
        var count: UInt64 = 0
        /// The first message of each conversation that the client has been told to send again.
        var firstRefused: [ConversationID: UInt64] = [:]
        func chance(_ percent: Int) -> Bool { Int.random(in: 0..<100, using: &generator) < percent }

        for step in 0..<2_000 {
            let (proposedBefore, respondedBefore) = (driver.proposed.count, driver.responses.count)
            let refusedBefore = firstRefused
            if step < 200, chance(45) {
                count += 1
                let (conversation, isEdit) = (step / 20 + Int.random(in: 0...1, using: &generator), chance(15))
                if !isEdit { messages[count] = SendQueueDriver.conversation(conversation) }
                driver.send(
                    count, to: conversation, toUser: !isEdit && chance(30), screened: chance(40), isEdit: isEdit,
                    bytes: chance(10) ? 9_000 : 1, delay: chance(2) ? 5 : nil)
            } else if chance(20), let index = driver.contactChecks.indices.randomElement(using: &generator) {
                driver.checkContact(chance(70) ? .welcome : chance(50) ? .refused : .unavailable, at: index)
            } else if chance(50), let request = driver.screenings.randomElement(using: &generator) {
                let refusal: Screening.Verdict =
                    chance(50) ? .reject(.screenedOut, detail: "no") : .settled(.rejected(.unavailable))
                driver.screen(request.number, chance(85) ? nil : refusal)
            } else if let request = driver.proposals.randomElement(using: &generator) {
                let rejection = [Rejection.unavailable, .rateLimited, .notMember].randomElement(using: &generator)
                driver.decide(request.number, chance(85) ? nil : rejection)
            }
            for command in driver.proposed[proposedBefore...] where command.change == nil {
                #expect(command.id.uuid.low < refusedBefore[command.conversation] ?? .max, "seed \(seed): it overtakes")
            }
            for case .refused(let number, let code) in driver.responses[respondedBefore...]
            where code?.retryable == true {
                if let id = messages[number] { firstRefused[id] = min(number, firstRefused[id] ?? .max) }
            }
        }

        let answered = driver.responses.map { response in
            switch response {
            case .accepted(let number), .refused(let number, _): number
            }
        }
        #expect(answered.sorted() == Array(1...count), "seed \(seed): each send gets one response")
        for proposed in Dictionary(grouping: driver.proposed.filter { $0.change == nil }, by: \.conversation).values {
            #expect(proposed.map(\.id) == proposed.map(\.id).sorted(), "seed \(seed): the order is kept")
            #expect(proposed.map(\.order.counter) == proposed.indices.map { UInt64($0 + 1) }, "seed \(seed)")
        }
        #expect(!driver.isPaused && driver.queue.close().isEmpty, "seed \(seed): nothing is left")
    }
}
