import Foundation
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostStorage

@Suite struct CompactionTests {
    private let partition = ApplyingReplica.partition
    private let group = conversation(1)

    /// Entry 1 creates the group. Message n is entry 2n, and the next entry acknowledges it.
    private func replica(messages: UInt64, on store: SQLiteStore? = nil) throws -> ApplyingReplica {
        var replica = try store.map(ApplyingReplica.init) ?? ApplyingReplica()
        replica.apply(.create(group))
        for number in 1...messages {
            replica.apply(.text(number, to: group))
            replica.apply(.acknowledge(number, in: group))
        }
        try replica.flush()
        return replica
    }

    @Test func acknowledgementsLeaveNothingAndRaftSeesOnlyWhatIsAboveTheBase() throws {
        var replica = try replica(messages: 60)
        #expect(try replica.compact(through: 99) > 1)
        #expect(try replica.rows().map(\.index) == [1] + stride(from: 2, to: 99, by: 2) + Array(100...121))
        let restored = try replica.store.loadPartition(partition)
        #expect(restored.base.index == 99 && restored.lastIndex == 121 && !restored.lacksState)
        #expect(restored.termRuns.elementsEqual([(100, 2)], by: ==) && restored.missing.isEmpty)
        #expect(try replica.store.entries(partition: partition, from: 98, through: 121, maxBytes: .max).isEmpty)
        #expect(try [98, 99].map { try replica.store.entry(partition: partition, index: $0)?.index } == [98, nil])
        try replica.compact()
        #expect(try ["log", "log_index", "unswept"].map(replica.count) == [61, 61, 0])
        #expect(try replica.store.loadPartition(partition).lastIndex == 121)
    }

    @Test func partitionsInOneCommitShareAStepOfTheSweep() throws {
        var alone = try replica(messages: 60)
        let stepsAlone = try alone.compact()
        let shared = try replica(messages: 60)
        let base = try alone.store.loadPartition(partition).base
        var steps = 0
        repeat {
            try shared.store.commit([partition, 4, 5].map { PartitionWrite(partition: $0, base: base) })
            steps += 1
        } while try shared.store.needsSweep(partition)
        #expect(steps > 2 * stepsAlone)
        #expect(try shared.rows() == alone.rows())
    }

    @Test func messagesCostTheSweepNothing() throws {
        var replica = try replica(messages: 1)
        try replica.compact()
        for number in UInt64(2)...50 { replica.apply(.text(number, to: group)) }
        try replica.flush()
        #expect(try replica.count("unswept") == 0)
    }

    @Test func aLogOfTheFormerVersionIsCleared() throws {
        let directory = try TemporaryDirectory()
        var replica = try replica(messages: 40, on: SQLiteStore(directory: directory.path))
        for command in Command.removal(through: 30, in: group) { replica.apply(command) }
        try replica.flush()
        // As 1.0 leaves it, with what the migration adds.
        try replica.execute(
            """
            DELETE FROM messages WHERE seq = 30; DELETE FROM unswept;
            INSERT INTO unswept SELECT partition, 1, idx FROM applied
            """)
        try replica.compact()
        #expect(try replica.count("log") == 11 && replica.scrubbed().isEmpty)
        #expect(try replica.events(after: 1).map(\.type).first == "message.skipped")
    }

    @Test func aFeedHearsOfForgottenMessagesOnlyIfItMissedThem() throws {
        var replica = try replica(messages: 6)
        for command in Command.removal(through: 5, in: group) { replica.apply(command) }
        try replica.compact()
        #expect(try replica.events().map(\.type) == ["conversation.created", "message.skipped", "message.created"])
        #expect(try replica.events(after: 10).map(\.type) == ["message.created"])
    }

    @Test func aLostRowThatIsKeptIsNoticedAndRepaired() throws {
        var replica = try replica(messages: 3)
        let file = FileID(UUID128(high: 1, low: 1))
        replica.apply(Command(FileCommand(file, .announce(Attachment(file: file, name: "a"), owner: user(1), cost: 0))))
        try replica.compact()
        let rows = try replica.rows()
        let lost = rows.filter { [4, 8].contains($0.index) }
        for entry in lost {
            try replica.execute("DELETE FROM log_index WHERE position = \(LogPosition(partition, entry.index).rowID)")
        }
        #expect(try replica.scrubbed() == [4, 8].map { LogDamage(partition, $0, .missing) })
        #expect(throws: StoreError.damagedEntry(LogDamage(partition, 4, .missing))) { try replica.snapshot() }
        try replica.store.commit([PartitionWrite(partition: partition, repairs: lost)])
        try replica.compact()
        #expect(try replica.rows() == rows && replica.count("log") == rows.count && replica.scrubbed().isEmpty)
    }

    @Test func aDamagedRowGoesOnlyIfItIsCertainlyDead() throws {
        var replica = try replica(messages: 2)
        try replica.execute("UPDATE log SET crc = crc + 1")
        try replica.compact()
        #expect(try replica.scrubbed().map(\.index) == [1, 2, 4])
    }

    @Test func damagedTablesStopTheSweep() throws {
        var replica = try replica(messages: 2)
        #expect(try replica.store.damageState(partition: partition, table: "conversations"))
        try replica.compact()
        #expect(try replica.store.distrust(of: partition) != nil && replica.count("log") == 5)
    }

    @Test func aBaseBeyondTheTablesDeletesNothingAndServesNothing() throws {
        let replica = try replica(messages: 2)
        try replica.sweep(RaftBase(index: 50, term: 4))
        try replica.store.commit([PartitionWrite(partition: partition, entries: [entry(51, term: 4)])])
        let restored = try replica.store.loadPartition(partition)
        #expect(restored.lacksState && restored.lastIndex == 51 && restored.missing.isEmpty)
        #expect(try replica.count("log") == 6 && replica.store.entry(partition: partition, index: 2) == nil)
        #expect(try replica.store.openSnapshot(of: partition, from: 0) == nil)
        try replica.store.commit([PartitionWrite(partition: partition, clearsState: true, truncateFrom: 1)])
        #expect(try replica.count("log") == 0 && replica.store.loadPartition(partition).lastIndex == 0)
    }

    @Test func forgottenIDsLeaveTheirRun() throws {
        var replica = try replica(messages: 1)
        for number in UInt64(2)...520 { replica.apply(.text(number, to: group)) }
        for command in Command.removal(through: 500, in: group) { replica.apply(command) }
        try replica.flush()
        #expect(try replica.store.read { try MessageIDIndex(db: $0, partition: partition, key: 1).count() } == 20)
        let seqs = try [500, 501].map {
            try replica.store.seq(of: message($0), by: user(1), in: group, partition: partition)
        }
        #expect(seqs == [nil, 501])
    }

    @Test func idsAreDueByWhenTheirOwnMessagesWereRemoved() throws {
        var replica = try replica(messages: 9)
        for seq: UInt64 in [2, 4, 6] { replica.apply(Command.removal(through: seq, in: group)[0]) }
        try replica.flush()
        let surveys = try [19_000, 20_000, 21_000, 99_000].map { try survey(replica, .init(sent: 0, removed: $0)) }
        #expect(surveys.map(\.ids.first?.through) == [nil, 2, 4, 6])
        // Last comes message 7, which is entry 14.
        #expect(surveys.map(\.slack) == [1_000, 1_000, 1_000, 14_000])
    }

    private func survey(
        _ replica: ApplyingReplica, _ cutoffs: RetentionCutoffs, of stretch: Stretch = Stretch(), tried: Int64 = .min
    ) throws -> RetentionSurvey {
        try .of(stretch, in: partition, by: cutoffs, holds: [], tried: tried, replica.store)
    }

    @Test func aSurveyFindsOldMessagesAndCutsALongStretch() throws {
        var replica = try replica(messages: 9)
        let cutoffs = RetentionCutoffs(sent: 6_500, removed: 0)
        let found = try survey(replica, cutoffs)
        #expect(found.floors.map(\.seq) == [3] && found.slack == 1_500 && !found.isHeld && found.cut == nil)
        let held = try survey(replica, cutoffs, tried: 2_001)
        #expect(held.floors.isEmpty && held.isHeld)
        for number in UInt64(2)...128 { replica.apply(.create(conversation(number))) }
        try replica.flush()
        let ids = replica.state.snapshot().conversations.map(\.id).sorted()
        let stretches = [Stretch(), Stretch(after: ids[0]), Stretch(through: ids[126])]
        #expect(try stretches.map { try survey(replica, cutoffs, of: $0).cut } == [ids[63], nil, nil])
    }

    @Test func theIDsOfAShortConversationGoToo() throws {
        var replica = try replica(messages: 10)
        for command in Command.removal(through: 10, in: group) { replica.apply(command) }
        try replica.flush()
        #expect(try replica.store.read { try MessageIDIndex(db: $0, partition: partition, key: 1).count() } == 1)
    }

    @Test func aReplacedReactionLeavesTheLogAndFeedsGetTheCurrentOne() throws {
        var replica = try replica(messages: 1)
        let sets = [(1, "🍋"), (2, "🍒"), (1, "🥝")].map { UserReactions(user: user($0), emoji: [$1]) }
        for (id, counted) in zip(UInt64(100)..., [sets[0...0], sets[0...1], sets[1...2]]) {
            let set = try #require(counted.last)
            let change = ReactionChange(users: [set], counts: ReactionCount.of(Array(counted)))
            replica.apply(.send(SendCommand(.reactions(change), of: 1, in: group, by: set.user, id: message(id))))
        }
        try replica.compact()
        #expect(try !replica.rows().contains { String(buffer: $0.payload).contains("🍋") })
        let told = try replica.events().filter { $0.type == "message.reactions" }.map { String(buffer: $0.data) }
        #expect(told.count == 3 && told.allSatisfy { $0.contains("🍒") && $0.contains("🥝") && !$0.contains("🍋") })
    }

    @Test func atMostTenBytesStayOfARemovedMessage() throws {
        let directory = try TemporaryDirectory()
        var replica = try replica(messages: 1, on: SQLiteStore(directory: directory.path))
        let (before, round): (UInt64, UInt64) = (try replica.store.size(), 1_000)
        for last in [round, 2 * round, 3 * round] {
            for number in last - round + 2...last + 1 {
                replica.apply(.text(number, to: group, session: number))
                if number % 10 == 0 { replica.apply(.acknowledge(number, in: group)) }
            }
            try replica.compact()
            for command in Command.removal(through: last + 1, in: group) { replica.apply(command) }
            replica.apply(Command(ExpireSendOrdersCommand(through: replica.lastIndex)))
            try replica.compact()
        }
        let tables = ["log", "log_index", "messages", "message_ids", "send_orders", "removals", "unswept"]
        #expect(try tables.map(replica.count) == [3, 3, 2, 1, 0, 1, 0])
        try replica.store.close()
        let bytes = try FileManager.default.attributesOfItem(atPath: directory.path("roost.db"))[.size] as? UInt64
        #expect(try #require(bytes) <= before + 10 * round)
    }
}
