import NIOConcurrencyHelpers
import NIOCore
import RoostChat
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostServerTesting
@testable import RoostSystem

@Suite(.timeLimit(.minutes(5))) struct AccountAPITests {
    @Test func registerLoginAndFind() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            let made = try await connection.call(
                "POST", "/api/register", body: #"{"username":"Ålice","password":"B"}"#)
            #expect(made.status == 200)
            #expect(made.object["message"] is String)
            #expect(made.object["created_at"] as? String == "2023-11-14T22:13:20.000000Z")
            let id = made.object["user_id"] as? String
            #expect(id == UsernameRules.userID(of: "ålice")?.description)

            let again = try await connection.call(
                "POST", "/api/register", body: #"{"username":"A\u030aLICE","password":"x"}"#)
            #expect(again.status == 409)
            #expect(again.code == "username_taken")
            for hidden in [#"alice\ufe0f"#, #"al\u034fice"#, #"\u3164"#, #"\u0430lice"#] {
                let other = try await connection.call(
                    "POST", "/api/register", body: #"{"username":"\#(hidden)","password":"x"}"#)
                #expect(other.status == 400 && other.code == "invalid_field", "\(hidden)")
            }

            let login = try await connection.call(
                "POST", "/api/login", body: #"{"username":"ÅLICE","password":"B"}"#)
            #expect(login.status == 200)
            #expect(login.object["token_type"] as? String == "bearer")
            #expect(login.object["expires_in"] as? Int == 2_592_000)
            #expect(login.object["user_id"] as? String == id)
            let token = try #require(login.object["access_token"] as? String)
            #expect(try await server.tokens.verify(token).role == .user)

            let found = try await connection.call("GET", "/api/users?username=%C3%A5lice", token: token)
            #expect(found.object["user_id"] as? String == id)
            #expect(found.object["username"] as? String == "Ålice")
            let named = try await connection.call(
                "GET", "/api/users?ids=\(id ?? ""),00000000-0000-0000-0000-000000000001", token: token)
            #expect(named.array.count == 1 && named.array.first?["username"] as? String == "Ålice", "\(named.text)")
            let nobody = try await connection.call("GET", "/api/users?username=nobody", token: token)
            #expect(nobody.status == 404)
            let impossible = try await connection.call("GET", "/api/users?username=alice%EF%B8%8F", token: token)
            #expect(impossible.text == nobody.text)
            #expect(try await connection.call("GET", "/api/users", token: token).code == "missing_field")
        }
    }

    @Test func wrongLoginsAreAlike() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            _ = try await connection.call("POST", "/api/register", body: #"{"username":"bob","password":"b"}"#)
            let wrong = try await connection.call("POST", "/api/login", body: #"{"username":"bob","password":"c"}"#)
            let unknown = try await connection.call("POST", "/api/login", body: #"{"username":"eve","password":"c"}"#)
            let impossible = try await connection.call("POST", "/api/login", body: #"{"username":"","password":"c"}"#)
            #expect(wrong.status == 401)
            #expect(wrong.text == unknown.text)
            #expect(wrong.text == impossible.text)
            server.node.state.withLockedValue { state in
                for user in state.accounts.keys { state.accounts[user]?.disabled = true }
            }
            let disabled = try await connection.call("POST", "/api/login", body: #"{"username":"bob","password":"b"}"#)
            #expect(disabled.text == wrong.text)
        }
    }

    @Test(arguments: [
        (#"{"username":"a"}"#, "missing_field", "password"), (#"{"password":"a"}"#, "missing_field", "username"),
        (#"{"username":1,"password":"a"}"#, "invalid_field", "username"),
        (#"{"username":null,"password":"a"}"#, "invalid_field", "username"),
        (#"{"username":"","password":"a"}"#, "invalid_field", "username"),
        (#"{"username":"a","password":""}"#, "invalid_field", "password"),
        (#"{"username":"a","password":"b","role":"root"}"#, "invalid_field", "role"),
        (#"{"username":"a""#, "invalid_json", "JSON"), ("", "invalid_json", "JSON"), ("[]", "invalid_json", "JSON"),
        ("7", "invalid_json", "JSON"),
    ])
    func wrongBodiesNameTheField(_ body: String, _ code: String, _ named: String) async throws {
        try await TestServer.run { server in
            let response = try await server.connect().call("POST", "/api/register", body: body)
            #expect(response.status == 400)
            #expect(response.code == code)
            #expect((response.object["detail"] as? String)?.contains(named) == true)
        }
    }

    @Test func onlyAdminsMakeAdmins() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            let body = #"{"username":"root","password":"long enough","role":"admin"}"#
            #expect(try await connection.call("POST", "/api/register", body: body).status == 403)
            let user = try await server.user("alice")
            #expect(try await connection.call("POST", "/api/register", token: user.token, body: body).status == 403)
            let admin = try await server.user("admin", role: .admin)
            #expect(try await connection.call("POST", "/api/register", token: admin.token, body: body).status == 200)
            let login = try await connection.call(
                "POST", "/api/login", body: #"{"username":"root","password":"long enough"}"#)
            let token = try #require(login.object["access_token"] as? String)
            #expect(try await server.tokens.verify(token).role == .admin)
        }
    }

    @Test func aProposalThatConflictsWithItselfSucceeds() async throws {
        let node = FakeNode()
        // Made by a first attempt whose answer was lost.
        let made = NIOLockedValueBox<AccountRecord?>(nil)
        node.state.withLockedValue {
            $0.onPropose = { command in
                guard let account = command.as(AccountRecord.self) else { return nil }
                made.withLockedValue { $0 = account }
                return .rejected(.conflict)
            }
            $0.onRead = { request in
                guard let read = request.read as? AccountRead, let account = made.withLockedValue({ $0 }) else {
                    return nil
                }
                return read.answer(account)
            }
        }
        try await TestServer.run(node: node) { server in
            let response = try await server.connect().call(
                "POST", "/api/register", body: #"{"username":"a","password":"b"}"#)
            #expect(response.status == 200)
        }
    }

    @Test func withoutALeaderOneMayRetry() async throws {
        try await TestServer.run { server in
            server.node.state.withLockedValue { $0.onRead = { _ in .failure(.unavailable) } }
            let connection = try await server.connect()
            for path in ["/api/register", "/api/login"] {
                let response = try await connection.call("POST", path, body: #"{"username":"a","password":"b"}"#)
                #expect(response.status == 503)
                #expect(response.headers["retry-after"] == "1")
                #expect(response.code == "unavailable")
            }
        }
    }

    @Test func aFullPasswordQueueIs503() async throws {
        let node = FakeNode { $0.security.maxQueuedPasswordChecks = 0 }
        try await TestServer.run(node: node) { server in
            let response = try await server.connect().call(
                "POST", "/api/register", body: #"{"username":"a","password":"b"}"#)
            #expect(response.status == 503)
            #expect(response.code == "busy")
            #expect(response.headers["retry-after"] != nil)
        }
    }

    @Test func tokensAreNeededEverywhereElse() async throws {
        try await TestServer.run { server in
            let connection = try await server.connect()
            for path in [
                "/api/users?username=a", "/api/conversations", "/api/sync", "/api/presence/nodes",
                "/api/presence/183851d1-5e40-56cd-99d1-e435bd09f7bc", "/api/settings", "/api/devices",
            ] {
                let response = try await connection.call("GET", path)
                #expect(response.status == 401, "\(path)")
                #expect(response.headers["www-authenticate"] == "Bearer")
                #expect(try await connection.call("GET", path, token: "a.b.c").status == 401)
            }
        }
    }

    /// Of HTTP calls and of WebSockets, whose upgrade is refused before there is a session.
    @Test func aTokenThatIsOverOrChangedIsRefused() async throws {
        try await TestServer.run { server in
            let user = try await server.user("alice")
            func statuses(_ token: String) async throws -> [Int] {
                let call = try await server.connect().call("GET", "/api/conversations", token: token)
                let connection = try await server.connect()
                try await connection.send(TestUpgrade.request(user: "\(user.id)", protocols: token))
                return [call.status, try await connection.response().status]
            }
            let parts = user.token.split(separator: ".").map(String.init)
            for algorithm in ["none", "HS512", "RS256"] {
                let text = #"{"alg":"\#(algorithm)","typ":"at+jwt","kid":"key-1"}"#
                let header = Base64URL.encode(Array(text.utf8))
                #expect(try await statuses("\(header).\(parts[1]).\(parts[2])") == [401, 401], "\(algorithm)")
                #expect(try await statuses("\(header).\(parts[1]).") == [401, 401], "\(algorithm), unsigned")
            }
            #expect(try await statuses(user.token) == [200, 101])
            let lifetime = Int64(server.node.configuration.security.tokenLifetimeSeconds)
            server.node.state.withLockedValue { $0.wall += (lifetime + 1) * 1_000_000 }
            #expect(try await statuses(user.token) == [401, 401])
        }
    }

    @Test func aTokenThatCannotBeCheckedDoesNotWork() async throws {
        try await TestServer.run { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            func call(_ token: String) async throws -> Int {
                try await connection.call("GET", "/api/conversations", token: token).status
            }
            #expect(try await call(bob.token) == 200)
            server.node.state.withLockedValue {
                $0.accounts[bob.id]?.disabled = true
                $0.wall += 2_000_000
                $0.onRead = { if $0.read is AccountRead { .failure(.unavailable) } else { nil } }
            }
            #expect(try await [call(alice.token), call(bob.token)] == [503, 503])
            server.node.state.withLockedValue { $0.onRead = { _ in nil } }
            #expect(try await [call(alice.token), call(bob.token)] == [200, 401])
        }
    }

    /// A token that a disabled account does not revoke is newer than what the node knows of that account.
    @Test(arguments: [(true, true, "disabled"), (true, false, nil), (false, true, "revoked")])
    func onlyARevokedTokenGetsAReason(isDisabled: Bool, isRevoked: Bool, reason: String?) async throws {
        try await TestServer.run { server in
            let bob = try await server.user("bob")
            server.node.state.withLockedValue {
                $0.accounts[bob.id]?.disabled = isDisabled
                if isRevoked { $0.accounts[bob.id]?.revocations.revokeAll() }
                $0.wall += 2_000_000
            }
            let response = try await server.connect().call("GET", "/api/me", token: bob.token)
            #expect(response.status == 401 && response.code == "unauthorized")
            #expect(response.object["reason"] as? String == reason)
        }
    }

    @Test func theLastKnownAccountAdmitsOnlyCallsThatRead() async throws {
        try await TestServer.run { server in
            let (alice, bob) = (try await server.user("alice"), try await server.user("bob"))
            let cyd = try await server.user("cyd")
            let connection = try await server.connect()
            server.node.state.withLockedValue {
                $0.accounts[bob.id]?.disabled = true
                $0.accounts[cyd.id]?.revocations.revokeAll()
                $0.wall += 2_000_000
                $0.onRead = { if $0.read is AccountRead { .failure(.unavailable) } else { nil } }
                ($0.hasSurvivors, $0.proposals) = (true, [])
            }
            for (user, status) in [(alice, 200), (bob, 401), (cyd, 401)] {
                #expect(try await connection.call("GET", "/api/conversations", token: user.token).status == status)
            }
            for path in ["/api/conversations", "/api/logout"] {
                let answer = try await connection.call("POST", path, token: alice.token, body: #"{"type":"group"}"#)
                #expect(answer.status == 503, "\(path)")
            }
            #expect(server.node.state.withLockedValue { $0.proposals.isEmpty })
        }
    }

    @Test func aDisabledAccountsTokenIsRefusedWithinASecond() async throws {
        try await TestServer.run { server in
            let user = try await server.user("alice")
            let connection = try await server.connect()
            #expect(try await connection.call("GET", "/api/conversations", token: user.token).status == 200)
            server.node.state.withLockedValue {
                $0.accounts[user.id]?.disabled = true
                $0.wall += 1_000_000
            }
            #expect(try await connection.call("GET", "/api/conversations", token: user.token).status == 401)
        }
    }
}
