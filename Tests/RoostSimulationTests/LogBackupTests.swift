import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// The two ends of a backup in format 1: a log that is not compacted, and its replay.
@Suite(.simulated) struct LogBackupTests {
    private func catchUp(_ pages: inout [[RaftEntry]], _ world: World) throws {
        for _ in 0..<50 {
            let read = LogRead(after: pages.joined().last?.index ?? 0)
            let node = try #require(world.pick(world.cluster.nodeIDs.compactMap { world.cluster.running[$0]?.node }))
            guard case .success(let page)? = world.cluster.await({ await node.read(read, of: 0) }) else { continue }
            pages.append(page.entries)
            if page.isLast { return }
        }
        Issue.record("seed \(world.seed): the log cannot be read")
    }

    private func restore(_ pages: [[RaftEntry]]) throws -> SQLiteStore {
        let store = try SQLiteStore(inMemory: .init())
        var replay = try LogReplay(0, of: 1, into: store, cacheBytes: 0)
        for page in pages { try replay.append(page) }
        #expect(replay.cachedBytes == 0)
        return store
    }

    private func commands(in store: SQLiteStore) throws -> [Command] {
        try store.entries(partition: 0, from: 1, through: 100_000, maxBytes: .max).compactMap { $0.stamped?.command }
    }

    @Test(arguments: World.seeds(2)) func incrementsAddUpWhileLeadersFail(seed: UInt64) throws {
        let hasRetention = seed % 2 == 0
        let world = try World(seed: seed, partitions: 1) {
            $0.durability.compactionMilliseconds = 0
            $0.durability.cacheBytes = 0
            if hasRetention { $0.durability.retentionSeconds = 20 }
        }
        let group = try world.busy()
        var pages: [[RaftEntry]] = []
        for round in 0..<4 {
            // Earlier increments have these messages' texts.
            for device in world.devices {
                let own = device.accepted.values.filter { $0.conversation == group }.map(\.seq).sorted()
                let edit = ClientChange.Kind.edit(type: "text", content: ByteBuffer(string: "\(round)"))
                if let seq = world.pick(own) { device.change(group, seq, round == 2 ? .delete : edit) }
            }
            world.load(group, milliseconds: 400)
            let accepted = world.devices.flatMap { device in device.accepted.values.map { (device.user, $0) } }
            let leader = try #require(world.cluster.leader(of: 0))
            world.cluster.kill(leader)
            if round == 1 { try world.cluster.wipe(leader) }
            try catchUp(&pages, world)
            let store = try restore(pages)
            for (user, frame) in accepted {
                let row = store.knownMessage(partition: 0, conversation: frame.conversation, sender: user, id: frame.id)
                #expect(row?.seq == frame.seq, "seed \(seed), round \(round)")
            }
            try world.cluster.start(leader)
            #expect(world.run(60_000) { world.isFilled && world.devices.allSatisfy(\.isCaughtUp) }, "seed \(seed)")
        }
        world.run(hasRetention ? 90_000 : 15_000)
        try catchUp(&pages, world)

        let restored = try restore(pages)
        let original = try #require(world.cluster.leader(of: 0).flatMap(world.cluster.disk))
        var state = try original.wholeState(0)
        state.resident.restore([Ring]())
        state.resident.restore([SigningKey]())
        #expect(try restored.wholeState(0) == state, "seed \(seed)")
        #expect(state.conversations.contains { $0.retention.floor > 0 } == hasRetention, "seed \(seed)")
        let sends = try commands(in: restored).compactMap(\.sending)
        #expect(try sends == commands(in: original).compactMap(\.sending), "seed \(seed)")
        #expect(sends != pages.joined().compactMap { $0.stamped?.command.sending }, "seed \(seed): none was stripped")
    }
}
