import GRDB
import NIOCore
import RoostCore
import RoostModel
import RoostStorage
import Testing

@testable import RoostChat

/// A state that is loaded from the tables as needed behaves like one that is all in memory.
@Suite struct CacheTests {
    private struct Replica {
        static let limits = StateLimits(partitions: 1, conversationsPerUser: 3)
        let store: SQLiteStore
        var state = PartitionState(partition: 0, limits: limits)
        var unwritten: [(index: UInt64, changes: [StateChange])] = []

        init(_ store: SQLiteStore? = nil, isCached: Bool = true) throws {
            self.store = try store ?? SQLiteStore(inMemory: .init())
            if isCached { try restart() }
        }

        @discardableResult
        mutating func apply(_ command: Command) -> ApplyOutput {
            var output = ApplyOutput()
            state.apply(
                index: state.appliedIndex + 1, term: 1, StampedCommand(stamp: 0, command: command), known: store,
                into: &output)
            unwritten.append((state.appliedIndex, output.changes))
            return output
        }

        /// - Parameter tells: false if the state is not to hear of it yet.
        mutating func write(_ count: Int = .max, tells: Bool = true) throws {
            let part = unwritten.prefix(count)
            guard let index = part.last?.index else { return }
            try store.commit([PartitionWrite(partition: 0, changes: part.flatMap(\.changes), appliedIndex: index)])
            unwritten.removeFirst(part.count)
            if tells { state.stateDurable(through: index) }
        }

        mutating func evict(steps: Int = 100) { for _ in 0..<steps { state.evict() } }

        mutating func restart() throws {
            try write()
            state = PartitionState(
                partition: 0, limits: Self.limits, restoring: try store.loadPartition(0).state,
                source: StoredState(store, partition: 0))
        }

        func read(_ request: StateRequest) throws -> (rows: StateRows, index: UInt64) {
            try store.loadRows(request, of: 0)
        }
    }

    private func account(_ user: UserID) -> Command {
        Command(AccountRecord(user: user, username: "u", passwordHash: "h", role: .user, createdAt: 0))
    }

    private func command(_ step: UInt64, _ pick: (UInt64) -> UInt64) -> Command {
        let (actor, other, id, phone) = (
            user(pick(4)), user(pick(8)), conversation(pick(1 + step / 40)), device("d\(pick(2))")
        )
        switch pick(22) {
        case 0: return account(other)
        case 1: return Command(RegisterDeviceCommand(user: other, device: phone, startAt: 0))
        case 2: return Command(ChangeAccountCommand(other, pick(6) == 0 ? .deleted(.removeMessages) : .block(actor)))
        case 3, 4:
            return Command(
                CreateConversationCommand(
                    id: id, type: .group, name: nil, creator: actor, members: (0..<3).map { user($0) }))
        case 5...7:
            return Command(
                ChangeMembersCommand(
                    conversation: id, actor: actor, users: [other], action: pick(3) == 0 ? .remove : .add))
        case 8...10:
            return Command(
                AdvanceCursorsCommand([CursorAdvance(user: actor, device: phone, conversation: id, seq: pick(4))]))
        case 11 where pick(3) == 0: return Command(EraseAccountCommand(actor, in: 1))
        case 11: return Command(DropCursorsCommand([DeviceSighting(user: actor, device: phone, seenAt: 0)]))
        case 12:
            return Command(
                AdvancePushMarksCommand([
                    PushMark(PushTarget(conversation: id, user: actor, device: phone), shown: pick(9))
                ]))
        case 13:
            return Command(ChangeConversationCommand(id, by: actor, name: "n\(pick(2))", ttl: UInt32(pick(2) * 3_600)))
        case 14: return Command(SetMemberSettingsCommand(id, of: actor, isPinned: pick(2) == 0, clearedTo: pick(2)))
        case 15: return Command(SetBlockedCommand(user(4 + pick(2)), by: actor, pick(2) == 0, opens: true))
        case 16: return Command(RaiseFloorsCommand([FloorRaise(conversation: id, seq: pick(4))]))
        case 17: return Command(RaiseIDFloorsCommand([FloorRaise(conversation: id, seq: pick(4))]))
        case 18: return .send(SendCommand(.hide, of: 1 + pick(3), in: id, by: actor, id: message(step)))
        default:
            return .send(
                SendCommand(
                    conversation: id, peer: nil, sender: actor, device: phone, id: message(step), type: "text",
                    content: ByteBuffer(string: "1"),
                    order: SendOrder(session: SessionID(step), run: 1, counter: 1, base: 1)))
        }
    }

    @Test(arguments: UInt64(1)...4) func nothingDependsOnWhatIsCached(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        func pick(_ count: UInt64) -> UInt64 { .random(in: 0..<count, using: &generator) }
        var (whole, cached) = (try Replica(isCached: false), try Replica())
        var ahead: (rows: StateRows, index: UInt64)?
        var adopted: Set<Bool> = []
        for step in UInt64(1)...600 {
            let command = command(step, pick)
            let (expected, output) = (whole.apply(command), cached.apply(command))
            try #require(
                output.changes == expected.changes && output.results.map(\.result) == expected.results.map(\.result))
            if pick(3) == 0 { try cached.write(Int(pick(9)), tells: pick(3) > 0) }
            cached.evict(steps: Int(pick(8)))
            if pick(100) == 0 {
                try cached.restart()
                ahead = nil
            }
            let (asker, phone) = (user(pick(8)), device("d\(pick(2))"))
            if pick(4) == 0 {
                if let ahead { adopted.insert(cached.state.adopt(ahead.rows, asOf: ahead.index)) }
                ahead = try cached.read(
                    StateRequest(
                        accounts: [asker], conversations: [conversation(pick(1 + step / 40))], memberships: [asker]))
            }
            let states = [whole.state, cached.state]
            let lists = states.map { $0.conversations(of: asker, limit: 99) }
            let unread = states.map { $0.unread(user: asker, device: phone) { _ in 0 } }
            try #require(lists[0] == lists[1] && unread[0] == unread[1], "step \(step)")
            try #require(cached.state.checkInvariants() == [])
            if step % 25 == 0 { try #require(cached.state.snapshot() == whole.state.snapshot()) }
        }
        #expect(adopted == [true, false])
        cached.apply(account(user(9)))
        try cached.write()
        cached.evict()
        #expect(cached.state.cachedBytes == 0)
    }

    /// The first pair has the same FNV-1a hash, and a C string would cut the second short.
    @Test(arguments: [["8yn0iYCKYHlIj4-BwPqk", "GReLUrM4wMqfg9yzV3KQ"], ["a", "a\0b"], ["a", ""]])
    func aRepeatedChangeTakesNoSeqAfterAnEviction(avatars: [String]) throws {
        var replica = try Replica()
        let id = conversation(1)
        replica.apply(
            Command(CreateConversationCommand(id: id, type: .group, name: nil, creator: user(1), members: [])))
        for avatar in avatars + avatars.suffix(1) {
            replica.apply(Command(ChangeConversationCommand(id, by: user(1), avatar: avatar)))
            try replica.write()
            replica.evict()
        }
        #expect(replica.state.lastSeq(of: id) == 2)
    }

    @Test func aCursorIsDroppedInTheBatchThatMadeItsMember() throws {
        var replica = try Replica()
        let (id, ada, phone) = (conversation(1), user(1), device("phone"))
        replica.apply(Command(CreateConversationCommand(id: id, type: .group, name: nil, creator: ada, members: [])))
        replica.apply(Command(ChangeConversationCommand(id, by: ada, name: "Team")))
        replica.apply(
            Command(AdvanceCursorsCommand([CursorAdvance(user: ada, device: phone, conversation: id, seq: 1)])))
        replica.apply(Command(DropCursorsCommand([DeviceSighting(user: ada, device: phone, seenAt: 0)])))
        replica.apply(Command(SetMemberSettingsCommand(id, of: ada, isPinned: true)))
        try replica.restart()
        #expect(replica.state.cursor(ada, phone, id) == nil)
    }

    @Test func pagesCoverEverythingOnce() throws {
        var replica = try Replica()
        for number in UInt64(1)...3 {
            replica.apply(account(user(number)))
            for name in ["a", "b"] {
                replica.apply(Command(RegisterDeviceCommand(user: user(number), device: device(name), startAt: 0)))
            }
            replica.apply(
                Command(
                    CreateConversationCommand(
                        id: conversation(number), type: .group, name: nil, creator: user(1), members: [])))
        }
        try replica.write()
        let store = replica.store
        let devices = try store.devices(partition: 0, after: nil, limit: 3)
        let rest = try store.devices(partition: 0, after: devices.last, limit: 9)
        #expect((devices + rest).map(\.device.text).joined() == "ababab")
        let first = try store.conversations(partition: 0, after: nil, limit: 2)
        let second = try store.conversations(partition: 0, after: first.next, limit: 2)
        #expect((first.rows + second.rows).map(\.id) == [1, 2, 3].map { conversation($0) } && second.next == nil)
        let accounts = try store.accounts(partition: 0, after: user(1), limit: 1)
        #expect(accounts.map(\.user) == [user(2)])
    }

    @Test(arguments: ["00", "ff"]) func anAccountWithADamagedIDIsNotTakenForAbsent(byte: String) throws {
        let directory = try TemporaryDirectory()
        var replica = try Replica(SQLiteStore(directory: directory.path))
        replica.apply(account(user(1)))
        try replica.write()
        try DatabaseQueue(path: directory.path("roost.db")).write {
            try $0.execute(sql: "UPDATE accounts SET user = x'\(String(repeating: byte, count: 16))'")
        }
        let source = StoredState(replica.store, partition: 0)
        #expect(source.rows(for: StateRequest(accounts: [user(1)])) == nil)
        #expect(source.failure == .damagedState(0, "partition 0, accounts: a row's checksum does not match"))
    }
}
