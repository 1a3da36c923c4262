import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostOperations
import RoostProtocol
import RoostSystem
import Testing

@testable import RoostAPI
@testable import RoostHTTPServer
@testable import RoostServerTesting

/// One user's work never takes all request threads, and a request that has timed out posts nothing.
@Suite(.timeLimit(.minutes(5))) struct RequestThreadTests {
    private let ann = UserID(foldedUsername: "ann")
    private let bob = UserID(foldedUsername: "bob")

    @Test(arguments: [(1, 1), (2, 1), (3, 1), (8, 4)])
    func oneOwnerGetsHalfOfTheThreadsAndOthersDoNotWait(poolSize: Int, share: Int) {
        let pool = NIOLockedValueBox<[@Sendable () -> Void]>([])
        let ran = NIOLockedValueBox<[Int]>([])
        let threads = RequestThreads(poolSize: poolSize) { job in pool.withLockedValue { $0.append(job) } }
        for number in 0..<10 { threads.submit(for: ann.uuid) { ran.withLockedValue { $0.append(number) } } }
        #expect(pool.value.count == share)
        threads.submit(for: bob.uuid) { ran.withLockedValue { $0.append(-1) } }
        while !pool.value.isEmpty {
            #expect(pool.value.count <= share + 1)
            pool.withLockedValue { $0.removeFirst() }()
        }
        var expected = Array(0..<10)
        expected.insert(-1, at: share)
        #expect(ran.value == expected)
        threads.submit(for: ann.uuid) {}
        #expect(pool.value.count == 1)
    }

    private static func isOnOwnersThreads() -> Bool {
        guard let executor = RequestThreads.executor else { return false }
        return withUnsafeCurrentTask { $0?.unownedTaskExecutor == executor.asUnownedTaskExecutor() }
    }

    @Test func everyKindOfCredentialComputesOnItsOwnersThreads() async throws {
        try await TestServer.run { server in
            let token = try await server.user("ann").token
            let key = try await server.apiKey()
            let gate = ProgramGate(server.services)
            let report: Handler = { _ in
                let isShared: Bool = await offLoop { Self.isOnOwnersThreads() }
                return Response(status: isShared ? .ok : .conflict)
            }
            let table = RouteTable([])
            table.get("/api/plain", .user, .plain, report)
            table.get("/api/light", .user, .light, report)
            table.get("/api/key", .apiKey, .plain, report)
            table.get("/api/program", .anybody, .streaming) { [ann] request in
                try await gate.run(request, of: .zero, verify: { ann }, owner: { $0 }) { _, _ in
                    try await report(request)
                }
            }
            let api = ClientAPI(table.routes, server.services, web: .program)
            for (path, credential) in [("plain", token), ("light", token), ("key", key), ("program", "")] {
                let head = HTTPRequestHead(
                    version: .http1_1, method: .GET, uri: "/api/\(path)",
                    headers: ["authorization": "Bearer \(credential)"])
                guard case .reply(let response) = await api.answer(HTTPCall(head: head)) else { throw Problem.tooLarge }
                #expect(response.status == .ok, "\(path)")
            }
        }
    }

    @Test(arguments: [false, true])
    func aLateMessageIsNotPosted(hasBeenAnswered: Bool) async throws {
        let node = FakeNode()
        let mark = TimeOutMark()
        let message = ClientSend(
            id: nil, conversation: ConversationID(bob.uuid), type: "text", content: ByteBuffer(string: "1"))
        await #expect(throws: Problem.self) {
            try await TimeOutMark.$current.withValue(mark) {
                try await node.withinHTTPTimeout {
                    mark.isSet.set(hasBeenAnswered)
                    if !hasBeenAnswered { node.state.withLockedValue { $0.wall += 3_600_000_000 } }
                    _ = try await node.send(message, MessageID(ann.uuid), from: Viewer(ann))
                }
            }
        }
        #expect(node.state.withLockedValue { $0.proposals.isEmpty })
    }
}
