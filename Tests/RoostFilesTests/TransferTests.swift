import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import NIOPosix
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostFiles
@testable import RoostHTTPServer
@testable import RoostServerTesting
@testable import RoostSystem

/// The limits on moving the bytes of files.
@Suite struct TransferTests {
    private let file = FileID(.zero)
    private let ada = UserID(UUID128(high: 1, low: 1))
    private let bob = UserID(UUID128(high: 1, low: 2))
    private let node = FakeNode { $0.limits.callsPerSecondUser = 0 }
    private let logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() }

    private func store() -> FileStore {
        FileStore(
            node: node, dataDirectory: "/nonexistent", core: MultiThreadedEventLoopGroup.singleton.next(),
            logger: logger)
    }

    private func call(_ purpose: FileTicket.Purpose, by user: UserID) async throws -> HTTPCall {
        var call = HTTPCall(head: HTTPRequestHead(version: .http1_1, method: .HEAD, uri: "/"))
        let ticket = FileTicket(purpose: purpose, file: file, user: user)
        call.head.uri = try await ticket.url(for: Request(call, logger), at: node)
        return call
    }

    @Test func anAddressExpires() async throws {
        for (purpose, seconds) in [(FileTicket.Purpose.download, 300 as Int64), (.upload, 3_600)] {
            let request = Request(try await call(purpose, by: ada), logger)
            node.state.withLockedValue { $0.wall += (seconds - 1) * 1_000_000 }
            #expect(try await FileTicket.verify(request, purpose, of: file, at: node).user == ada)
            node.state.withLockedValue { $0.wall += 1_000_000 }
            await #expect(throws: Problem.self) {
                _ = try await FileTicket.verify(request, purpose, of: file, at: node)
            }
        }
    }

    @Test func oneUserGetsFewOfTheTransfers() async throws {
        let answer = FileRead(file, for: ada).answer(.init(file: file, name: "a", type: "a/b", size: 1))
        node.state.withLockedValue { $0.onRead = { _ in answer } }
        try await TestServer.run(node: node) { server in
            let routes = RouteTable([try TransferRoutes(services: server.services)]).routes
            let router = Router(routes, behind: [.anybody: []], logger: logger)
            // A response keeps its place until it is written.
            var open: [Response] = []
            for user in Array(repeating: ada, count: 17) + [bob] {
                let answer = await router.answer(try await call(.download, by: user))
                if case .reply(let reply) = answer { open.append(reply) }
            }
            #expect(open.suffix(3).map(\.status.code) == [200, 429, 200])
        }
    }

    @Test func aFileThatTheCallerHasIsNotSentAgain() async throws {
        let answer = FileRead(file, for: ada).answer(.init(file: file, name: "a", type: "a/b", size: 1))
        node.state.withLockedValue { $0.onRead = { _ in answer } }
        try await TestServer.run(node: node) { server in
            let address = try await call(.download, by: ada).head.uri
            let connection = try await server.connect()
            try await connection.send("GET \(address) HTTP/1.1\r\nhost: x\r\nif-none-match: W/\"\(file)\"\r\n\r\n")
            #expect(try await connection.response().status == 304)
        }
    }

    @Test func anUploadAddressEndsWithItsAccount() async throws {
        try await TestServer.run(node: node) { server in
            let ann = try await server.user("ann")
            let address = try await call(.upload, by: ann.id).head.uri
            #expect(try await server.once("PUT", address, nil, "a").status != 403)
            try await server.once("DELETE", "/api/me", ann.token)
            #expect(try await server.once("PUT", address, nil, "a").status == 403)
        }
    }

    @Test func oneUserGetsAnEighthOfTheRateAndNoBurst() async throws {
        let pace = FilePace(bytesPerSecond: 80 * FileDirectory.blockSize)
        let start = ContinuousClock.now
        _ = try await concurrently([ada, ada, ada]) { try await pace.wait(toMove: FileDirectory.blockSize, for: $0) }
        #expect(start.duration(to: .now) >= .milliseconds(199))
    }

    @Test(arguments: [1, 2, 3])
    func anUploadNeedsAMajorityOfTheVoters(_ count: Int) async throws {
        let record = FileRecord(
            id: file, owner: ada, size: 1, index: 1, createdAt: 0, chargedUntil: 0, stage: .received)
        let (copy, copies) = (FileCopyRead(record, from: "node-1"), NIOLockedValueBox([FileCopyRead.Progress.held]))
        let voters = VotersRead().answer((1...count).map { NodeID("node-\($0)") })
        node.state.withLockedValue { state in
            state.onRead = { _ in voters }
            state.onReadAt = { _ in copy.answer(copies.withLockedValue { $0.popLast() } ?? .failed) }
        }
        let isConfirmed = (try? await store().replicate(record)) != nil
        #expect(isConfirmed == (count == 1))
    }

    @Test func aLinkCarriesTwoBlocksAtATime() async throws {
        let (store, asked) = (store(), NIOLockedValueBox(0))
        let answer = FileBlockRead(file, block: 0).answer(ByteBuffer(string: "a"))
        node.state.withLockedValue { state in
            state.onReadAt = { _ in
                asked.withLockedValue { $0 += 1 }
                defer { asked.withLockedValue { $0 -= 1 } }
                // A slow link.
                try? await Task.sleep(for: .milliseconds(20))
                return asked.withLockedValue({ $0 }) <= 2 ? answer : .failure(.unavailable)
            }
        }
        let blocks = try await concurrently(Array(0..<8)) { try await store.block($0, of: file, preferring: "node-2") }
        #expect(blocks.count == 8)
    }
}
