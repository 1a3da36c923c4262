import NIOCore
import Testing

@testable import RoostCore

@Suite struct RaftLogTests {
    /// At 1,000 messages a second every entry comes in a read of its own: what is kept of it must not be the whole read, and
    /// the bound counts what is kept.
    @Test func aCachedMessageTakesSomeHundredBytes() throws {
        let limit = 1 << 20
        let message = ByteBuffer(repeating: 7, count: 250)
        var log = RaftLog(RaftRestored())
        for index in 1...10_000 as ClosedRange<UInt64> {
            log.append(try received(RaftEntry(index: index, term: 1, kind: .command, payload: message)))
            log.persisted(through: index)
            log.evict(through: index, limit: limit)
        }
        let cached = log.entries(from: log.cacheStart, through: log.lastIndex, maxBytes: .max).entries
        #expect(cached.reduce(0) { $0 + $1.payload.storageCapacity } <= limit)
        #expect(cached.count > limit / 500)
        #expect(log.checkInvariants() == [])
    }

    /// The entry as a follower has it: decoded out of what one read of the socket brought.
    private func received(_ entry: RaftEntry) throws -> [RaftEntry] {
        let append = RaftMessage.append(term: 1, prevIndex: entry.index - 1, prevTerm: 1, commit: 0, entries: [entry])
        var read = ByteBufferAllocator().buffer(capacity: 1 << 16)
        append.encode(into: &read)
        guard case .append(_, _, _, _, let entries) = try read.readWhole(RaftMessage.self)
        else { return [] }
        return entries
    }
}
