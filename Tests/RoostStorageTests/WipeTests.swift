import Foundation
import GRDB
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostStorage

/// What is deleted from the database leaves its files while it stays open.
@Suite struct WipeTests {
    private let directory: TemporaryDirectory
    private let store: SQLiteStore

    init() throws {
        directory = try TemporaryDirectory()
        store = try SQLiteStore(directory: directory.path)
    }

    /// In no order and of any length, so that SQLite moves rows between pages.
    private func report(_ number: Int) -> MessageReport {
        let mixed = StableHash.mix(UInt64(number))
        return MessageReport(
            conversation: conversation(mixed), seq: 1, reporter: user(1),
            reason: "mark\(number)" + String(repeating: "x", count: Int(mixed % 200)))
    }

    private func write(_ numbers: some Sequence<Int>) throws {
        try store.commit([PartitionWrite(partition: 1, changes: numbers.map { .write(report($0)) })])
    }

    private func deletion(of numbers: some Sequence<Int>) -> PartitionWrite {
        PartitionWrite(partition: 1, changes: numbers.map { .delete(report($0)) })
    }

    @Test func noCopyOfARowStaysInAPageOrInTheLog() throws {
        for first in stride(from: 10_000, to: 13_000, by: 300) { try write(first..<first + 300) }
        try store.commit([deletion(of: stride(from: 10_001, to: 13_000, by: 2))])
        let kept = Set(stride(from: 10_000, to: 13_000, by: 2))
        #expect(try directory.numbers(after: "mark").count > kept.count)
        while try store.wipe() {}
        #expect(try directory.numbers(after: "mark").subtracting(kept).isEmpty)
        // Pages that were cached meanwhile bring nothing back.
        try write(kept.sorted())
        #expect(try directory.numbers(after: "mark") == kept)
        #expect(try store.structuralDamage().isEmpty)
    }

    @Test func commitsBetweenTheStepsSurviveACrash() throws {
        for number in 10_000..<10_300 { try write([number]) }
        try store.commit([deletion(of: 10_000..<10_300)])
        var next = 20_000
        while try store.wipe() {
            for _ in 0..<20 {
                try write([next])
                next += 1
            }
        }
        #expect(try next > 20_000 && directory.numbers(after: "mark") == Set(20_000..<next))
        let copy = try TemporaryDirectory()
        for name in ["roost.db", "roost.db-wal", "roost.mark"] {
            try? FileManager.default.copyItem(atPath: directory.path(name), toPath: copy.path(name))
        }
        let reopened = try SQLiteStore(directory: copy.path)
        #expect(try reopened.read { try Int.fetchOne($0, sql: "SELECT count(*) FROM reports") } == next - 20_000)
    }

    @Test func aReaderKeepsWhatItReadsUntilItIsDone() throws {
        try write([10_000])
        var readOnly = GRDB.Configuration()
        readOnly.readonly = true
        try DatabaseQueue(path: directory.path("roost.db"), configuration: readOnly).read { db in
            #expect(try Int.fetchOne(db, sql: "SELECT count(*) FROM log") == 0)
            try store.commit([deletion(of: [10_000])])
            for _ in 0..<3 { #expect(try store.wipe()) }
            #expect(try String.fetchOne(db, sql: "SELECT reason FROM reports") == report(10_000).reason)
        }
        while try store.wipe() {}
        #expect(try directory.numbers(after: "mark").isEmpty)
    }

    @Test(.timeLimit(.minutes(5)), arguments: [false, true]) func theWriterWipesByItself(isBusy: Bool) async throws {
        try write([10_000])
        try #require(try directory.numbers(after: "mark") == [10_000])
        var options = ThreadedStorage.Options()
        (options.wipeMilliseconds, options.retryMilliseconds) = (0, 0)
        let storage = ThreadedStorage(store: store, options: options) { $0() }
        func submit() { storage.submit([PendingWrite(deletion(of: [10_000]), .soon) { _ in }]) }
        submit()
        while try !directory.numbers(after: "mark").isEmpty, !Task.isCancelled {
            if isBusy { submit() }
            await Task.yield()
        }
        await withCheckedContinuation { done in storage.shutdown { done.resume() } }
    }

    /// Plays one second after another. `act` returns whether it has committed.
    private func play(seconds: Range<Int>, on schedule: inout WipeSchedule, act: (Int) throws -> Bool) rethrows {
        for second in seconds {
            let now = UInt64(second) * 1_000_000_000
            if try act(second) { schedule.committed(now: now) }
            for quarter in 0..<4 as Range<UInt64> { schedule.step(in: store) { now + quarter * 250_000_000 } }
        }
    }

    /// The deletion falls before, on and after the beginning of a wipe. The commits end with it, or go on.
    @Test(arguments: [1, 10, 11, 19, 21], [false, true])
    func whatIsDeletedIsGoneAfterTwoPeriods(deletedAt: Int, isBusy: Bool) throws {
        var schedule = WipeSchedule(options: ThreadedStorage.Options())
        try play(seconds: 0..<deletedAt + 21, on: &schedule) { second in
            if second == 0 { try write([10_000]) }
            if second == deletedAt { try store.commit([deletion(of: [10_000])]) }
            // The load shrinks, so that commits do not overwrite all of the old frames.
            guard second <= deletedAt || isBusy else { return false }
            for _ in 0..<(second <= deletedAt ? 3 : 1) { try write([20_000 + second]) }
            return true
        }
        let kept = Set(20_000...20_000 + deletedAt + (isBusy ? 20 : 0))
        #expect(try directory.numbers(after: "mark") == kept)
        #expect(isBusy || schedule.dueAt == nil)
    }

    @Test func aReaderDelaysAScheduledWipeAndDoesNotCancelIt() throws {
        var schedule = WipeSchedule(options: ThreadedStorage.Options())
        try write([10_000])
        var readOnly = GRDB.Configuration()
        readOnly.readonly = true
        try DatabaseQueue(path: directory.path("roost.db"), configuration: readOnly).read { db in
            #expect(try Int.fetchOne(db, sql: "SELECT count(*) FROM reports") == 1)
            try store.commit([deletion(of: [10_000])])
            play(seconds: 0..<12, on: &schedule) { $0 == 0 }
        }
        #expect(try directory.numbers(after: "mark") == [10_000])
        play(seconds: 12..<23, on: &schedule) { _ in false }
        #expect(try directory.numbers(after: "mark").isEmpty && schedule.dueAt == nil)
    }

    @Test func underASteadyLoadCommitsDoTheWiping() throws {
        func bytesWritten() throws -> Int {
            let file = try #require(FileHandle(forReadingAtPath: "/proc/thread-self/io"))
            let words = String(decoding: file.availableData, as: UTF8.self).split(whereSeparator: \.isWhitespace)
            let place = try #require(words.firstIndex(of: "wchar:"))
            return try #require(Int(words[place + 1]))
        }
        var schedule = WipeSchedule(options: ThreadedStorage.Options())
        var committed = 0
        func commit(_ second: Int) throws -> Bool {
            let before = try bytesWritten()
            for number in 0..<3 { try write([10_000 + 3 * second + number]) }
            committed += try bytesWritten() - before
            return true
        }
        try play(seconds: 0..<31, on: &schedule, act: commit)
        committed = 0
        let before = try bytesWritten()
        try play(seconds: 31..<91, on: &schedule, act: commit)
        // Writing zeros over every frame would double the bytes.
        #expect(try bytesWritten() - before < committed * 3 / 2)
    }

    /// A pointer map, and the rest of a long row in a database of 320 GiB.
    @Test(arguments: [(1, 1 << 20), (818, 1 << 20), (5, 5 << 36)] as [(Int64, Int64)])
    func pagesThatOnlyLookLikeATreeAreLeftAlone(page: Int64, fileBytes: Int64) {
        let original: [UInt8] = [5, 0, 0, 0, 1, 8, 0] + [UInt8](repeating: 7, count: 4_089)
        func cleared(_ page: Int64, _ size: Int64) -> [UInt8] {
            var bytes = original
            bytes.withUnsafeMutableBytes { $0.baseAddress.map { PageGap.clear(in: $0, at: page * 4_096) { size } } }
            return bytes
        }
        #expect(cleared(page, fileBytes) == original && cleared(5, 1 << 20) != original)
    }
}
