import RoostCore
import RoostModel
import Testing

@testable import RoostChat

@Suite struct ChangeJournalTests {
    private func id(_ number: UInt64) -> ConversationID { ConversationID(UUID128(high: 1, low: number)) }

    @Test func everyMarkThatIsCoveredFindsAllLaterChanges() {
        let journal = ChangeJournal(after: 10, capacity: 8)
        var (changes, generator) = ([UInt64: UInt64](), SeededGenerator(seed: 1))
        for index in 11...UInt64(200) {
            let number = UInt64.random(in: 0..<40, using: &generator)
            journal.begin(index, term: 1)
            journal.note(id(number))
            changes[number] = index
            let covered = (0...index).filter { journal.covers(ListMark(index: $0, term: 1)) }
            #expect(covered.contains(max(10, index - 7)) && covered.allSatisfy { $0 >= 10 && $0 + 40 > index })
            for mark in covered {
                let found = changes.keys.filter { journal.hasSharedChange(in: id($0), after: mark) }
                #expect(found == changes.keys.filter { changes[$0] ?? 0 > mark })
            }
        }
    }

    @Test func onlyTheLastChangeThatNoEventShowsGetsARow() {
        let journal = ChangeJournal(after: 10, capacity: 8)
        let member = UserID(foldedUsername: "ada")
        journal.beginStoring(terms: [RaftTermRun(firstIndex: 3, term: 1), RaftTermRun(firstIndex: 11, term: 2)])
        #expect(journal.takeRows() == [JournalRow(key: .start, index: 10)])
        let marks = [(2, 1), (3, 1), (3, 2), (11, 2)].map { ListMark(index: $0, term: $1) }
        #expect(marks.map(journal.contains) == [false, true, false, false])

        journal.begin(11, term: 2)
        for number: UInt64 in [1, 2] { journal.noteMarks(in: id(number)) }
        journal.note(id(1), for: member)
        journal.begin(12, term: 2)
        journal.noteMarks(withEventIn: id(1))
        journal.noteDescription(of: id(1), for: [member])
        let rows = [
            JournalRow(key: JournalRow.Key(id(2)), index: 11),
            JournalRow(key: JournalRow.Key(id(1), for: member), index: 12),
        ]
        #expect(journal.takeRows() == rows)
        #expect(journal.takeRows().isEmpty)
    }

    @Test func aMarkOfAnotherHistoryIsNotCovered() {
        let journal = ChangeJournal(after: 10, capacity: 8)
        for index in 11...UInt64(20) { journal.begin(index, term: index < 15 ? 2 : 7) }
        let marks = [(14, 2), (15, 7), (15, 2), (21, 7)].map { ListMark(index: $0, term: $1) }
        #expect(marks.map(journal.covers) == [true, true, false, false])
    }

    @Test(arguments: [(86_400, true), (86_401, false), (-86_401, false)])
    func aStateLastsADay(seconds: Int64, isUsable: Bool) throws {
        let list = ConversationListRead(of: .everybody, after: nil, limit: 1)
        let state = try ListState.decoded(ListState(for: list, in: .zero, at: 0).encoded)
        #expect(state.isUsable(inPlaceOf: ListState(for: list, in: .zero, at: seconds * 1_000_000)) == isUsable)
    }
}
