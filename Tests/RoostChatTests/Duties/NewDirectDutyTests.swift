import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct NewDirectDutyTests {
    private var driver = DutyDriver(NewDirectDuty(), Machine(limits: StateLimits(partitions: 1)))
    private let stranger = user(1)
    private let blocker = user(2)

    private func sides(isBlocking: Bool) -> [DirectSide] {
        [
            DirectSide(user: blocker, other: stranger, isBlocking: isBlocking, isGone: false),
            DirectSide(user: stranger, other: blocker, isBlocking: false, isGone: false),
        ]
    }

    private mutating func create() -> NewDirectDuty.Effects {
        let id = ConversationID(direct: stranger, blocker)
        return driver.apply(
            Command(CreateConversationCommand(id: id, type: .direct, name: nil, creator: stranger, members: [blocker])))
    }

    /// Answers the read of the accounts, and returns what the duty does after its pause.
    private mutating func answer(_ read: NewDirectDuty.Effects, isBlocking: Bool?) -> NewDirectDuty.Effects {
        #expect(read.map(\.kind) == ["call"])
        driver.answer(read, of: DirectSidesRead.self, with: isBlocking.map(sides))
        return driver.answer([.woken])
    }

    private mutating func accept(_ proposals: NewDirectDuty.Effects, blocking: Bool) -> NewDirectDuty.Effects {
        #expect(proposals.map(\.command) == [Command(SetBlockedCommand(stranger, by: blocker, blocking))])
        driver.answerProposals(proposals)
        return driver.answer([.woken])
    }

    @Test mutating func withoutABlockNothingIsWritten() {
        #expect(answer(create(), isBlocking: false).isEmpty)
    }

    @Test mutating func aBlockThatCameBeforeTheConversationIsWrittenToIt() {
        let repeatedRead = answer(create(), isBlocking: nil)
        let secondRead = accept(answer(repeatedRead, isBlocking: true), blocking: true)
        #expect(answer(secondRead, isBlocking: true).isEmpty)
    }

    @Test mutating func anUnblockThatCrossesTheCorrectionWins() {
        let secondRead = accept(answer(create(), isBlocking: true), blocking: true)
        let thirdRead = accept(answer(secondRead, isBlocking: false), blocking: false)
        #expect(answer(thirdRead, isBlocking: false).isEmpty)
    }
}
