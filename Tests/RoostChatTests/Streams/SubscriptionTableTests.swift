import RoostChat
import RoostCore
import RoostModel
import Testing

@Suite struct SubscriptionTableTests {
    private func session(_ slot: UInt32, user: UInt64, id: UInt64? = nil) -> SubscribedSession {
        SubscribedSession(
            slot: slot, session: SessionID(id ?? UInt64(slot) * 1_000), generation: Generation(term: 1, count: 1),
            user: UserID(UUID128(high: 0, low: user)), device: DeviceID(validated: "d\(slot)"), startAt: 0)
    }
    private func user(_ number: UInt64) -> UserID { UserID(UUID128(high: 0, low: number)) }

    @Test func aResetConcernsOnePartition() {
        var table = SubscriptionTable()
        let (one, two) = (session(1, user: 1), session(2, user: 2))
        for partition: PartitionID in [0, 1] {
            table.open(partition, to: "n1", sessions: [one, two], reset: true)
            #expect(table.advance(partition, to: "n1") == 1)
        }
        table.open(0, to: "n1", sessions: [two], reset: true)
        #expect(table[0].subscribers(of: user(1)).isEmpty && table[1].subscribers(of: user(1)).count == 1)
        #expect(table.advance(0, to: "n1") == 3)
        #expect(table.advance(1, to: "n1") == 2)
    }

    @Test(arguments: [false, true]) func aLateFrameOfAnEndedStreamFillsNoGap(wasOutOfReach: Bool) throws {
        var (table, receiver) = (SubscriptionTable(), StreamReceiver())
        table.open(0, to: "n1", sessions: [session(1, user: 1)], reset: true)
        let late = table.advance(0, to: "n1")
        if wasOutOfReach { table.end(node: "n1") }
        table.open(0, to: "n1", sessions: [session(1, user: 1)], reset: true)
        let start = try #require(table.stream(of: 0, to: "n1")).position
        receiver.opening(request: 2)
        #expect(receiver.opened(request: 2, by: "n2", term: 1, position: start) == true)
        let lost = table.advance(0, to: "n1")
        #expect(receiver.receive(from: "n2", term: 1, position: late) == .gap)
        #expect(receiver.status(from: "n2", term: 1, position: lost, matches: true) == true)
    }

    /// Against a list of what is open, looked through each time.
    @Test(arguments: UInt64(1)...20) func property(seed: UInt64) {
        var generator = SeededGenerator(seed: seed)
        func below(_ count: Int) -> Int { Int.random(in: 0..<count, using: &generator) }
        var table = SubscriptionTable()
        var model: [(partition: PartitionID, node: NodeID, session: SubscribedSession)] = []
        let nodes: [NodeID] = ["n1", "n2"]
        let partitions: [PartitionID] = [0, 63, 64, 1_023]
        for _ in 0..<200 {
            let (node, partition, id) = (nodes[below(2)], partitions[below(4)], UInt64(below(6)))
            // Some slots are used by two sessions in turn.
            let made = session(UInt32(id % 4), user: id % 3, id: id)
            switch below(16) {
            case 0:
                table.end(node: node)
                model.removeAll { $0.node == node }
            case 1:
                table.end(partition)
                model.removeAll { $0.partition == partition }
            case 2...4:
                table.close(SubscriptionEnd(slot: made.slot, session: made.session), at: node)
                model.removeAll { $0.node == node && $0.session == made }
            case let choice:
                table.open(partition, to: node, sessions: [made], reset: choice == 5)
                model.removeAll { $0.node == node && $0.session.slot == made.slot && $0.session != made }
                model.removeAll { $0.node == node && $0.partition == partition && (choice == 5 || $0.session == made) }
                model.append((partition, node, made))
            }
            #expect(table[partition].isEmpty == model.isEmpty, "seed \(seed)")
            for partition in partitions {
                let open = model.filter { $0.partition == partition && $0.node == node }.map(\.session)
                let digest = open.reduce(UInt64(0)) { $0 ^ $1.digest }
                #expect(table.stream(of: partition, to: node)?.digest ?? 0 == digest, "seed \(seed)")
                let slots = table[partition].subscribers(of: made.user).filter { $0.node == node }.map(\.slot)
                #expect(slots.sorted() == open.filter { $0.user == made.user }.map(\.slot).sorted(), "seed \(seed)")
            }
        }
    }
}
