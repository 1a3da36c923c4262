import Foundation
import GRDB
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostStorage

/// Entries that are on disk but not indexed yet, and damage to what links the index and the log.
@Suite struct LogTailTests {
    private let directory: TemporaryDirectory
    init() throws { directory = try TemporaryDirectory() }

    private func all(_ store: SQLiteStore, _ partition: PartitionID = 1) throws -> [RaftEntry] {
        try store.entries(partition: partition, from: 1, through: .max, maxBytes: .max)
    }

    private func count(_ rows: String, _ store: SQLiteStore) throws -> Int64? {
        try store.read { try $0.firstInteger("SELECT count(*) FROM \(rows)") }
    }

    /// Leaves entries 1 and 2 indexed and 3 and 4 in the tail, each in the slot of its number.
    private func prepare(damage sql: String = "") throws {
        let store = try SQLiteStore(directory: directory.path)
        try store.commit([PartitionWrite(partition: 1, entries: [entry(1), entry(2)])])
        try store.commit([PartitionWrite(partition: 1, entries: [entry(3), entry(4)])])
        #expect(try count("log_index", store) == 2)
        try store.writer.inDatabase { try $0.execute(sql: sql) }
        try store.close()
    }

    @Test func aCommitWritesFewPagesHoweverManyPartitionsItHas() throws {
        let store = try SQLiteStore(directory: directory.path)
        func append(_ index: UInt64, _ text: String) throws {
            try store.commit((0..<16).map { PartitionWrite(partition: PartitionID($0), entries: [entry(index, text)]) })
        }
        try append(1, String(repeating: "x", count: 3_000))
        let before = try endOfLog(directory.path("roost.db-wal"))
        for index in 2...21 as ClosedRange<UInt64> { try append(index, "x") }
        #expect(try endOfLog(directory.path("roost.db-wal")) - before < 2 * 20 * 4_096)
    }

    @Test func theTailIsBounded() throws {
        let store = try SQLiteStore()
        try store.commit([PartitionWrite(partition: 1, entries: [entry(1)])])
        try store.commit([PartitionWrite(partition: 1, entries: (2...5_000).map { entry($0) })])
        #expect(try count("log_index", store) == 5_000)
    }

    @Test(arguments: [1, 2] as [UInt64]) func logsMatchAModelThroughRestartsAndAFullDisk(seed: UInt64) throws {
        var random = SeededGenerator(seed: seed)
        var options = SQLiteStore.Options()
        options.maxPages = 150
        var logs: [[RaftEntry]] = [[], [], []]
        for life in 0..<5 {
            let store = try SQLiteStore(directory: directory.path, options: options)
            for step in 0..<50 {
                let number = Int.random(in: logs.indices, using: &random)
                var write = PartitionWrite(partition: PartitionID(UInt16(number)))
                switch Int.random(in: 0..<16, using: &random) {
                case 0:
                    logs[number] = logs[number].dropLast(2)
                    write.truncateFrom = UInt64(logs[number].count + 1)
                case 1: write.repairs = logs[number].randomElement(using: &random).map { [$0] } ?? []
                case 2, 3: write.appliedIndex = 0
                case 4:
                    write.entries = [entry(UInt64(logs[number].count + 1), String(repeating: "x", count: 700_000))]
                    #expect(throws: StoreError.self) { try store.commit([write]) }
                default: break
                }
                write.entries = step % 9 == 0 ? [] : [entry(UInt64(logs[number].count + 1), "\(life) \(step)")]
                logs[number] += write.entries
                try store.commit([write])
                #expect(try (0..<3).map { try all(store, PartitionID($0)) } == logs)
            }
            #expect(try (0..<3).map { Int(try store.loadPartition(PartitionID($0)).lastIndex) } == logs.map(\.count))
            #expect(try count("log", store) == Int64(logs.joined().count))
            try store.close()
        }
    }

    @Test(arguments: [
        ("UPDATE log SET crc = 0 WHERE slot = 4", 4), ("UPDATE log SET position = 9 WHERE slot = 2", 2),
        ("UPDATE log_index SET slot = 4 WHERE slot = 2", 2), ("DELETE FROM log WHERE slot = 2", 2),
        ("DELETE FROM log_index WHERE slot = 1", 1),
    ])
    func damageIsFoundAndRepaired(sql: String, index: UInt64) throws {
        try prepare(damage: sql)
        let store = try SQLiteStore(directory: directory.path)
        #expect(try store.loadPartition(1).missing.map(\.index) == [index])
        #expect(try store.scrub(.start, limit: 100, maxBytes: .max).entries.map(\.index) == [index])
        try store.commit([PartitionWrite(partition: 1, repairs: [entry(index)])])
        #expect(try all(store) == (1...4).map { entry($0) })
    }

    private static let indexDamage = [
        "UPDATE log_index SET slot = 1 WHERE slot = 2", "UPDATE log_index SET slot = 99 WHERE slot = 2",
        "DELETE FROM log_index WHERE slot = 2",
    ]

    @Test(arguments: indexDamage, [false, true])
    func aDamagedIndexDoesNotKeepTextFromBeingErased(sql: String, neighbourHasMoved: Bool) throws {
        func erase(_ seq: UInt64) -> PartitionWrite {
            let range = SeqRange(after: seq - 1, through: seq)
            return PartitionWrite(partition: 1, changes: [.stripped(conversation: conversation(1), range)])
        }
        let store = try SQLiteStore(directory: directory.path)
        var log = MessageLog()
        let writes = (1...3).map { log.write(conversation(1), count: 1, firstID: $0, content: "\"secret \($0)\"") }
        try store.commit(writes + (neighbourHasMoved ? [erase(1)] : []))
        try store.writer.inDatabase { try $0.execute(sql: sql) }
        try store.commit([PartitionWrite(partition: 1, repairs: writes[1].entries)])
        try store.commit([erase(2)])
        #expect(try all(store).count == 3)
        try store.close()
        let file = try Data(contentsOf: URL(fileURLWithPath: directory.path("roost.db")))
        #expect([2, 3].filter { file.range(of: Data("secret \($0)".utf8)) != nil } == [3])
    }

    @Test(arguments: indexDamage) func truncationRemovesRowsThatTheIndexHasLost(sql: String) throws {
        try prepare(damage: sql)
        let store = try SQLiteStore(directory: directory.path)
        try store.commit([PartitionWrite(partition: 1, truncateFrom: 2, entries: [entry(2, term: 2)])])
        #expect(try all(store) == [entry(1), entry(2, term: 2)])
        #expect(try count("log", store) == 2)
    }

    @Test func aDamagedStartOfTheTailLosesNothing() throws {
        try prepare(damage: "UPDATE commits SET number = 99")
        let store = try SQLiteStore(directory: directory.path)
        #expect(try all(store).count == 4)
        try store.commit([PartitionWrite(partition: 1, entries: [entry(5)])])
        #expect(try count("log_index", store) == 5)
    }

    /// Otherwise the log would look intact, but lack an entry that was confirmed.
    @Test(arguments: [-2, -1, 1 << 48]) func aRowOfUnknownPositionSetsTheDatabaseAside(error: Int) throws {
        try prepare(damage: "UPDATE log SET position = position + \(error) WHERE slot = 4")
        #expect(try SQLiteStore.openOrSetAside(directory: directory.path).setAside != nil)
    }
}
