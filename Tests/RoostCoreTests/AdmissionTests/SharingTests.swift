import RoostCore
import Testing

@Suite struct SharingTests {
    /// Whoever wants everything leaves as much as they have, and so does the next.
    @Test func thereIsAlwaysSomethingForWhoComesNext() {
        var budget = SharedBudget<Int>(1_000)
        for (holder, share) in [500, 250, 125, 62].enumerated() {
            var taken = 0
            while budget.take(1, for: holder) { taken += 1 }
            #expect(taken == share, "\(holder)")
        }
        #expect(!budget.take(200, for: 9) && budget.take(30, for: 9))
        // What one gives back is there for all.
        budget.giveBack(500, of: 0)
        #expect(budget.take(250, for: 9) && budget.used == 250 + 125 + 62 + 280)
    }

    @Test func manyWhoWantEverythingComeToHaveTheSame() {
        var budget = SharedBudget<Int>(1_000)
        var held = [0, 0, 0]
        while budget.take(1, for: 0) { held[0] += 1 }
        for step in 0..<30_000 {
            let holder = step % 3
            if budget.take(1, for: holder) { held[holder] += 1 }
            // Each piece is done after a while.
            if step % 5 == 0, let busiest = held.indices.max(by: { held[$0] < held[$1] }) {
                budget.giveBack(1, of: busiest)
                held[busiest] -= 1
            }
        }
        #expect(held.allSatisfy { (240...260).contains($0) }, "\(held)")
    }

    @Test func theLongestWaitingIsFirst() {
        var line = WaitingLine<String>()
        let a = line.append("a")
        _ = line.append("b")
        _ = line.append("c")
        line.remove(a)
        _ = line.append("a")
        #expect(line.count == 3)
        #expect(line.popFirst() == "b" && line.popFirst() == "c" && line.popFirst() == "a" && line.popFirst() == nil)
        // Whoever comes and goes leaves nothing behind.
        for number in 0..<10_000 { line.remove(line.append("\(number)")) }
        #expect(line.count == 0 && line.popFirst() == nil)
    }
}
