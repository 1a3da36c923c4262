import Logging
import NIOConcurrencyHelpers
import NIOCore
import RoostChat
import RoostModel
import RoostNode
import Testing

@testable import RoostServerTesting

@Suite struct ServerAPITests {
    @Test func aKeyActsForAUserWithinItsScope() async throws {
        try await TestServer.run { server in
            let ann = try await server.user("ann")
            let (read, write) = try await (server.apiKey("read"), server.apiKey())
            #expect(try await server.once("PUT", "/api/me", write, as: "Ann", #"{"name":"A."}"#).status == 200)
            #expect(try await server.me(read, as: "\(ann.id)").object["name"] as? String == "A.")
            for (method, path) in [
                ("PUT", "/api/me"), ("POST", "/api/token"), ("PUT", "/api/server/users/bob"),
                ("POST", "/api/server/tokens"), ("POST", "/api/server/messages"), ("POST", "/admin/users/ann/password"),
            ] {
                #expect(try await server.once(method, path, read, as: "ann", "{}").code == "insufficient_scope")
            }
            for (key, status) in [(read, 403), (write, 101)] {
                let connection = try await server.connect()
                let headers = "authorization: Bearer \(key)\r\nroost-as: ann\r\n"
                try await connection.send(TestUpgrade.request(user: "me", headers: headers))
                #expect(try await connection.response().status == status)
            }
            #expect(try await server.me(write).status == 400)
            #expect(try await server.me(write, as: "nobody").status == 404)
            #expect(try await server.me(write + "x", as: "ann").status == 401)
            #expect(try await server.me(ann.token, as: "bob").status == 403)
            #expect(try await server.once("POST", "/api/server/tokens", ann.token, #"{"user":"ann"}"#).status == 401)
        }
    }

    @Test func onlyAnAdminKeyGetsAnAdminsPowers() async throws {
        try await TestServer.run { server in
            let root = try await server.user("root", role: .admin)
            let user = #"{"user":"root"}"#
            let body = #"{"password":"long enough"}"#
            for (key, status) in try await [(server.apiKey(), 403), (server.apiKey("admin"), 200)] {
                #expect(try await server.once("POST", "/api/server/tokens", key, user).status == status)
                #expect(try await server.once("PUT", "/api/server/users/root", key, body).status == status)
                #expect(try await server.once("POST", "/admin/users/root/password", key, body).status == status)
                let path = "/api/presence/nodes?user_ids=\(root.id)"
                #expect(try await server.once("GET", path, key, as: "root").status == status)
                #expect(try await server.once("POST", "/api/token", key, as: "root").status == status)
                #expect(try await server.once("DELETE", "/api/me", key, as: "root").status == status)
            }
        }
    }

    @Test func aDeletedAccountStaysDeletedAndSaysSo() async throws {
        try await TestServer.run { server in
            let (key, ann, bob) = try await (server.apiKey(), server.user("ann"), server.user("bob"))
            try await server.once("DELETE", "/api/me", ann.token)
            #expect(try await server.once("PUT", "/api/server/users/ann", key, #"{"disabled":false}"#).status == 404)
            #expect(try await server.connectAdmin().call("POST", "/admin/users/\(ann.id)/enable").status == 404)
            let found = try await server.once("GET", "/api/users?username=ann", bob.token)
            #expect(found.object["deleted"] as? Bool == true)
        }
    }

    @Test func noClientPassesForTheServer() async throws {
        try await TestServer.run { server in
            let (ann, connection) = try await (server.user("ann"), server.connect())
            let headers = "authorization: Bearer \(ann.token)\r\n"
            try await connection.send(TestUpgrade.request(user: "me", query: "?device_id=_server", headers: headers))
            #expect(try await connection.response().status == 400)
        }
    }

    @Test func longNumbersAreRefused() async throws {
        try await TestServer.run { server in
            let (key, ann) = try await (server.apiKey(), server.user("ann"))
            let number = String(repeating: "9", count: 256)
            #expect(try await server.once("PUT", "/api/me", ann.token, #"{"meta":[\#(number)]}"#).status == 400)
            let message = #"{"as":"ann","to_user":"ann","content":\#(number)}"#
            #expect(try await server.once("POST", "/api/server/messages", key, message).status == 400)
        }
    }

    @Test func keysAreRotatedAndRevoked() async throws {
        try await TestServer.run { server in
            _ = try await server.user("ann")
            let (old, admin) = try await (server.apiKey(), server.connectAdmin())
            let rotated = try await admin.call("POST", "/admin/apikeys/shop/rotate?grace_seconds=60")
            let new = try #require(rotated.object["key"] as? String)
            func statuses(after seconds: Int64) async throws -> [Int] {
                server.node.state.withLockedValue { $0.wall += seconds * 1_000_000 }
                return try await [server.me(old, as: "ann").status, server.me(new, as: "ann").status]
            }
            #expect(try await statuses(after: 59) == [200, 200])
            #expect(try await admin.call("DELETE", "/admin/apikeys/shop").status == 409)
            #expect(try await statuses(after: 1) == [401, 200])
            server.node.state.withLockedValue { $0.onRead = { _ in .failure(.unavailable) } }
            #expect(try await statuses(after: 1) == [503, 503])
            server.node.state.withLockedValue { $0.onRead = nil }
            #expect(try await statuses(after: 0) == [401, 200])
            #expect(try await admin.call("DELETE", "/admin/apikeys/shop").status == 200)
            #expect(try await statuses(after: 1) == [401, 401])
        }
    }

    @Test func callsAreAuditedAndTheKeyIsKeptNowhere() async throws {
        let lines = LogLines()
        try await TestServer.run(logger: Logger(label: "test") { _ in lines }) { server in
            _ = try await server.user("ann")
            let key = try await server.apiKey()
            _ = try await server.me(key, as: "ann")
            try await server.once("PUT", "/api/me", key, as: "ann", "{}")
            _ = try await server.me("rk_guess")
            #expect(lines.all.map { $0["by"]?.prefix { $0 != "/" } } == ["loopback", "apikey:shop", "unknown"])
            #expect(lines.all.map { $0["as"] } == [nil, "ann", nil])
            var log = ByteBuffer()
            for command in server.node.state.withLockedValue({ $0.proposals }) { command.encode(into: &log) }
            let listed = try await server.connectAdmin().call("GET", "/admin/apikeys")
            #expect(listed.array.count == 1)
            #expect(!"\(lines.all) \(listed.text) \(String(buffer: log))".contains(key.dropFirst(3)))
        }
    }

    @Test func anUpsertCanBeRepeated() async throws {
        try await TestServer.run { server in
            let key = try await server.apiKey()
            func put(_ body: String, _ user: String = "ann") async throws -> TestResponse {
                try await server.once("PUT", "/api/server/users/\(user)", key, body)
            }
            let body = #"{"name":"Ann","avatar":"a.png","password":"first"}"#
            let early: TestResponse = try await server.once("POST", "/api/server/tokens", key, #"{"user":"ann"}"#)
            #expect(early.status == 404 && early.code == "unknown_user" && early.text.contains("create it first"))
            #expect(try await put(body).object["created"] as? Bool == true)
            let minted = try await server.once("POST", "/api/server/tokens", key, #"{"user":"ann"}"#)
            let token = try #require(minted.object["access_token"] as? String)
            server.node.state.withLockedValue { $0.proposals = [] }
            #expect(try await put(body).object["created"] as? Bool == false)
            #expect(server.node.state.withLockedValue { $0.proposals.isEmpty })
            #expect(try await server.me(token).object["avatar"] as? String == "a.png")
            #expect(try await put(#"{"avatar":null}"#).text.contains(#""name":"Ann","avatar":null"#))

            let login = #"{"username":"ann","password":"second"}"#
            try await server.once("POST", "/admin/users/ann/password", key, #"{"password":"second"}"#)
            #expect(try await server.me(token).status == 401)
            #expect(try await server.once("POST", "/api/login", nil, login).status == 200)
            #expect(try await put(#"{"disabled":true}"#).status == 200)
            #expect(try await server.me(key, as: "ann").status == 403)
            #expect(try await put(body, "shop:42").status == 400)
        }
    }

    @Test func aMessageGoesToManyAndEachHasItsOutcome() async throws {
        try await TestServer.run { server in
            let (key, bot, ann) = try await (server.apiKey(), server.user("bot"), server.user("ann"))
            server.node.state.withLockedValue {
                $0.onPropose = { $0.sending.map { .sent(conversation: $0.conversation, seq: 7, sentAt: 1) } }
            }
            func post(_ fields: String) async throws -> TestResponse {
                try await server.once(
                    "POST", "/api/server/messages", key, #"{"as":"bot","content":{"a": 1}\#(fields)}"#)
            }
            #expect(try await post(#","to_user":"ann""#).object["seq"] as? Int == 7)
            let results = try await post(#","to_users":["nobody","ann"]"#).object["results"] as? [[String: Any]]
            #expect(results?.map { $0["status"] as? Int } == [404, 200])
            for wrong in ["", #","to_users":[]"#, #","to_users":["ann"],"to_user":"ann""#, #","to_user":"ann","id":1"#]
            {
                #expect(try await post(wrong).status == 400)
            }
            let sends = server.node.state.withLockedValue { $0.proposals.compactMap(\.sending) }
            #expect(sends.map { String(buffer: $0.content) } == [#"{"a": 1}"#, #"{"a": 1}"#])
            #expect(sends.allSatisfy { $0.sender == bot.id && $0.peer == ann.id })
        }
    }
}
