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

/// The two ends of a backup: a snapshot as leaders hand it out, and its installation.
@Suite(.simulated) struct BackupTests {
    /// Through any node, until it is answered.
    private func ask<Read: PartitionRead>(_ read: Read, _ world: World) throws -> Read.Answer {
        for _ in 0..<50 {
            let node = try #require(world.pick(world.cluster.nodeIDs.compactMap { world.cluster.running[$0]?.node }))
            if case .success(let answer)? = world.cluster.await({ await node.read(read, of: 0) }) { return answer }
        }
        throw Rejection.unavailable
    }

    /// - Parameter meanwhile: runs once, between opening a snapshot and reading it.
    private func backUpAndRestore(_ world: World, meanwhile: () throws -> Void = {}) throws -> SQLiteStore {
        let index = try ask(AppliedIndexRead(), world)
        var isFirst = true
        for _ in 0..<50 {
            guard let header = try ask(OpenSnapshotRead(from: index), world) else {
                world.run(100)
                continue
            }
            if isFirst { try meanwhile() }
            isFirst = false
            let pieces = try (0..<header.pieces).compactMap { try ask(SnapshotPieceRead($0, of: header), world) }
            _ = try ask(CloseSnapshotRead(header), world)
            guard pieces.count == header.pieces else { continue }
            let store = try SQLiteStore(inMemory: .init())
            let begun = try SnapshotRestore(header, into: store, voter: RaftPeer(node: "new", store: StoreID(1)))
            var restore = try #require(begun)
            for piece in pieces { #expect(try restore.add(SnapshotPiece.decoded(piece))) }
            try restore.finish()
            return store
        }
        throw Rejection.unavailable
    }

    /// How many of the messages that are accepted by now a backup lacks.
    private func losses(_ world: World, meanwhile: () throws -> Void = {}) throws -> Int {
        let accepted = world.devices.flatMap { device in device.accepted.values.map { (device.user, $0) } }
        let store = try backUpAndRestore(world, meanwhile: meanwhile)
        return accepted.count { user, frame in
            store.knownMessage(partition: 0, conversation: frame.conversation, sender: user, id: frame.id)?.seq
                != frame.seq
        }
    }

    private func texts(in store: SQLiteStore) throws -> [[Message]] {
        try store.wholeState(0).conversations.map { row in
            let query = MessageQuery(
                partition: 0, conversation: row.id, wanted: .messages(for: nil), at: 0, after: row.retention.floor,
                before: row.lastSeq + 1, limit: 10_000, maxBytes: .max)
            return try store.page(query).messages.map(\.message)
        }
    }

    @Test(arguments: World.seeds(2)) func nothingAcceptedIsMissingWhileLeadersFail(seed: UInt64) throws {
        let hasRetention = seed % 2 == 0
        let world = try World(seed: seed, partitions: 1) {
            $0.durability.cacheBytes = 0
            if hasRetention { $0.durability.retentionSeconds = 20 }
        }
        let group = try world.busy()
        for round in 0..<4 {
            for device in world.devices {
                let own = device.accepted.values.filter { $0.conversation == group }.map(\.seq).sorted()
                let edit = ClientChange.Kind.edit(type: "text", content: ByteBuffer(string: "\(round)"))
                if let seq = world.pick(own) { device.change(group, seq, round == 2 ? .delete : edit) }
            }
            world.load(group, milliseconds: 400)
            let leader = try #require(world.cluster.leader(of: 0))
            func fail() throws {
                world.cluster.kill(leader)
                if round == 1 { try world.cluster.wipe(leader) }
            }
            if round < 2 { try fail() }
            #expect(try losses(world) { if round >= 2 { try fail() } } == 0, "seed \(seed), round \(round)")
            try world.cluster.start(leader)
            #expect(world.run(60_000) { world.isFilled && world.devices.allSatisfy(\.isCaughtUp) }, "seed \(seed)")
        }
        world.run(hasRetention ? 90_000 : 15_000)

        let restored = try backUpAndRestore(world)
        let original = try #require(world.cluster.leader(of: 0).flatMap(world.cluster.disk))
        var state = try original.wholeState(0)
        state.resident.restore([Ring]())
        state.resident.restore([SigningKey]())
        #expect(try restored.wholeState(0) == state, "seed \(seed)")
        #expect(state.conversations.contains { $0.retention.floor > 0 } == hasRetention, "seed \(seed)")
        #expect(try texts(in: restored) == texts(in: original), "seed \(seed)")
    }

    @Test(arguments: [false, true]) func plantedFaultsShow(isPlanted: Bool) throws {
        let world = try World(seed: 1, partitions: 1) { $0.planted = isPlanted ? .staleSnapshots : [] }
        world.load(try world.busy(), milliseconds: 400)
        #expect(try (losses(world) > 0) == isPlanted)
    }
}
