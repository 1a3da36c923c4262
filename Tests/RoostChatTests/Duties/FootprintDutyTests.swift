import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct FootprintDutyTests {
    /// Memberships from before there were footprints are noted page by page, before the partition counts as swept.
    @Test(arguments: [false, true]) func olderMembershipsAreSwept(isPlanted: Bool) throws {
        var limits = StateLimits()
        if isPlanted { limits.planted = .footprintsNotSwept }
        var driver = DutyDriver(FootprintDuty(), Machine(limits: limits))
        driver.apply(Command(FootprintProgress(.noting, in: .zero)))
        let members = (1...2_100).map { user(UInt64($0)) }
        var noted: Set<UserID> = []
        for page in [Array(members.prefix(2_048)), Array(members.dropFirst(2_048)), []] {
            driver.advance(seconds: 600)
            let effects = driver.receive(.tick)
            if effects.first?.command == Command(FootprintProgress(.swept, in: .zero)) {
                return #expect((noted == Set(members)) != isPlanted)
            }
            let notes = driver.answer([.page(page)])
            noted.formUnion(notes.flatMap { $0.command?.as(NoteFootprintsCommand.self)?.users ?? [] })
            driver.answerProposals(notes, with: .done)
        }
        Issue.record("the sweep does not end")
    }
}
