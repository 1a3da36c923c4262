import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct ReconciliationDutyTests {
    private typealias Driver = DutyDriver<ReconciliationDuty>

    /// Its only work is to turn push on in two partitions.
    private func driver() -> Driver {
        var driver = DutyDriver(duty, Machine(limits: StateLimits(partitions: 2)))
        driver.apply(Command(FootprintProgress(.complete, in: .zero)))
        driver.apply(Command(PushSetup(in: 0, key: ByteBuffer(string: "key"), isOn: true)))
        return driver
    }

    private var duty: ReconciliationDuty { ReconciliationDuty(proposalTimeoutMilliseconds: 5_000, seed: 1) }

    private func wake(_ driver: inout Driver, after effects: ReconciliationDuty.Effects) -> ReconciliationDuty.Effects {
        driver.answer(effects.compactMap { if case .wake(_, let answer) = $0 { answer } else { nil } })
    }

    @Test func aFailedProofIsAskedForAgain() {
        var driver = driver()
        #expect(driver.receive(.elected).map(\.kind) == ["prove"])
        #expect(driver.receive(.tick).isEmpty)
        #expect(driver.answer([.proof(isGiven: false)]).isEmpty)
        #expect(driver.receive(.tick).map(\.kind) == ["prove"])
    }

    @Test func aRefusedStepIsRepeatedAndNothingIsRecordedBeforeTheLast() {
        var driver = driver()
        driver.receive(.elected)
        let first = driver.answer([.proof(isGiven: true)])
        let pause = driver.answerProposals(first, with: .rejected(.unavailable))
        #expect(pause.map(\.kind) == ["wake 500"])
        var effects = wake(&driver, after: pause)
        #expect(effects.map(\.command) == first.map(\.command))
        for _ in 0..<3 {
            #expect(effects.map(\.kind) == ["propose"] && driver.receive(.tick).isEmpty)
            let pause = driver.answerProposals(effects)
            effects = wake(&driver, after: pause)
        }
        let mark = Command(FootprintProgress(.reconciled, in: .zero))
        #expect(driver.receive(.tick).map(\.command) == [mark])
        driver.apply(mark)
        #expect(driver.receive(.tick).isEmpty && !driver.duty.pace.isDue(at: 0, place: 0))
    }

    @Test func goesOnFromItsPlaceInTheNextTerm() {
        var driver = driver()
        driver.receive(.elected)
        let first = driver.answer([.proof(isGiven: true)])
        let pause = driver.answerProposals(first)
        let second = wake(&driver, after: pause)
        driver.beginTerm(with: duty)
        #expect(driver.answer([.proof(isGiven: true)]).map(\.command) == second.map(\.command))
        #expect(second.map(\.command) != first.map(\.command))
    }
}
