import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct ErasureDutyTests {
    private var driver = DutyDriver(ErasureDuty(), Machine(limits: StateLimits(partitions: 2)))
    private var own: PartitionID { driver.machine.state.partition }
    private var other: PartitionID { PartitionID(1 - own.value) }

    init() { driver.apply(Command(account(1))) }

    private mutating func begin() -> ErasureDuty.Effects {
        driver.apply(Command(ChangeAccountCommand(user(1), .deleted(.keepMessages))))
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
        return driver.answer([.accounts([user(1)])])
    }

    @Test mutating func looksWhenItIsElectedAndWhenAnAccountIsCleanedUp() {
        for answer in [nil, []] as [[UserID]?] {
            #expect(driver.receive(.tick).map(\.kind) == ["read"])
            driver.answer([.accounts(answer)])
        }
        driver.apply(Command(ChangeAccountCommand(user(1), .deleted(.keepMessages))))
        #expect(driver.receive(.tick).isEmpty)
        driver.apply(Command(ChangeAccountCommand(user(1), .cleanedUp)))
        #expect(driver.receive(.tick).map(\.kind) == ["read"])
    }

    @Test mutating func erasesNoLivingAccountThatTheTablesList() {
        driver.receive(.tick)
        #expect(driver.answer([.accounts([user(1), user(2)])]).isEmpty)
    }

    @Test mutating func endsWithTheAccountsOwnPartition() {
        var effects = begin()
        let unsign = UnsignCommand(user(1), in: group(1), after: 0, through: 3)
        let found = Signatures(place: SyncRequest.Place(conversation: group(1), seq: 9), unsign: unsign)
        effects = driver.answer(effects, of: SignaturesRead.self, with: found)
        #expect(effects.map(\.command) == [Command(unsign)])
        effects = driver.answerProposals(effects)
        for partition in [other, own] {
            #expect(effects.map(\.partition) == [partition])
            effects = driver.answer(effects, of: SignaturesRead.self, with: .some(nil))
            #expect(effects.map(\.command) == [Command(EraseAccountCommand(user(1), in: partition))])
            effects = driver.answerProposals(effects)
        }
        #expect(effects.isEmpty)
    }

    /// As in a cluster that is still being upgraded.
    @Test mutating func passesOverNothingThatFailed() {
        var effects = begin()
        #expect(driver.answer(effects, of: SignaturesRead.self, with: nil).isEmpty)
        effects = driver.receive(.tick)
        effects = driver.answer(effects, of: SignaturesRead.self, with: .some(nil))
        #expect(driver.answerProposals(effects, with: .rejected(.unavailable)).isEmpty)
        #expect(driver.receive(.tick).compactMap(\.partition) == [other])
    }
}
