import GRDB
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

/// A store and the state machine that fills it, as a partition has them.
struct ApplyingReplica {
    static let partition: PartitionID = 3

    let store: SQLiteStore
    private(set) var state = PartitionState(partition: partition, limits: StateLimits(partitions: 1))
    private var unwritten = PartitionWrite(partition: partition)

    init(_ store: SQLiteStore) throws {
        self.store = store
        try restart()
    }

    /// Small pieces and steps, so that there are many.
    static var options: SQLiteStore.Options {
        var options = SQLiteStore.Options()
        (options.pieceBytes, options.sweptRows) = (2_000, 30)
        return options
    }

    init() throws { try self.init(SQLiteStore(inMemory: Self.options)) }

    var lastIndex: UInt64 { state.appliedIndex }

    @discardableResult
    mutating func apply(_ command: Command) -> ApplyOutput {
        let index = lastIndex + 1
        let entry = entry(index, term: 1 + index / 100, stamp: Int64(index) * 1_000, command)
        var output = ApplyOutput()
        if let stamped = entry.stamped {
            state.apply(index: index, term: entry.term, stamped, known: store, into: &output)
        }
        unwritten.entries.append(entry)
        unwritten.changes += output.changes
        return output
    }

    mutating func flush() throws {
        guard !unwritten.entries.isEmpty else { return }
        (unwritten.appliedIndex, unwritten.lastStamp) = (lastIndex, state.lastStamp)
        try store.commit([exchange(&unwritten, with: PartitionWrite(partition: Self.partition))])
        state.stateDurable(through: lastIndex)
    }

    mutating func restart() throws {
        state = PartitionState(
            partition: Self.partition, limits: state.limits, restoring: try store.loadPartition(Self.partition).state,
            source: StoredState(store, partition: Self.partition))
    }

    /// Returns how many steps the sweep took.
    @discardableResult
    mutating func compact(through index: UInt64? = nil, steps: Int = .max) throws -> Int {
        try flush()
        let index = index ?? lastIndex
        return try sweep(RaftBase(index: index, term: 1 + index / 100), steps: steps)
    }

    @discardableResult
    func sweep(_ base: RaftBase, steps: Int = .max) throws -> Int {
        var taken = 0
        repeat {
            try store.commit([PartitionWrite(partition: Self.partition, base: base)])
            taken += 1
        } while try taken < steps && store.needsSweep(Self.partition)
        return taken
    }

    mutating func snapshot() throws -> (header: SnapshotHeader, pieces: [ByteBuffer]) {
        try flush()
        let header = try #require(try store.openSnapshot(of: Self.partition, from: lastIndex))
        defer { store.closeSnapshot(header) }
        return (header, try (0..<header.pieces).map { try #require(try store.snapshotPiece($0, of: header)) })
    }

    func install(_ step: InstallStep) throws {
        try store.commit([PartitionWrite(partition: Self.partition, install: step)])
    }

    /// The rows of the log, whatever the base.
    func rows() throws -> [RaftEntry] {
        try store.readSnapshot {
            try LogRow.entries(1...lastIndex, of: Self.partition, base: lastIndex, maxBytes: .max, $0)
        }
        .entries
    }

    func count(_ table: String) throws -> Int {
        try store.read { Int(try $0.firstInteger("SELECT count(*) FROM \(table)") ?? 0) }
    }

    func execute(_ sql: String) throws { try store.writer.inDatabase { try $0.execute(sql: sql) } }

    /// What a feed is told from here on.
    func events(after start: UInt64 = 0) throws -> [WebhookEvent] {
        var (events, after) = ([WebhookEvent](), start)
        while after < lastIndex {
            let page = try store.events(partition: Self.partition, after: after, through: lastIndex, limit: 20, at: 0)
            try #require(page.through > after)
            events += page.events.compactMap(EventDescriber(state).webhookEvent)
            after = page.through
        }
        return events
    }

    func scrubbed() throws -> [LogDamage] {
        var (place, damage): (ScrubPlace?, [LogDamage]) = (.start, [])
        while let current = place {
            let step = try store.scrub(current, limit: 50, maxBytes: .max)
            #expect(step.states.isEmpty && step.hardStates.isEmpty)
            (place, damage) = (step.next, damage + step.entries)
        }
        return damage
    }
}

extension Command {
    static func create(_ id: ConversationID, name: String? = nil) -> Command {
        Command(CreateConversationCommand(id: id, type: .group, name: name, creator: user(1), members: [user(2)]))
    }

    static func text(
        _ id: UInt64, to conversation: ConversationID, from sender: UserID = user(1), peer: UserID? = nil,
        session: UInt64? = nil, _ text: String = "hello"
    ) -> Command {
        .send(
            SendCommand(
                conversation: conversation, peer: peer, sender: sender, device: device("phone"), id: message(id),
                type: "text", content: ByteBuffer(string: "\"\(text)\""),
                order: SendOrder(session: SessionID(session ?? 1), run: 1, counter: id + 1, base: id + 1)))
    }

    static func acknowledge(_ seq: UInt64, in id: ConversationID) -> Command {
        Command(AdvanceCursorsCommand([CursorAdvance(user: user(2), device: device("d"), conversation: id, seq: seq)]))
    }

    /// Removes messages, and forgets their ids.
    static func removal(through seq: UInt64, in id: ConversationID) -> [Command] {
        let raises = [FloorRaise(conversation: id, seq: seq)]
        return [Command(RaiseFloorsCommand(raises)), Command(RaiseIDFloorsCommand(raises))]
    }
}
