import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

@testable import RoostNode

/// The two ends of a backup in format 1: a log that is not compacted, and its replay.
@Suite(.simulated) struct LogBackupTests {
    private func catchUp(_ pages: inout [[RaftEntry]], _ world: World) throws {
        for _ in 0..<50 {
            world.run(100)
            guard (try? world.read(RingRead()).get()) != nil, let leader = world.cluster.leader(of: 0) else { continue }
            let applied = world.cluster.onNode(leader) { $0.replicas[0]?.onCore { $0.state.appliedIndex } ?? 0 } ?? 0
            let after = pages.joined().last?.index ?? 0
            let disk = try #require(world.cluster.disk(of: leader))
            let entries = try disk.entries(partition: 0, from: after + 1, through: applied, maxBytes: .max)
            pages.append(entries.map(\.portable))
            if entries.last?.index ?? after >= applied { return }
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

extension RaftEntry {
    /// The entry as a backup of format 1 has it: empty if it concerns the nodes or the signing keys.
    fileprivate var portable: RaftEntry {
        switch (kind, stamped?.command) {
        case (.configuration, _), (_, .other(is Ring)), (_, .other(is RingChange)), (_, .other(is SigningKey)),
            (_, .other(is ActivateSigningKeyCommand)), (_, .other(is RemoveSigningKeyCommand)):
            RaftEntry(index: index, term: term, kind: .noop, payload: ByteBuffer())
        default: self
        }
    }
}
