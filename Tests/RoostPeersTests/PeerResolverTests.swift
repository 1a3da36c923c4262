import Dispatch
import NIOConcurrencyHelpers
import NIOCore
import NIOEmbedded
import Testing

@testable import RoostPeers

@Suite struct PeerResolverTests {
    @Test func aNameThatHangsHoldsUpNoOtherAndIsReported() async throws {
        let (loop, gate) = (NIOAsyncTestingEventLoop(), DispatchSemaphore(value: 0))
        let (asked, warnings) = (NIOLockedValueBox<Set<String>>([]), NIOLockedValueBox<[String]>([]))
        let address = try SocketAddress(ipAddress: "127.0.0.1", port: 7001)
        let resolver = try await loop.executeInContext {
            let resolver = PeerResolver(on: loop) { host, _ in
                let isFirst = asked.withLockedValue { $0.insert(host).inserted }
                if host == "dead.example" || !isFirst { gate.wait() }
                return [address]
            } warn: { _, text in
                warnings.withLockedValue { $0.append(text) }
            }
            return NIOLoopBound(resolver, eventLoop: loop)
        }
        func lookUp(_ host: String) async throws -> EventLoopFuture<[SocketAddress]> {
            try await loop.executeInContext { resolver.value.addresses(of: host, port: 7001) }
        }
        let dead = try await [lookUp("dead.example"), lookUp("dead.example")]
        #expect(try await lookUp("alive.example").get() == [address])
        await loop.advanceTime(by: .seconds(1))
        for lookup in dead { await #expect(throws: PeerResolver.Failure.self) { try await lookup.get() } }
        #expect(warnings.withLockedValue { $0.count == 1 && $0[0].contains("DNS lookup of dead.example") })
        // The name server hangs for this name too by now, and the known address serves.
        #expect(try await lookUp("alive.example").get() == [address])
        await loop.advanceTime(by: .seconds(1))
        for _ in 0..<2 { gate.signal() }
    }
}
