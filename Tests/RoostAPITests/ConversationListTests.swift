import Foundation
import NIOConcurrencyHelpers
import RoostChat
import RoostModel
import RoostNode
import RoostSystem
import Testing

@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct ConversationListTests {
    private func list(_ query: String, _ token: String, _ server: TestServer) async throws -> TestResponse {
        try await server.connect().call("GET", "/api/conversations?\(query)", token: token)
    }

    @Test func aDamagedStateIsRefused() async throws {
        try await TestServer.run { server in
            let token = try await server.user("alice").token
            let state = try #require(try await list("", token, server).object["state"] as? String)
            let changed = String(state.prefix(5)) + (state.dropFirst(5).first == "A" ? "B" : "A") + state.dropFirst(6)
            for garbage in ["", "null", "%E4%BD%A0", String(state.dropLast(4)), state + "AAAA", changed] {
                let refused = try await list("since=\(garbage)", token, server)
                #expect(refused.status == 400)
                #expect((refused.object["detail"] as? String)?.hasPrefix("since is not a state") == true)
            }
        }
    }

    @Test(arguments: ["nothing", "user", "filter", "cluster"])
    func aStateIsGoodOnlyForItsList(differing: String) async throws {
        try await TestServer.run { server in
            let (alice, bob) = (try await server.user("alice").token, try await server.user("bob").token)
            let first = try await list("", alice, server).object
            #expect(first["reset"] == nil && first["removed"] == nil)
            server.node.state.withLockedValue {
                if differing == "cluster" { $0.view.clusterID = UUID128(high: 3, low: 4) }
            }
            let query = "since=\(try #require(first["state"] as? String))&pinned=\(differing == "filter")"
            let second = try await list(query, differing == "user" ? bob : alice, server).object
            #expect(second["reset"] as? Bool == (differing == "nothing" ? nil : true))
            #expect(second["removed"] as? [String] == [] && second["state"] is String)
        }
    }

    @Test func aCursorContinuesWhatTheFirstPageBegan() async throws {
        try await TestServer.run { server in
            let token = try await server.user("alice").token
            _ = try await server.connect().call("POST", "/api/conversations", token: token, body: #"{"type":"group"}"#)
            let whole = try await list("limit=1", token, server).object
            let since = "limit=1&since=\(try #require(whole["state"] as? String))"
            let marks = NIOLockedValueBox([ListMark]())
            server.node.state.withLockedValue {
                $0.onReadAll = { _, request in
                    if let read = request.read as? ListChangesRead { marks.withLockedValue { $0.append(read.mark) } }
                    return nil
                }
            }
            for (first, isWhole) in [(whole, true), (try await list(since, token, server).object, false)] {
                let cursor = try #require(first["next_cursor"] as? String)
                let next = try await list("\(since)&cursor=\(cursor)", token, server)
                #expect(next.status == 200 && next.object["state"] == nil && next.object["reset"] == nil)
                #expect((try #require(marks.value.last) == ListMark.none) == isWhole)
            }
        }
    }

    @Test func namesAndBlocksReachTheLists() async throws {
        try await TestServer.run { server in
            let (alice, bob) = (try await server.user("alice"), try await server.user("bob"))
            let connection = try await server.connect()
            for body in [#"{"meta":1}"#, #"{"name":"Алиса"}"#] {
                #expect(try await connection.call("PUT", "/api/me", token: alice.token, body: body).status == 200)
            }
            #expect(try await connection.call("PUT", "/api/blocks/\(bob.id)", token: alice.token).status == 200)
            #expect(server.node.state.withLockedValue { $0.touches.count } == 2)
        }
    }
}
