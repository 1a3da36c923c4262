import InMemoryLogging
import Logging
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

/// One node with one partition, whose log is compacted, and some of everything in its tables.
private struct OnlyCopy {
    let world: World
    let group: ConversationID
    let disk: SQLiteStore
    /// The seqs of the messages in the group. The second is edited, the third deleted, and the fourth has a reaction.
    let seqs: [UInt64]

    init(scrubs: Bool = false, retentionSeconds: Int = 0, planted: PlantedFaults = []) throws {
        let world = try World(seed: 1, nodes: 1, partitions: 1) {
            $0.planted = planted
            $0.durability.cacheBytes = 0
            $0.durability.retentionSeconds = retentionSeconds
            $0.durability.scrubDays = scrubs ? 1 : 0
        }
        let group = try world.conversation(.group, "ada", "bob", "cyd")
        let (ada, bob) = (try world.device("ada", "phone"), try world.device("bob", "phone"))
        for number in 0..<6 { ada.send(to: group, "text \(number)") }
        bob.send(toUser: "ada", "direct")
        world.run(1_000)
        seqs = ada.accepted.values.map(\.seq).sorted()
        ada.change(group, seqs[1], .edit(type: "text", content: ByteBuffer(string: "\"edited\"")))
        ada.change(group, seqs[2], .delete)
        bob.change(group, seqs[3], .react(["👍"]))
        world.run(1_000)
        let ban = RestrictCommand(conversation: group, actor: ada.user, users: [try world.user("cyd")], .ban)
        #expect(world.propose(Command(ban)) == .done)
        world.run(15_000)
        (self.world, self.group, disk) = (world, group, try #require(world.cluster.disk(of: world.node(1))))
        try #require(try disk.base(of: 0).index > 0)
    }

    var storage: NodeView.Storage? { world.cluster.onNode(world.node(1)) { $0.storageView } }

    /// The entry of an event in the group, as a condition for `log`.
    func entry(of seq: UInt64) -> String {
        "position = (SELECT idx FROM messages WHERE conversation = 1 AND seq = \(seq))"
    }

    /// Asks until the partition answers.
    func texts(for name: String = "bob") throws -> [String] {
        for _ in 0..<5 {
            let read = ArchivedMessagesRead(of: group, for: try world.user(name), after: 0)
            if case .success(let page) = world.read(read) { return page.map { String(buffer: $0.message.content) } }
            world.run(500)
        }
        throw Rejection.unavailable
    }

    func restart(after damage: () throws -> Bool) throws {
        world.cluster.kill(world.node(1))
        try #require(try damage())
        try world.cluster.start(world.node(1))
        #expect(world.run(20_000) { world.cluster.isServing })
    }
}

extension SQLiteStore {
    /// Returns how many rows were corrected and given up.
    @discardableResult
    fileprivate func salvage() throws -> [Int] {
        var write = PartitionWrite(partition: 0)
        let plan = try planSalvage(of: 0, among: 1, mayGiveUp: true)
        write.salvage = plan
        try commit([write])
        return [plan.correctedRows, plan.abandonedRows]
    }

    fileprivate func snapshot() throws -> SnapshotHeader { try #require(try openSnapshot(of: 0, from: 0)) }

    /// A backup of it, restored.
    fileprivate func restored() throws -> SQLiteStore {
        let (header, copy) = (try snapshot(), try SQLiteStore(inMemory: .init()))
        let begun = try SnapshotRestore(header, into: copy, voter: RaftPeer(node: "new", store: StoreID(1)))
        var restore = try #require(begun)
        for number in 0..<header.pieces {
            #expect(try restore.add(SnapshotPiece.decoded(#require(try snapshotPiece(number, of: header)))))
        }
        try restore.finish()
        return copy
    }
}

/// Damage to a partition that has no other copy.
@Suite(.simulated) struct SalvageTests {
    @Test func oneFlippedBitIsCorrectedInAnyColumn() throws {
        let copy = try OnlyCopy()
        copy.world.cluster.kill(copy.world.node(1))
        let (before, state) = (try copy.disk.snapshot(), try copy.disk.wholeState(0))
        var count = 0
        for (table, columns) in SQLiteStore.checkedColumns + [("log_index", ["position", "slot"])] {
            for column in columns
            where try copy.disk.flipBits(
                1 << (count % 7), in: table, column: column,
                where: table == "log_index" ? copy.entry(of: copy.seqs[0]) : "1", choosing: count)
            {
                count += 1
                #expect(try copy.disk.salvage() == [1, 0] && copy.disk.salvage() == [0, 0], "\(table).\(column)")
                try #require(
                    try copy.disk.snapshot() == before && copy.disk.wholeState(0) == state, "\(table).\(column)")
            }
        }
        #expect(count > 90 && copy.disk.losses.isEmpty)
    }

    @Test func aRowBeyondRepairLeavesTablesThatCanBeServedAndBackedUp() throws {
        let copy = try OnlyCopy()
        copy.world.cluster.kill(copy.world.node(1))
        var count = 0
        let own: Set<String> = ["facts", "hard_state", "commits", "bases"]
        for (table, columns) in SQLiteStore.checkedColumns where !own.contains(table) {
            for column in [columns[0], columns[1], "crc"] {
                let disk = try copy.disk.restored()
                guard try disk.flipBits(0x60, in: table, column: column, choosing: count) else { continue }
                count += 1
                #expect(try disk.salvage()[1] > 0 && disk.salvage() == [0, 0], "\(table).\(column)")
                let state = PartitionState(
                    partition: 0, limits: StateLimits(partitions: 1), restoring: try disk.restored().wholeState(0))
                #expect(state.checkInvariants() == [], "\(table).\(column)")
                #expect(state.accountCount == 3 && state.conversationCount == 2, "\(table).\(column)")
            }
        }
        #expect(count > 40)
    }

    @Test(arguments: [false, true]) func aFlippedBitInACursorCostsNothing(isPlanted: Bool) throws {
        let copy = try OnlyCopy(planted: isPlanted ? .onlyCopyNotSalvaged : [])
        let before = try copy.texts()
        try #require(try copy.disk.flipBits(1, in: "cursors", column: "seq", where: "conversation = 1"))
        #expect(((try? copy.texts()) == before) != isPlanted)
        #expect(copy.storage?.repairedRows == (isPlanted ? 0 : 1) && copy.storage?.losses == [])
        if !isPlanted { copy.world.expectWhole() }
    }

    @Test func aLostCursorMeansARepeatedDelivery() throws {
        let copy = try OnlyCopy()
        for device in copy.world.devices { device.reconnects = false }
        let bob = try copy.world.user("bob")
        let own = "conversation = 1 AND device = 'phone' AND hex(user) = upper(replace('\(bob)', '-', ''))"
        try copy.restart { try copy.disk.flipBits(3, in: "cursors", column: "seq", where: own) }
        #expect(try copy.world.device("bob", "phone").message(copy.seqs[5], in: copy.group) != nil)
        #expect(copy.storage?.repairedRows == 1 && copy.storage?.losses == [])
    }

    /// Only a write reads `totals`.
    @Test(arguments: [1, 3] as [UInt8]) func aWriteThatMeetsDamageLosesNothing(mask: UInt8) throws {
        let copy = try OnlyCopy()
        try #require(try copy.disk.flipBits(mask, in: "totals", column: "accounts"))
        copy.world.load(copy.group, milliseconds: 2_500)
        #expect(copy.world.run(5_000) { copy.storage?.repairedRows == 1 })
        copy.world.expectWhole()
    }

    @Test func theScrubFindsARowThatNamesNoPartition() throws {
        let copy = try OnlyCopy(scrubs: true)
        try #require(try copy.disk.flipBits(0x40, in: "restraints", column: "conversation"))
        #expect(copy.world.run(90_000) { copy.storage?.repairedRows == 1 })
        #expect(try copy.world.change(copy.group, by: "ada", .add, "cyd") == .rejected(.banned))
    }

    @Test(arguments: ["entry", "row", "last row", "edit", "change"])
    func aLostMessageIsNamedAndTheOthersAreServed(part: String) throws {
        let copy = try OnlyCopy()
        var texts = try copy.texts()
        let (seq, last) = (
            copy.seqs[1], try #require(copy.disk.wholeState(0).conversations.first { $0.id == copy.group }).lastSeq
        )
        try copy.restart {
            switch part {
            case "entry": try copy.disk.flipBits(3, in: "log", column: "body", where: copy.entry(of: seq))
            case "edit": try copy.disk.flipBits(3, in: "log", column: "body", where: "instr(body, 'edited')")
            case "change": try copy.disk.flipBits(3, in: "message_changes", column: "seq", where: "kind = 1")
            default:
                try copy.disk.flipBits(
                    3, in: "messages", column: "crc", where: "conversation = 1 AND seq = \(part == "row" ? seq : last)")
            }
        }
        if part != "last row" { texts.removeAll { $0.contains("edited") } }
        #expect(try copy.texts() == texts)
        #expect(
            copy.storage?.losses.contains(
                "partition 0: seq \(part == "last row" ? last : seq) of conversation \(copy.group)") == true)
        #expect(try copy.disk.logTexts(of: 0).contains { $0.contains("edited") } == (part == "last row"))
        try copy.world.write(in: copy.group, by: "bob")
        #expect(try copy.texts() == texts + ["\"hi\""])
        #expect(try copy.disk.restored().wholeState(0).conversations.contains { $0.lastSeq == last + 1 })
    }

    @Test func aMessageThatWasRemovedWhileItsEntryWasDamagedStaysRemoved() throws {
        let copy = try OnlyCopy(retentionSeconds: 30)
        try #require(try copy.disk.flipBits(1, in: "log", column: "crc", where: "instr(body, 'text 0')"))
        copy.world.run(90_000)
        copy.world.cluster.kill(copy.world.node(1))
        #expect(try copy.disk.salvage() == [1, 0])
        #expect(try !copy.disk.logTexts(of: 0).contains { $0.contains("text 0") })
    }

    @Test func whatReplacesALostRowAllowsNoMoreThanThatDid() throws {
        let copy = try OnlyCopy()
        let (world, bob) = (copy.world, try copy.world.user("bob"))
        let isBob = "hex(user) = upper(replace('\(bob)', '-', ''))"
        try copy.restart {
            try copy.disk.flipBits(3, in: "restraints", column: "crc")
                && copy.disk.flipBits(3, in: "members", column: "role", where: "conversation = 1 AND " + isBob)
                && copy.disk.flipBits(3, in: "accounts", column: "crc", where: isBob)
        }
        #expect(try copy.texts(for: "ada").count == 6 && (try? copy.texts(for: "bob")) ?? [] == [])
        #expect(try world.change(copy.group, by: "ada", .add, "cyd") == .rejected(.banned))
        let account = try #require(try world.read(AccountRead(bob)).get())
        #expect(account.username == "bob" && account.disabled && account.passwordHash.isEmpty)
        #expect(!account.revocations.permits(TokenStamp(id: .zero, generation: 1_000, expires: .max), on: nil))
        #expect(copy.storage?.losses.count == 3)
    }

    @Test func aLostSigningKeyIsReplaced() throws {
        let copy = try OnlyCopy(scrubs: true)
        try #require(try copy.disk.flipBits(3, in: "signing_keys", column: "secret"))
        #expect(copy.world.run(90_000) { copy.storage?.losses.count == 1 })
        #expect(copy.world.run(5_000) { (try? copy.world.read(SigningKeysRead()).get())?.count == 1 })
    }

    /// Nothing reads the row before the first snapshot is made.
    @Test(arguments: [1, 3] as [UInt8]) func theNodeGrowsToThree(mask: UInt8) throws {
        let copy = try OnlyCopy()
        let world = copy.world
        try #require(try copy.disk.flipBits(mask, in: "log", column: "body", where: copy.entry(of: copy.seqs[0])))
        for id: NodeID in ["node-2", "node-3"] { try world.cluster.join(id) }
        world.cluster.setReplication(3)
        #expect(world.run(60_000) { world.cluster.isSettled && world.isFilled })
        #expect(try world.cluster.wrongCopies() == [] && copy.texts().count == (mask == 1 ? 6 : 5))
        world.expectAgreement()
    }

    @Test func theFounderOfAGrownClusterIsFilledWithoutASalvage() throws {
        let log = InMemoryLogHandler()
        // The log is compacted only once, so its base keeps the configuration in which the founder was alone.
        let world = try World(seed: 1, nodes: 1, partitions: 1, logger: Logger(label: "nodes") { _ in log }) {
            $0.durability.compactionMilliseconds = 120_000
        }
        try world.write(in: world.conversation(.group, "ada", "bob"), by: "bob")
        world.run(121_000)
        for id: NodeID in ["node-2", "node-3"] { try world.cluster.join(id) }
        world.cluster.setReplication(3)
        try #require(world.run(60_000) { world.cluster.isSettled && world.isFilled })

        try world.cluster.wipe("node-1")
        try world.cluster.start("node-1")
        try #require(world.run(40_000) { world.isFilled })
        let base = try #require(world.cluster.disk(of: "node-2")).base(of: 0)
        try #require(base.configuration?.configuration?.voters.map(\.node) == ["node-1"])
        #expect(log.entries.map { "\($0.message)" }.filter { $0.contains("salvaged") } == [])
    }
}
