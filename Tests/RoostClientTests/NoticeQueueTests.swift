import Testing

@testable import RoostClient

@Suite struct NoticeQueueTests {
    @Test(arguments: [0, 64, 65, 127, 128, 129, 1_000])
    func aReaderThatHasMissedNoticesIsToldOnce(count: Int) async {
        var queue = NoticeQueue()
        for number in 0..<count { queue.add(.connecting(server: number)) }
        queue.finish()
        var read: [SessionNotice] = []
        for await notice in queue.stream { read.append(notice) }

        #expect(read.filter { $0 == .noticesDropped }.count == (count > NoticeQueue.capacity ? 1 : 0))
        #expect(count == 0 || read.contains(.connecting(server: count - 1)))
    }
}
