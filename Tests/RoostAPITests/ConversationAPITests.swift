import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostCore
import RoostModel
import Testing

@testable import RoostChat
@testable import RoostNode
@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct ConversationAPITests {
    private let group = "5d2b1f0e-0000-4000-8000-000000000001"

    @Test func aGroupIsMadeAndRead() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let eve = try await server.user("eve")
            let connection = try await server.connect()
            let body =
                #"{"id":"\#(group.uppercased())","type":"group","name":"Ours \"x\"","#
                + #""user_ids":["\#(bob.id)","\#(alice.id)"]}"#
            let made = try await connection.call("POST", "/api/conversations", token: alice.token, body: body)
            #expect(made.status == 200)
            #expect(made.object["id"] as? String == group)
            #expect(made.object["type"] as? String == "group")
            #expect(made.object["name"] as? String == "Ours \"x\"")
            #expect(made.object["created_at"] as? String == "2023-11-14T22:13:20.000000Z")
            #expect(made.object["last_seq"] as? Int == 0)
            #expect(made.object["member_count"] as? Int == 2)
            let members = made.object["members"] as? [[String: Any]] ?? []
            let roles = members.map { "\($0["user_id"] ?? "") \($0["role"] ?? "")" }
            #expect(Set(roles) == ["\(alice.id) owner", "\(bob.id) member"])

            let read = try await connection.call("GET", "/api/conversations/\(group)", token: bob.token)
            #expect(read.text == made.text)
            let list = try await connection.call("GET", "/api/conversations", token: bob.token)
            let state = try #require(list.object["state"] as? String)
            #expect(
                list.text == #"{"conversations":[\#(made.text)],"next_cursor":null,"state":"\#(state)","notify":"all"}"#
            )
            let empty = try await connection.call("GET", "/api/conversations", token: eve.token)
            #expect(empty.text.hasPrefix(#"{"conversations":[],"next_cursor":null,"state":""#))
            let foreign = try await connection.call("GET", "/api/conversations/\(group)", token: eve.token)
            #expect(foreign.status == 403)
            let unknown = try await connection.call(
                "GET", "/api/conversations/5d2b1f0e-0000-4000-8000-0000000000ff", token: eve.token)
            #expect(unknown.status == 404)
            // Of two others' conversation, whose id anybody can work out, it does not show whether there is one.
            let direct = ConversationID(direct: alice.id, bob.id)
            let path = "/api/conversations/\(direct)"
            let none = try await connection.call("GET", path, token: eve.token)
            _ = try await connection.call(
                "POST", "/api/conversations", token: alice.token,
                body: #"{"type":"direct","user_ids":["\#(bob.id)"]}"#)
            #expect(try await connection.call("GET", path, token: alice.token).status == 200)
            #expect(none.status == 403)
            #expect(try await connection.call("GET", path, token: eve.token).text == none.text)
            #expect(try await connection.call("GET", "/api/conversations/x", token: eve.token).status == 400)
        }
    }

    @Test func whoHasLeftSeesNoMembers() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let id = try #require(ConversationID(group))
            server.node.state.withLockedValue {
                $0.conversations[id] = ConversationSnapshot(
                    id: id, type: .group, name: "Ours", createdAt: 1, lastSeq: 7, memberCount: 1,
                    members: [
                        MemberSnapshot(user: alice.id, role: .owner, current: true),
                        MemberSnapshot(user: bob.id, role: .member, current: false),
                    ])
            }
            let connection = try await server.connect()
            let path = "/api/conversations/\(group)"
            #expect(try await connection.call("GET", path, token: alice.token).status == 200)
            #expect(try await connection.call("GET", path, token: bob.token).code == "not_member")
        }
    }

    @Test func aNameThatCannotBeShownIsRefused() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let body = #"{"type":"group","name":"\u202e"}"#
            let answer = try await server.connect()
                .call("POST", "/api/conversations", token: alice.token, body: body)
            #expect(answer.status == 400 && answer.code == "invalid_field")
        }
    }

    @Test func listsComeInPages() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            var made: [String] = []
            for number in 0..<5 {
                server.node.state.withLockedValue { $0.wall += 1_000_000 }
                let body = #"{"type":"group","name":"\#(number)","user_ids":["\#(bob.id)"]}"#
                let answer = try await connection.call("POST", "/api/conversations", token: alice.token, body: body)
                made.append(try #require(answer.object["id"] as? String))
            }
            var seen: [String] = []
            var query = "?limit=2"
            for _ in 0..<3 {
                let page = try await connection.call("GET", "/api/conversations\(query)", token: bob.token).object
                let conversations = page["conversations"] as? [[String: Any]] ?? []
                seen += conversations.compactMap { $0["id"] as? String }
                query = "?limit=2&cursor=\(page["next_cursor"] as? String ?? "")"
            }
            #expect(seen == made.reversed())
            for wrong in ["?limit=0", "?limit=101", "?cursor=x", "?cursor=AAAA"] {
                let answer = try await connection.call("GET", "/api/conversations\(wrong)", token: bob.token)
                #expect(answer.status == 400, "\(wrong)")
            }

            let path = "/api/conversations/\(made[0])/members"
            let first = try await connection.call("GET", path + "?limit=1", token: bob.token).object
            let next = try #require(first["next_cursor"] as? String)
            let second = try await connection.call("GET", path + "?after=\(next)", token: bob.token).object
            let members = [first, second].flatMap { $0["members"] as? [[String: Any]] ?? [] }
            #expect(members.compactMap { $0["user_id"] as? String } == [alice.id, bob.id].sorted().map(\.description))
            #expect(second["next_cursor"] is NSNull)
            #expect(try await connection.call("GET", path + "?limit=1001", token: bob.token).status == 400)
        }
    }

    @Test func directAndSelfIdsFollowFromTheUsers() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            func make(_ body: String) async throws -> TestResponse {
                try await connection.call("POST", "/api/conversations", token: alice.token, body: body)
            }
            let direct = try await make(#"{"type":"direct","user_ids":["\#(bob.id)"]}"#)
            #expect(direct.object["id"] as? String == ConversationID(direct: bob.id, alice.id).description)
            let own = try await make(#"{"type":"self","user_ids":["\#(alice.id)"]}"#)
            #expect(own.object["id"] as? String == ConversationID(direct: alice.id, alice.id).description)
            #expect(try await make(#"{"type":"self"}"#).status == 200)
            #expect(try await make(#"{"type":"self","user_ids":["\#(bob.id)"]}"#).status == 400)
            #expect(try await make(#"{"type":"direct","user_ids":[]}"#).status == 400)
            #expect(try await make(#"{"type":"direct","id":"\#(group)","user_ids":["\#(bob.id)"]}"#).status == 400)
            #expect(try await make(#"{"type":"party","user_ids":[]}"#).status == 400)
            #expect(try await make(#"{"type":"group","user_ids":["x"]}"#).status == 404)
        }
    }

    @Test func unknownUsersAreNamed() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let stranger = UserID(foldedUsername: "stranger")
            let body = #"{"type":"group","user_ids":["\#(alice.id)","\#(stranger)"]}"#
            let response = try await server.connect()
                .call("POST", "/api/conversations", token: alice.token, body: body)
            #expect(response.status == 404)
            #expect((response.object["detail"] as? String)?.contains(stranger.description) == true)
            #expect(server.node.state.withLockedValue { $0.proposals.isEmpty })
        }
    }

    @Test(arguments: [
        (Rejection.conflict, 409), (.unavailable, 503), (.limitExceeded, 400), (.notAllowed, 403), (.notMember, 403),
        (.unknownConversation, 404), (.unknownUser, 404), (.invalid, 400),
    ])
    func refusalsHaveTheirStatus(_ rejection: Rejection, _ status: Int) async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            server.node.state.withLockedValue { $0.onPropose = { _ in .rejected(rejection) } }
            let connection = try await server.connect()
            let made = try await connection.call(
                "POST", "/api/conversations", token: alice.token, body: #"{"type":"group","user_ids":[]}"#)
            #expect(made.status == status)
            let changed = try await connection.call(
                "POST", "/api/conversations/\(group)/members", token: alice.token,
                body: #"{"user_ids":["\#(alice.id)"],"action":"remove"}"#)
            #expect(changed.status == status)
        }
    }

    @Test func membersChange() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            func change(_ body: String) async throws -> TestResponse {
                try await connection.call("POST", "/api/conversations/\(group)/members", token: alice.token, body: body)
            }
            let done = try await change(#"{"user_ids":["\#(bob.id)"],"action":"promote"}"#)
            #expect(done.text == #"{"status":"updated"}"#)
            let id = try #require(ConversationID(group))
            let expected = ChangeMembersCommand(conversation: id, actor: alice.id, users: [bob.id], action: .promote)
            #expect(server.node.state.withLockedValue { $0.proposals } == [Command(expected)])
            #expect(try await change(#"{"user_ids":["\#(bob.id)"],"action":"kick"}"#).status == 400)
            #expect(try await change(#"{"user_ids":[],"action":"add"}"#).status == 400)
            #expect(try await change(#"{"action":"add"}"#).code == "missing_field")
            let stranger = UserID(foldedUsername: "stranger")
            #expect(try await change(#"{"user_ids":["\#(stranger)"],"action":"add"}"#).status == 404)
        }
    }

    @Test func aPartOfTheListIsNoList() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, _ in partition == 2 ? .failure(.unavailable) : nil }
            }
            let connection = try await server.connect()
            let whole = try await connection.call("GET", "/api/conversations?partial=false", token: alice.token)
            #expect(whole.status == 503)
            #expect(try await connection.call("GET", "/api/sync", token: alice.token).status == 503)
        }
    }

    @Test(arguments: ["/api/conversations?", "/api/sync?", "/api/search?q=a&"])
    func aPartIsMarkedAndSyncGivesItOnlyOnRequest(path: String) async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let connection = try await server.connect()
            func get(_ query: String) async throws -> (status: Int, incomplete: Bool?) {
                let answer = try await connection.call("GET", path + query, token: alice.token)
                return (Int(answer.status), answer.object["incomplete"] as? Bool)
            }
            #expect(try await get("partial=true") == (200, nil))
            #expect(try await get("partial=yes") == (400, nil))
            server.node.state.withLockedValue {
                $0.onReadAll = { partition, _ in partition == 2 ? .failure(.unavailable) : nil }
            }
            #expect(try await get("partial=false") == (503, nil))
            #expect(try await get("partial=true") == (200, true))
            #expect(try await get("") == (path.hasPrefix("/api/sync") ? (503, nil) : (200, true)))
            server.node.state.withLockedValue { $0.footprint = PartitionSet([1, 3]) }
            #expect(try await get("partial=false") == (200, nil))
        }
    }

    @Test func historyAsksForWhatIsWanted() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let id = try #require(ConversationID(group))
            server.node.state.withLockedValue { state in
                state.messages = [
                    Message(
                        id: MessageID(UUID128(high: 1, low: 1)), conversation: id, seq: 4, sender: alice.id,
                        originDevice: DeviceID(validated: "d"), type: "text",
                        content: ByteBuffer(string: #"{"a" : 1.50, "b":"\u00e9"}"#), sentAt: 1_700_000_000_123_456)
                ]
            }
            let connection = try await server.connect()
            func page(_ query: String) async throws -> (TestResponse, ReadRequest?) {
                let response = try await connection.call(
                    "GET", "/api/conversations/\(group)/messages\(query)", token: alice.token)
                return (response, server.node.state.withLockedValue { $0.reads.last })
            }
            let (first, request) = try await page("")
            // The content byte for byte.
            #expect(
                first.text
                    == #"[{"id":"00000000-0000-0001-0000-000000000001","conversation_id":"\#(group)","seq":4,"#
                    + #""revision":4,"sender_id":"\#(alice.id)","origin_device_id":"d","type":"text","#
                    + #""content":{"a" : 1.50, "b":"\u00e9"},"sent_at":1700000000.123456}]"#)
            func expect(_ before: UInt64?, _ after: UInt64?, _ skip: UInt32, _ limit: UInt32) -> ReadRequest {
                HistoryRead(of: id, for: alice.id, before: before, after: after, skip: skip, limit: limit).with(.browse)
                    .request
            }
            #expect(request == expect(UInt64(Int64.max), nil, 0, 50))
            #expect(try await page("?page=3&size=20").1 == expect(UInt64(Int64.max), nil, 40, 20))
            #expect(try await page("?before=9").1 == expect(9, nil, 0, 50))
            #expect(try await page("?after=0&size=100").1 == expect(nil, 0, 0, 100))
            for wrong in ["?size=0", "?size=101", "?page=0", "?page=x", "?before=1&after=1", "?after=-1"] {
                #expect(try await page(wrong).0.status == 400, "\(wrong)")
            }
            for (rejection, status) in [(Rejection.notMember, 403), (.unknownConversation, 404), (.unavailable, 503)] {
                server.node.state.withLockedValue {
                    $0.onRead = { if $0.read is HistoryRead { .failure(rejection) } else { nil } }
                }
                #expect(try await page("").0.status == status)
            }
        }
    }

    /// However large the messages are, a page has as many as were asked for.
    @Test(arguments: ["?size=40", "?size=40&page=2", "?size=40&before=70", "?size=40&after=20", "?size=40&after=90"])
    func pagesOfLargeMessagesAreWhole(query: String) async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let id = try #require(ConversationID(group))
            let content = ByteBuffer(string: "\"" + String(repeating: "x", count: 60_000) + "\"")
            let all = (1...100).map { seq in
                Message(
                    id: MessageID(UUID128(high: 1, low: UInt64(seq))), conversation: id, seq: UInt64(seq),
                    sender: alice.id, originDevice: DeviceID(validated: "d"), type: "text", content: content, sentAt: 0)
            }
            server.node.state.withLockedValue {
                $0.onRead = { request in
                    guard let read = request.read as? HistoryRead else { return nil }
                    let found =
                        read.after.map { after in all.filter { $0.seq > after } }
                        ?? all.reversed().filter { $0.seq < read.before ?? .max }
                    let room = ReadLimits.bytes / content.readableBytes
                    return read.answer(Array(found.dropFirst(Int(read.skip)).prefix(min(Int(read.limit), room))))
                }
            }
            let path = "/api/conversations/\(group)/messages\(query)"
            let page = try await server.connect().call("GET", path, token: alice.token)
            let seqs = page.array.compactMap { $0["seq"] as? Int }
            let expected: [String: [Int]] = [
                "?size=40": Array((61...100).reversed()), "?size=40&page=2": Array((21...60).reversed()),
                "?size=40&before=70": Array((30...69).reversed()), "?size=40&after=20": Array(21...60),
                "?size=40&after=90": Array(91...100),
            ]
            #expect(seqs == expected[query])
        }
    }

    @Test func presenceIsOfThoseWhoHaveWritten() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let eve = try await server.user("eve")
            let admin = try await server.user("admin", role: .admin)
            let phone = DeviceID(validated: "phone")
            server.node.state.withLockedValue { state in
                state.devices[bob.id] = ["phone", "old"].map {
                    DeviceRecord(user: bob.id, device: DeviceID(validated: $0), startAt: 0, createdAt: 1_000_000)
                }
                state.presence = [
                    PresenceView(
                        user: bob.id, device: phone, node: "node-3", session: SessionID(5), online: true, since: 5)
                ]
            }
            let connection = try await server.connect()
            let unknown = try await connection.call("GET", "/api/presence/\(bob.id)", token: bob.token)
            #expect(unknown.text.contains(#""status":"offline","last_online":null"#))
            server.node.state.withLockedValue { $0.lastOnline[DeviceID(validated: "old")] = 1_000_000 }
            let own = try await connection.call("GET", "/api/presence/\(bob.id)", token: bob.token)
            #expect(
                own.text
                    == #"[{"device_id":"old","node_id":null,"status":"offline","#
                    + #""last_online":"1970-01-01T00:00:01.000000Z"},"#
                    + #"{"device_id":"phone","node_id":"node-3","status":"online","#
                    + #""last_online":"2023-11-14T22:13:20.000000Z"}]"#
            )
            #expect(try await connection.call("GET", "/api/presence/\(bob.id)", token: eve.token).status == 403)
            #expect(try await connection.call("GET", "/api/presence/\(bob.id)", token: admin.token).text == own.text)
            let body = #"{"type":"group","user_ids":["\#(bob.id)"]}"#
            _ = try await connection.call("POST", "/api/conversations", token: alice.token, body: body)
            #expect(try await connection.call("GET", "/api/presence/\(bob.id)", token: alice.token).status == 403)
            server.node.state.withLockedValue { $0.contacts[bob.id] = [alice.id] }
            // Which devices they have, and where those are, is nobody's business.
            let seen = try await connection.call("GET", "/api/presence/\(bob.id)", token: alice.token)
            #expect(seen.text == #"[{"status":"online","last_online":"2023-11-14T22:13:20.000000Z"}]"#)

            // Whoever hides when he was last online hides it from the others, and from them only.
            for method in ["PUT", "POST"] {
                for hidden in [true, false] {
                    let body = #"{"hide_last_seen":\#(hidden)}"#
                    let set = try await connection.call(method, "/api/settings", token: bob.token, body: body)
                    let settings = #"{"hide_last_seen":\#(hidden),"reachable_by":"everyone"}"#
                    #expect(set.text == settings)
                    #expect(try await connection.call("GET", "/api/settings", token: bob.token).text == settings)
                    for (token, sees) in [(bob.token, true), (admin.token, true), (alice.token, !hidden)] {
                        let answer = try await connection.call("GET", "/api/presence/\(bob.id)", token: token)
                        #expect(answer.text.contains(#""last_online":null"#) != sees, "\(answer.text)")
                        #expect(answer.text.contains(#""last_online":"2"#) == sees, "\(answer.text)")
                    }
                }
            }
            #expect(try await connection.call("PUT", "/api/settings", token: bob.token, body: "{}").status == 400)
            #expect(try await connection.call("DELETE", "/api/settings", token: bob.token).status == 405)

            let path = "/api/presence/nodes?user_ids=\(bob.id),\(eve.id)"
            #expect(try await connection.call("GET", path, token: alice.token).status == 403)
            let nodes = try await connection.call("GET", path, token: admin.token)
            #expect(nodes.text == #"{"node-3":[{"user_id":"\#(bob.id)","device_id":"phone"}]}"#)
        }
    }
}
