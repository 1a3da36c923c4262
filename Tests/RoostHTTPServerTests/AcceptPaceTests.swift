import NIOCore
import NIOEmbedded
import Testing

@testable import RoostHTTPServer

@Suite struct AcceptPaceTests {
    /// Stands for the listening socket.
    private final class Socket: ChannelOutboundHandler {
        typealias OutboundIn = Never
        var isReading = true

        func read(context: ChannelHandlerContext) { isReading = true }
    }

    /// The length of the backlog after each millisecond, given how many come in it.
    private func backlog(milliseconds: Int, arrivals: (Int) -> Int) throws -> [Int] {
        let socket = Socket()
        let channel = EmbeddedChannel()
        try channel.pipeline.syncOperations.addHandlers(socket, AcceptPace())
        var waiting = 0
        return (0..<milliseconds).map { millisecond in
            channel.embeddedEventLoop.advanceTime(by: .milliseconds(1))
            waiting += arrivals(millisecond)
            while socket.isReading, waiting > 0 {
                socket.isReading = false
                for _ in 0..<min(waiting, Int(AcceptPace.connectionsARead)) {
                    channel.pipeline.fireChannelRead(0)
                    waiting -= 1
                }
                channel.pipeline.fireChannelReadComplete()
                channel.read()
            }
            return waiting
        }
    }

    @Test func ordinaryTrafficNeverWaits() throws {
        #expect(try backlog(milliseconds: 1_000) { $0 % 10 == 0 ? 8 : 0 }.max() == 0)
    }

    @Test func aBurstIsSpreadAlsoAmidOrdinaryTraffic() throws {
        let backlog = try backlog(milliseconds: 4_000) { $0 == 3_000 ? 700 : $0 % 10 == 0 ? 1 : 0 }
        #expect((580...620).contains(backlog[3_100]))
        #expect(backlog[3_700] == 0)
    }

    @Test func aFloodDoesNotFillTheBacklog() throws {
        let longest = try backlog(milliseconds: 5_000) { _ in 3 }.max() ?? 0
        #expect(longest < 2_000, "less than a second's worth")
    }
}
