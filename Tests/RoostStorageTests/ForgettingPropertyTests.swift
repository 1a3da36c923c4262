import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

/// A compacted store, and one that snapshots have filled, decide and answer like one that has the whole log.
@Suite struct ForgettingPropertyTests {
    private let partition = ApplyingReplica.partition

    private func command(_ step: UInt64, _ pick: (UInt64) -> UInt64) -> Command {
        let (actor, other, group) = (user(1 + pick(3)), user(1 + pick(5)), conversation(pick(3)))
        let isDirect = pick(4) == 0
        let id = isDirect ? ConversationID(direct: actor, other) : group
        let (seq, file) = (1 + pick(1 + step / 12), FileID(UUID128(high: 7, low: pick(4))))
        switch pick(32) {
        case 0:
            return Command(
                AccountRecord(
                    user: other, username: "secret", passwordHash: "secret", role: .user, createdAt: Int64(pick(2))))
        case 1:
            let changes: [AccountChange] = [
                .profile(.init(name: "secret \(step)")), .profile(.init(meta: "1")), .passwordHash("secret"),
                .block(actor), .deleted(.keepMessages),
            ]
            return Command(ChangeAccountCommand(other, changes[Int(pick(5))]))
        case 2: return Command(RegisterDeviceCommand(user: other, device: device("d"), startAt: 0))
        case 3, 4: return .create(group, name: "secret")
        case 5:
            return Command(
                ChangeMembersCommand(
                    conversation: id, actor: user(1), users: [other], action: pick(3) > 0 ? .add : .remove))
        case 6:
            return Command(
                ChangeConversationCommand(id, by: actor, name: "secret \(pick(2))", ttl: UInt32(pick(2) * 3_600)))
        case 7: return Command(SetBlockedCommand(other, by: actor, pick(2) == 0, opens: true))
        case 8: return Command(MessageReport(conversation: id, seq: seq, reporter: actor, reason: "secret"))
        case 9: return Command(CloseReportsCommand(of: seq, in: id))
        case 10:
            let announcement = FileCommand.Step.announce(Attachment(file: file, name: "photo"), owner: actor, cost: 0)
            return Command(FileCommand(file, [announcement, announcement, .release([])][Int(pick(3))]))
        case 11, 12: return Command.removal(through: seq, in: id)[0]
        case 13, 14: return Command.removal(through: seq, in: id)[1]
        case 15, 16: return .acknowledge(seq, in: id)
        case 17:
            let reaction = ReactionChange(users: [UserReactions(user: actor, emoji: ["👍"])])
            let kinds: [MessageChange.Kind] = [.hide, .pin(true), .reactions(reaction), .delete]
            return .send(SendCommand(kinds[Int(pick(4))], of: seq, in: id, by: actor, id: message(1_000 + step)))
        default:
            // Ids come again, before and after they are forgotten.
            return .text(
                pick(4) == 0 ? pick(step) : step, to: id, from: actor, peer: isDirect ? other : nil, session: step)
        }
    }

    @Test(arguments: UInt64(1)...4) func nothingDependsOnWhatTheLogHasForgotten(seed: UInt64) throws {
        var generator = SeededGenerator(seed: seed)
        func pick(_ count: UInt64) -> UInt64 { .random(in: 0..<count, using: &generator) }
        let directory = try TemporaryDirectory()
        func open() throws -> SQLiteStore {
            try SQLiteStore(directory: directory.path, options: ApplyingReplica.options)
        }
        var (whole, compacted, filled) = (try ApplyingReplica(), try ApplyingReplica(), try ApplyingReplica(open()))
        var base: UInt64 = 0
        for step in UInt64(1)...400 {
            let command = command(step, pick)
            let expected = whole.apply(command).changes
            try #require(compacted.apply(command).changes == expected && filled.apply(command).changes == expected)
            if pick(5) == 0 { try whole.flush() }
            if pick(10) == 0 {
                base += pick(step - base + 1)
                try compacted.compact(through: base, steps: 1 + Int(pick(2)))
                try compacted.restart()
            }
            guard step % 100 == 50 else { continue }
            let snapshot = try compacted.snapshot()
            try #require(try whole.snapshot() == snapshot)
            try filled.flush()
            try filled.install(.begin(snapshot.header))
            try filled.sweep(snapshot.header.base, steps: 1 + Int(pick(20)))
            while let next = try filled.store.loadPartition(partition).installation?.pieces {
                try #require(try filled.store.loadPartition(partition).lacksState)
                guard next < snapshot.header.pieces else {
                    try filled.install(.finish)
                    continue
                }
                // A piece may come twice.
                let number = next - UInt32(min(UInt64(next), pick(2)))
                try filled.install(.piece(number, try .decoded(snapshot.pieces[Int(number)])))
                guard pick(6) == 0 else { continue }
                try filled.store.close()
                // That releases the directory.
                filled = whole
                filled = try ApplyingReplica(open())
            }
            try filled.restart()
        }
        try whole.flush()
        try compacted.flush()
        try filled.flush()
        for replica in [compacted, filled] { try compare(replica, with: whole) }
        try compacted.compact()
        try filled.compact()
        for replica in [compacted, filled] { try compare(replica, with: whole) }
        let rows = try compacted.rows()
        #expect(try rows == filled.rows() && rows.count == filled.count("log") && rows.count < 300)
        #expect(!rows.contains { String(buffer: $0.payload).contains("secret") })
    }

    private func compare(_ replica: ApplyingReplica, with whole: ApplyingReplica) throws {
        #expect(try replica.store.stateDump(partition) == whole.store.stateDump(partition))
        #expect(try replica.store.loadPartition(partition).missing.isEmpty && replica.scrubbed().isEmpty)
        let state = whole.state.snapshot()
        for row in state.conversations {
            let query = MessageQuery(
                partition: partition, conversation: row.id, wanted: .events(for: user(1)), at: 0,
                after: row.retention.floor, before: .max, limit: .max, maxBytes: .max)
            #expect(try replica.store.page(query).messages == whole.store.page(query).messages)
        }
        for index in whole.state.files.rows.compactMap(\.keptEntry) {
            #expect(try replica.store.entry(partition: partition, index: index) == whole.rows()[Int(index) - 1])
        }
        for start: UInt64 in [0, 130, 290] {
            let (found, expected) = (try replica.events(after: start), try whole.events(after: start))
            func isSkip(_ event: WebhookEvent) -> Bool { event.type == EventType.messageSkipped.rawValue }
            #expect(found.filter { !isSkip($0) } == expected.filter { !isSkip($0) })
            // How often a feed hears of a loss depends on its pages, but it hears of each.
            let told = found.filter(isSkip).map { String(buffer: $0.data) }
            for row in state.conversations {
                let read = try whole.store.lastSeq(partition: partition, conversation: row.id, throughIndex: start)
                if read < row.retention.idFloor { #expect(told.contains { $0.contains("\(row.id)") }) }
            }
        }
    }
}
