import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostModel
import Testing

@testable import RoostAPI
@testable import RoostHTTPServer
@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct CallGateTests {
    private let alice = UserID(foldedUsername: "alice")
    private let bob = UserID(foldedUsername: "bob")

    @Test func soManyCallsOfAUserRunAtOnce() async throws {
        let gate = CallGate(atOnce: 2, waiting: 100, share: 3)
        let began = EventQueue<Int>()
        // One waits at a queue at a time.
        let mayEnd = (0...4).map { _ in EventQueue<Void>() }
        try await withThrowingTaskGroup(of: Void.self) { group in
            func call(_ number: Int, of user: UserID) {
                group.addTask {
                    try await gate.run(for: user) {
                        began.push(number)
                        if user == alice { try await mayEnd[number].next() }
                    }
                }
            }
            call(0, of: alice)
            #expect(try await began.next() == 0)
            call(1, of: alice)
            #expect(try await began.next() == 1)
            for number in 2...4 {
                call(number, of: alice)
                while gate.waiting < number - 1 { await Task.yield() }
            }
            await #expect(throws: Problem.self) { try await gate.run(for: alice) {} }
            // Nobody else waits for it.
            call(9, of: bob)
            #expect(try await began.next() == 9)
            for number in 2...4 {
                mayEnd[number - 2].push(())
                #expect(try await began.next() == number)
            }
            for number in 3...4 { mayEnd[number].push(()) }
            try await group.waitForAll()
        }
        #expect(gate.waiting == 0)
    }

    private final class Endless: HTTPService {
        let events = EventQueue<String>()
        func answer(_ call: HTTPCall) async -> HTTPAnswer {
            events.push("began")
            let never = EventQueue<Void>()
            _ = try? await never.next()
            events.push("ended")
            return .reply(Response(status: .ok))
        }
    }

    /// What a client asked for is not gone on with once it has left.
    @Test(arguments: [false, true]) func aCallEndsWithItsClient(isReset: Bool) async throws {
        let group = TestProcess.eventLoops(1)
        let service = Endless()
        let listener = try await HTTPListener(
            HTTPPort(host: "127.0.0.1", number: 0, limits: .patient(), connections: ConnectionLimits(total: 9)),
            on: group, service: service)
        let connection = try await TestConnection.connect(port: listener.port)
        try await connection.send("GET / HTTP/1.1\r\nhost: x\r\n\r\n")
        #expect(try await service.events.next() == "began")
        if isReset { try await connection.reset() } else { await connection.close() }
        #expect(try await service.events.next() == "ended")
        await listener.stop()
    }
}
