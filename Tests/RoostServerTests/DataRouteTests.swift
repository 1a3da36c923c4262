import NIOConcurrencyHelpers
import RoostChat
import RoostCore
import Testing

@testable import RoostOperations
@testable import RoostServer

/// What `/admin/data` refuses to a backup.
@Suite struct DataRouteTests {
    private func post(_ route: String, _ read: some BinaryCodable, to server: TestServer) async throws -> Int {
        let body = #"{"request":"\#(read.base64URL)"}"#
        return try await server.connectAdmin().call("POST", "/admin/data/" + route, body: body).status
    }

    @Test(arguments: [(1 as UInt16, 200), (2, 400)])
    func theLogIsGivenOutOnlyDuringAnUpgrade(speaks: UInt16, status: Int) async throws {
        try await TestServer.run { server throws in
            let member = RingMember(node: "a", host: "a", peerPort: 1, clientPort: 2, adminPort: 3, speaks: speaks)
            let (ring, log) = (RingRead().answer(Ring(version: 1, members: [member])), LogRead(after: 0))
            server.node.state.withLockedValue { $0.onRead = { $0.read is RingRead ? ring : log.answer(LogPage()) } }
            #expect(try await post("read?partition=0", log.request, to: server) == status)
        }
    }

    /// Pieces as they are have the signing keys.
    @Test func piecesComeOnlyByTheirOwnRoute() async throws {
        try await TestServer.run { server throws in
            let header = SnapshotHeader(partition: 0, base: RaftBase(), lastStamp: 0, pieces: 1, digest: 0)
            let read = SnapshotPieceRead(0, of: header)
            server.node.state.withLockedValue { $0.onRead = { _ in read.answer(nil) } }
            #expect(try await post("read?partition=0", read.request, to: server) == 400)
            #expect(try await post("piece", read, to: server) == 404)
            #expect(try await post("piece", RingRead().request, to: server) == 400)
        }
    }
}
