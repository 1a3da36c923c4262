import NIOConcurrencyHelpers
import RoostChat
import RoostCore
import RoostModel
import Testing

@testable import RoostAPI
@testable import RoostCluster
@testable import RoostServerTesting

/// What `/admin/data` refuses to a backup.
@Suite struct DataRouteTests {
    private func post(_ route: String, _ read: some BinaryCodable, to server: TestServer) async throws -> Int {
        let body = #"{"request":"\#(read.base64URL)"}"#
        return try await server.connectAdmin().call("POST", "/admin/data/" + route, body: body).status
    }

    @Test func manyReadsAreRefusedLikeSingleOnes() async throws {
        try await TestServer.run { server throws in
            let account = AccountRead(.everybody).request
            func status(_ reads: [ReadRequest]) async throws -> Int {
                let body = #"{"requests":[\#(reads.map { "\"\($0.base64URL)\"" }.joined(separator: ","))]}"#
                return try await server.connectAdmin().call("POST", "/admin/data/read", body: body).status
            }
            #expect(try await status([account, account]) == 200)
            #expect(try await status([account, PeopleRead([.everybody]).request]) == 400)
            #expect(try await status(Array(repeating: account, count: DataRoutes.maxReads + 1)) == 400)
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
