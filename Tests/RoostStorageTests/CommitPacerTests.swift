import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostStorage

/// These run the writer's queue in virtual time, with a disk that takes no time.
@Suite struct CommitPacerTests {
    private static let millisecond: UInt64 = 1_000_000

    private struct Writer {
        var queue = WriteQueue(options: ThreadedStorage.Options())
        var now: UInt64 = 1_000 * millisecond
        var commits = 0

        /// Returns how long the write has to wait.
        mutating func write(to partition: Int, after gap: UInt64) -> UInt64 {
            now += gap
            if let due = queue.dueAt, due <= now {
                _ = queue.takeBatch(now: due)
                commits += 1
            }
            let write = PartitionWrite(partition: PartitionID(UInt16(partition % 32)), entries: [entry(1, "x")])
            #expect(queue.append(WriteQueue.Item(.write(write)) { _ in }, now: now) == nil)
            return (queue.dueAt ?? .max) - now
        }
    }

    @Test func aQuietNodeNeverWaitsEvenForAFewWritesInARow() {
        var writer = Writer()
        for number in 0..<100 {
            #expect(writer.write(to: number, after: number % 5 == 0 ? 50 * Self.millisecond : 300_000) == 0)
        }
    }

    @Test func manySendersShareCommitsUntilTheyStop() {
        var writer = Writer()
        let waits = (0..<2_000).map { writer.write(to: $0, after: Self.millisecond / 2) }
        #expect(waits.allSatisfy { $0 <= CommitPacer.interval })
        #expect(writer.commits < 520)
        #expect(writer.write(to: 0, after: 2 * CommitPacer.interval) == 0)
    }

    @Test(arguments: [1, 32]) func aSenderWhoWaitsForEachAnswerIsHardlySlowed(partitions: Int) {
        var writer = Writer()
        var (wait, waited): (UInt64, UInt64) = (0, 0)
        for number in 0..<10_000 {
            wait = writer.write(to: number % partitions, after: wait + Self.millisecond)
            waited += wait
        }
        #expect(waited < 200 * Self.millisecond)
    }

    @Test func theWriterIsWokenForItsTurnAndNotAfterwards() throws {
        var writer = Writer()
        for number in 0..<100 { _ = writer.write(to: number, after: Self.millisecond / 2) }
        let due = try #require(writer.queue.dueAt)
        _ = writer.queue.takeBatch(now: due)
        #expect(writer.queue.planWake(by: nil, now: due) == due + CommitPacer.interval)
        #expect(writer.queue.planWake(by: nil, now: due + CommitPacer.interval) == nil)
    }
}
