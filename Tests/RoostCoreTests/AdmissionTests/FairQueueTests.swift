import RoostCore
import Testing

@Suite struct FairQueueTests {
    private func taken(_ queue: inout FairQueue<String, Int>, _ count: Int = .max) -> [Int] {
        var elements: [Int] = []
        while elements.count < count, let next = queue.popFirst() { elements.append(next.element) }
        return elements
    }

    @Test func keysTakeTurns() {
        var queue = FairQueue<String, Int>(capacity: 100)
        for number in 1...5 { queue.append(number, of: "eve") }
        queue.append(10, of: "alice")
        queue.append(11, of: "alice")
        queue.append(20, of: "bob")
        #expect(taken(&queue, 3) == [1, 10, 20])
        // Who comes anew waits for one element of each other key, however many these have.
        queue.append(21, of: "bob")
        #expect(taken(&queue) == [2, 11, 21, 3, 4, 5])
        #expect(queue.isEmpty)
    }

    @Test func oneKeyLeavesRoomForOthers() {
        var queue = FairQueue<String, Int>(capacity: 10)
        #expect((1...10).count { queue.append($0, of: "eve") != nil } == 5)
        #expect((1...10).count { queue.append($0, of: "mallory") != nil } == 3)
        #expect(queue.append(1, of: "alice") != nil)
        #expect(queue.append(2, of: "alice") == nil)
        #expect(queue.append(1, of: "bob") != nil)
        #expect(queue.append(1, of: "carol") == nil)
        #expect(queue.count == 10)
    }

    @Test func aShareIsTheMostOfOneKey() {
        var queue = FairQueue<String, Int>(capacity: 100, share: 2)
        #expect((1...3).map { queue.append($0, of: "eve") != nil } == [true, true, false])
        #expect(queue.popFirst()?.element == 1)
        #expect(queue.append(4, of: "eve") != nil)
    }

    @Test func whatIsRemovedIsGone() throws {
        var queue = FairQueue<String, Int>(capacity: 100)
        let tickets = (1...3).compactMap { queue.append($0, of: "eve") }
        queue.append(10, of: "alice")
        #expect(queue.remove(tickets[1], of: "alice") == nil)
        #expect(queue.remove(tickets[1], of: "eve") == 2)
        #expect(queue.remove(tickets[1], of: "eve") == nil)
        #expect(queue.count(of: "eve") == 2)
        #expect(queue.removeAll(of: "eve") == [1, 3])
        #expect(queue.removeAll(of: "eve").isEmpty)
        // Coming back gives no second turn.
        queue.append(4, of: "eve")
        queue.append(5, of: "eve")
        #expect(taken(&queue) == [4, 10, 5])
    }

    /// Against arrays, with keys that come and go.
    @Test(arguments: 0..<40) func agreesWithAModel(_ seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        let capacity = Int.random(in: 1...40, using: &generator)
        var queue = FairQueue<Int, UInt64>(capacity: capacity)
        var model: [Int: [UInt64]] = [:]
        var waited: [Int: Int] = [:]
        for element in 0..<600 as Range<UInt64> {
            let key = Int.random(in: 0..<8, using: &generator)
            switch Int.random(in: 0..<8, using: &generator) {
            case 0...3:
                let total = model.values.reduce(0) { $0 + $1.count }
                let fits = model[key, default: []].count < capacity - total
                #expect((queue.append(element, of: key) != nil) == fits)
                if fits { model[key, default: []].append(element) }
            case 4:
                #expect(queue.removeAll(of: key) == model.removeValue(forKey: key) ?? [])
                waited[key] = nil
            default:
                let next = queue.popFirst()
                #expect((next == nil) == model.values.allSatisfy(\.isEmpty))
                guard let next else { continue }
                #expect(model[next.key]?.removeFirst() == next.element)
                waited[next.key] = nil
                for (other, waiting) in model where other != next.key {
                    waited[other] = waiting.isEmpty ? nil : waited[other, default: 0] + 1
                    #expect(waited[other, default: 0] <= 7, "a key waits for one element of each other")
                }
            }
            #expect(queue.count == model.values.reduce(0) { $0 + $1.count })
        }
    }
}
