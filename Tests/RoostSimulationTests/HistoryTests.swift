import NIOCore
import RoostChat
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// Contents as long as they may be: what is read in parts has no holes.
@Suite(.simulated) struct HistoryTests {
    private static let count = 130

    private func filled() throws -> (world: World, group: ConversationID, alice: UserID) {
        let world = try World(seed: 5, nodes: 1, partitions: 1)
        let group = try world.conversation(.group, "alice", "bert")
        let phone = try world.device("alice", "phone")
        for _ in 0..<Self.count { phone.send(to: group, String(repeating: "x", count: 61_000)) }
        #expect(world.run(60_000) { phone.accepted.count == Self.count })
        return (world, group, try world.user("alice"))
    }

    @Test func pages() throws {
        let (world, group, alice) = try filled()
        var seen: [UInt64] = []
        while seen.last != 1 {
            let part = try world.read(
                HistoryRead(of: group, for: alice, before: seen.last, after: nil, limit: 100)
            ).get()
            #expect(part.reduce(0) { $0 + $1.content.readableBytes } <= ReadLimits.bytes)
            if part.isEmpty { break }
            seen += part.map(\.seq)
        }
        #expect(seen == (1...UInt64(Self.count)).reversed())
    }

    /// Who was out for a while, and reads both sides of it.
    @Test func acrossMemberships() throws {
        let (world, group, _) = try filled()
        _ = try world.change(group, by: "alice", .remove, "bert")
        _ = try world.change(group, by: "alice", .add, "bert")
        let phone = try #require(world.devices.first)
        for _ in 0..<20 { phone.send(to: group, String(repeating: "y", count: 61_000)) }
        #expect(world.run(60_000) { phone.accepted.count == Self.count + 20 })
        let bert = try world.user("bert")
        var seen: [UInt64] = []
        while true {
            let part = try world.read(
                HistoryRead(of: group, for: bert, before: nil, after: seen.last ?? 0, limit: 149)
            ).get()
            if part.isEmpty { break }
            seen += part.map(\.seq)
        }
        let count = UInt64(Self.count)
        #expect(seen == Array(1...count) + Array(count + 3...count + 22))
    }

    @Test func sync() throws {
        let (world, group, alice) = try filled()
        let other = try world.conversation(.group, "alice", "cyd")
        let phone = try #require(world.devices.first)
        for _ in 0..<10 { phone.send(to: other, "short") }
        #expect(world.run(60_000) { phone.accepted.count == Self.count + 10 })
        var seen: [ConversationID: [UInt64]] = [:]
        var time: Int64 = 0
        for message in try world.sync(alice, after: &time, limit: 1_000) {
            seen[message.conversation, default: []].append(message.seq)
        }
        #expect(try world.sync(alice, after: &time, limit: 1_000).isEmpty)
        #expect(seen[group] == Array(1...UInt64(Self.count)))
        #expect(seen[other] == Array(1...10))
    }
}
