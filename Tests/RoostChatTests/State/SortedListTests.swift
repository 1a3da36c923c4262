import RoostModel
import Testing

@testable import RoostChat

@Suite struct SortedListTests {
    @Test func staysSortedWhileBlocksSplitAndEmpty() {
        var generator = SeededGenerator(seed: 1)
        var list = SortedList<Int>()
        for number in (0..<2_000).shuffled(using: &generator) {
            list.insert(number, at: list.lowerBound { $0 < number })
        }
        #expect(Array(list) == Array(0..<2_000))
        for number in [0..<700, 1_300..<2_000].joined().shuffled(using: &generator) {
            list.remove(at: list.lowerBound { $0 < number })
        }
        #expect(Array(list) == Array(700..<1_300) && list.count == 600)
        #expect(list.lowerBound { $0 < 1_300 } == list.endIndex)
    }
}
