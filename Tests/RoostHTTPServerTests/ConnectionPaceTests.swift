import NIOCore
import NIOEmbedded
import NIOHTTP1
import RoostSystem
import Testing

@testable import RoostHTTPServer

/// Which of a connection's work waits for its turn.
@Suite struct ConnectionPaceTests {
    private let peer = ClientAddress(nil)
    private let answer = HTTPAnswer.reply(Response(status: .ok))

    private func pace(isLimited: Bool = true) -> ConnectionPace {
        var limits = ConnectionLimits(total: 1)
        limits.anonymousPerSecond = 1_000
        limits.includesLoopback = isLimited
        let port = AnonymousPace(limits: limits, proxies: TrustedProxies(), usesTLS: false, loop: EmbeddedEventLoop())
        return ConnectionPace(port, peer: peer)
    }

    @Test func eachRequestHasAFewFreeReads() {
        var pace = pace()
        for _ in 0..<2 {
            let costs = (0..<6).map { _ in pace.turnAfterRead()?.cost }
            #expect(costs == [nil, nil, nil, nil, 1, 1])
            pace.expectRequest()
        }
    }

    @Test func anAnswerWaitsUnlessItsCallShowedACredential() {
        var pace = pace()
        for showsCredential in [false, true, false] {
            let call = HTTPCall(head: HTTPRequestHead(version: .http1_1, method: .GET, uri: "/"))
            pace.begin(call)
            call.credential.set(showsCredential)
            let turn = pace.turn(of: answer, to: peer)
            #expect(turn == (showsCredential ? nil : .init(address: peer, cost: 1)))
        }
    }

    @Test func breakingOffARequestCostsMoreThanAnAnswer() {
        var pace = pace()
        #expect(pace.turn(of: answer, to: peer, breaksOff: true)?.cost == 5)
        #expect(pace.turnOfRefusal?.cost == 4)
    }

    @Test func nothingWaitsAtAnAddressWithoutLimits() {
        var pace = pace(isLimited: false)
        let turns = (0..<6).map { _ in pace.turnAfterRead() } + [pace.turn(of: answer, to: peer), pace.turnOfRefusal]
        #expect(turns.allSatisfy { $0 == nil })
    }
}
