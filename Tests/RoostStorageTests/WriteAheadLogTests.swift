import Foundation
import RoostCore
import RoostModel
import RoostStorage
import Testing

/// The file of the write-ahead log is there before it is needed: no commit hangs on its size.
@Suite struct WriteAheadLogTests {
    private func size(_ directory: TemporaryDirectory) throws -> UInt64 {
        let attributes = try FileManager.default.attributesOfItem(atPath: directory.path("roost.db-wal"))
        return try #require((attributes[.size] as? NSNumber)?.uint64Value)
    }

    /// `checkpointPages`: it grows, and it begins again and again.
    @Test(arguments: [4096, 30])
    func noCommitMakesItLonger(checkpointPages: Int) throws {
        let directory = try TemporaryDirectory()
        var options = SQLiteStore.Options()
        options.checkpointPages = checkpointPages
        let store = try SQLiteStore(directory: directory.path, options: options)
        var log = MessageLog(1)
        let content = String(repeating: "x", count: 3_000)
        for round in 1...30 as ClosedRange<UInt64> {
            let before = try size(directory)
            try store.commit([log.write(conversation(1), count: 40, firstID: round * 100, content: content)])
            #expect(try endOfLog(directory.path("roost.db-wal")) <= before)
        }
    }

    /// The log begins again with the first commit after a checkpoint.
    @Test(arguments: [true, false]) func aCheckpointThatNobodyAsksForFollowsTheNextCommit(isAsked: Bool) throws {
        let directory = try TemporaryDirectory()
        var options = SQLiteStore.Options()
        options.checkpointPages = 500
        let store = try SQLiteStore(directory: directory.path, options: options)
        var isLong: [Bool] = []
        for (index, bytes) in zip(1..., [3_000_000, 1, 1]) {
            let body = String(repeating: "x", count: bytes)
            try store.commit([PartitionWrite(partition: 1, entries: [entry(UInt64(index), body)])])
            if isAsked { try store.checkpoint() }
            isLong.append(try endOfLog(directory.path("roost.db-wal")) > 3_000_000)
        }
        #expect(isLong == [true, !isAsked, false])
        #expect(try store.loadPartition(1).lastIndex == 3)
    }

    /// What is larger than the room it found is there all the same, and leaves room to the next one.
    @Test func aLargeCommit() throws {
        let directory = try TemporaryDirectory()
        let store = try SQLiteStore(directory: directory.path)
        let large = String(repeating: "x", count: 7_000_000)
        let before = try size(directory)
        try store.commit([PartitionWrite(partition: 1, entries: [entry(1, large)])])
        let end = try endOfLog(directory.path("roost.db-wal"))
        #expect(end > before)
        #expect(try size(directory) >= end + 1 << 20)
    }

    /// What a former life wrote may be in memory only: the next one writes it to the database and syncs that.
    @Test func aStartTakesItUp() throws {
        let directory = try TemporaryDirectory()
        let copy = directory.path("copy")
        let store = try SQLiteStore(directory: directory.path)
        try store.commit([PartitionWrite(partition: 1, entries: (1...50).map { entry($0) })])
        try FileManager.default.createDirectory(atPath: copy, withIntermediateDirectories: true)
        for name in ["roost.db", "roost.db-wal"] {
            try FileManager.default.copyItem(atPath: directory.path(name), toPath: "\(copy)/\(name)")
        }
        let next = try SQLiteStore(directory: copy)
        #expect(try endOfLog(copy + "/roost.db-wal") == 32)
        #expect(try next.loadPartition(1).lastIndex == 50)
        try next.close()
        #expect(!FileManager.default.fileExists(atPath: copy + "/roost.db-wal"))
    }
}
