import Dispatch
import Testing

@testable import RoostFiles

@Suite(.timeLimit(.minutes(5))) struct DiskQueueTests {
    private let queue = DiskQueue(label: "test")

    @Test func anIdleDiskDoesNotHang() async throws {
        for _ in 0...DiskQueue.maxTicks { queue.tick() }
        #expect(try await queue.run { 7 } == 7)
    }

    @Test func callsFailWhileOneHangsAndWorkAgainAfterIt() async throws {
        let disk = DispatchSemaphore(value: 0)
        await #expect(throws: DiskQueue.hung) {
            try await queue.run { [queue] in
                for _ in 0..<DiskQueue.maxTicks { queue.tick() }
                disk.wait()
            }
        }
        await #expect(throws: DiskQueue.hung) { try await queue.run {} }
        disk.signal()
        await withCheckedContinuation { done in queue.enqueue { done.resume() } }
        #expect(try await queue.run { 7 } == 7)
    }
}
