import Testing

@testable import RoostChat

@Suite struct RecentChangesTests {
    @Test func aKeyKeepsOnlyItsLastChange() {
        var changes = RecentChanges<String, Int>(after: 4, capacity: 8)
        for (index, key) in ["a", "b", "a"].enumerated() { changes.note(key, index, at: UInt64(5 + index)) }
        #expect(changes.after(4).map(\.key) == ["b", "a"])
        #expect(changes.after(6).map(\.value) == [2])
        #expect(changes.after(7).isEmpty && changes.floor == 4)
    }

    @Test func everythingAboveTheFloorIsRemembered() {
        var changes = RecentChanges<UInt64, Void>(after: 0, capacity: 8)
        for index in 1...100 as ClosedRange<UInt64> {
            changes.note(index, (), weight: index % 10 == 0 ? 50 : 1, at: index)
            let kept = changes.after(0).map(\.key)
            #expect(kept == Array(changes.floor + 1...index) && kept.count <= 8)
        }
    }
}
