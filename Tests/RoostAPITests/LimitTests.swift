import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOHTTP1
import RoostModel
import RoostNode
import Testing

@testable import RoostAPI
@testable import RoostChat
@testable import RoostHTTPServer
@testable import RoostServerTesting

/// What one address, one user or one who guesses may do. The fake node's clock stands still unless a test moves it.
@Suite(.timeLimit(.minutes(5))) struct LimitTests {
    private func login(_ server: TestServer, _ name: String, _ password: String) async throws -> TestResponse {
        try await server.connect().call(
            "POST", "/api/login", body: #"{"username":"\#(name)","password":"\#(password)"}"#)
    }

    private func register(_ server: TestServer, _ name: String, _ password: String = "right") async throws
        -> TestResponse
    {
        try await server.connect().call(
            "POST", "/api/register", body: #"{"username":"\#(name)","password":"\#(password)"}"#)
    }

    private func pass(_ seconds: Int64, at server: TestServer) {
        server.node.state.withLockedValue { $0.wall += seconds * 1_000_000 }
    }

    /// Wrong passwords end in 429, before anything is hashed, for this name alone; and end again.
    @Test func guessingCostsTheOneWhoGuesses() async throws {
        let node = FakeNode { $0.limits.failedLoginsPerMinute = 3 }
        try await TestServer.run(node: node) { server in
            _ = try await register(server, "alice")
            _ = try await register(server, "bob")
            for _ in 0..<3 { #expect(try await login(server, "alice", "wrong").status == 401) }
            let refused = try await login(server, "alice", "right")
            #expect(refused.status == 429 && refused.code == "rate_limited" && refused.headers["retry-after"] == "20")
            #expect(try await login(server, "bob", "right").status == 200)
            // One that does not exist is guarded alike.
            for _ in 0..<3 { #expect(try await login(server, "eve", "wrong").status == 401) }
            #expect(try await login(server, "eve", "wrong").status == 429)
            pass(20, at: server)
            #expect(try await login(server, "alice", "right").status == 200)
            #expect(try await login(server, "alice", "right").status == 200)
        }
    }

    /// Whoever comes after a guesser, at the same address, waits a moment and is let in with the right password.
    @Test func guessesOfOthersKeepNobodyOut() async throws {
        let node = FakeNode { $0.limits.failedLoginsPerMinute = 100 }
        try await TestServer.run(node: node) { server in
            _ = try await register(server, "alice")
            // The fake node's clock stands still: they come at one moment.
            for _ in 0..<100 { #expect(try await login(server, "alice", "wrong").status == 401) }
            #expect(try await login(server, "alice", "right").status == 200)
        }
    }

    /// A device that has been in before is known by its token, and its guesses are its own.
    @Test func aFormerTokenIsNotCountedWithOthers() async throws {
        let node = FakeNode { $0.limits.failedLoginsPerMinute = 3 }
        try await TestServer.run(node: node) { server in
            _ = try await register(server, "alice")
            _ = try await register(server, "bob")
            let token = try #require(try await login(server, "alice", "right").object["access_token"] as? String)
            let others = try #require(try await login(server, "bob", "right").object["access_token"] as? String)
            for _ in 0..<3 { #expect(try await login(server, "alice", "wrong").status == 401) }
            pass(Int64(node.configuration.security.tokenLifetimeSeconds) - 1, at: server)
            for _ in 0..<3 { #expect(try await login(server, "alice", "wrong").status == 401) }
            pass(2, at: server)
            func again(_ token: String, _ password: String) async throws -> Int {
                let body = #"{"username":"alice","password":"\#(password)"}"#
                return try await server.connect().call("POST", "/api/login", token: token, body: body).status
            }
            #expect(try await login(server, "alice", "right").status == 429)
            #expect(try await again(others, "right") == 429, "a token of another account says nothing")
            #expect(try await again(token, "right") == 200, "though it has expired")
            for _ in 0..<3 { #expect(try await again(token, "wrong") == 401) }
            #expect(try await again(token, "right") == 429, "who has a token may not guess on")
        }
    }

    /// Bodies that don't end and answers that nobody reads.
    @Test func aUsersCallsLeaveMemoryForOthers() throws {
        let memory = CallMemory(1_000_000)
        let (alice, bob) = (UserID(foldedUsername: "alice"), UserID(foldedUsername: "bob"))
        var held: [CallMemory.Share?] = []
        for _ in 0..<5 { held.append(try memory.take(100_000, for: alice)) }
        #expect(throws: Problem.self) { try memory.take(100_000, for: alice) }
        #expect(try memory.take(8_192, for: alice) == nil, "small ones are not counted")
        held.append(try memory.take(250_000, for: bob))
        held.removeAll()
        #expect(try memory.take(500_000, for: alice) != nil)
    }

    /// Whoever hears "too much" tries again, and would make a second group.
    @Test func whatWasChangedIsToldHoweverLongTheAnswer() async throws {
        let node = FakeNode { $0.limits.maxHTTPBody = 64 }
        try await TestServer.run(node: node) { server in
            let alice = try await server.user("alice")
            node.state.withLockedValue {
                $0.onPropose = { command in
                    guard let made = command.as(CreateConversationCommand.self) else { return nil }
                    return .conversation(
                        ConversationSnapshot(
                            id: made.id, type: .group, name: String(repeating: "n", count: 20_000), createdAt: 1,
                            lastSeq: 0, memberCount: 0, members: []))
                }
            }
            let answer = try await server.connect().call(
                "POST", "/api/conversations", token: alice.token, body: #"{"type":"group"}"#)
            #expect(answer.status == 200)
        }
    }

    /// Whatever the frames say, and on whatever connection of theirs they came.
    @Test func aUsersFramesHaveARate() {
        let pace = FramePace(messages: 10)
        let (alice, bob) = (UserID(foldedUsername: "alice"), UserID(foldedUsername: "bob"))
        let now = NIODeadline.uptimeNanoseconds(1)
        #expect(pace.rest(of: alice, frames: 49, bytes: 50 << 10, now: now) == nil)
        // A quarter of a second's worth came at once, and four seconds' more.
        #expect(pace.rest(of: alice, frames: 1_600, bytes: 0, now: now) == .seconds(4))
        #expect(pace.rest(of: bob, frames: 99, bytes: 0, now: now) == nil)
        #expect(FramePace(messages: 0).rest(of: alice, frames: 1_000_000, bytes: 0) == nil)
    }

    @Test func framesCarryOnlyAFewTimesTheBytesOfContents() {
        let pace = FramePace(messages: 100, bytes: 128 << 10)
        let alice = UserID(foldedUsername: "alice")
        #expect(pace.rest(of: alice, frames: 4, bytes: 100 << 10) == nil)
        #expect(pace.rest(of: alice, frames: 4, bytes: 256 << 10) != nil)
    }

    @Test func aBurstOfCallsIsSpreadOut() {
        let pace = CallPace(calls: 100)
        let (alice, bob) = (UserID(foldedUsername: "alice"), UserID(foldedUsername: "bob"))
        let now = NIODeadline.uptimeNanoseconds(1)
        for _ in 0..<16 { #expect(pace.take(alice, now: now) == nil) }
        #expect(pace.take(alice, now: now) == 5_000_000)
        pace.charge(alice, calls: 1_000, now: now)
        #expect(pace.take(alice, now: now) == 325_000_000)
        #expect(pace.take(bob, now: now) == nil)
    }

    // MARK: Proxies

    @Test func aProxyOfOursIsBelieved() throws {
        let proxies = try #require(TrustedProxies(["127.0.0.1", "10.0.0.0/8", "fd00::/8"]))
        func caller(_ connection: String, _ headers: String...) throws -> String {
            proxies.caller(by: try address(connection), HTTPHeaders(headers.map { ("X-Forwarded-For", $0) })).text
        }
        #expect(try caller("127.0.0.1", "192.0.2.1") == "192.0.2.1")
        #expect(try caller("::ffff:127.0.0.1", "2001:db8::1") == "2001:db8::1")
        // What the client wrote himself stands first, what our own proxies wrote last.
        #expect(try caller("127.0.0.1", "8.8.8.8, 192.0.2.1 , 10.1.2.3") == "192.0.2.1")
        #expect(try caller("fd12::1", "8.8.8.8", "192.0.2.1,10.1.2.3") == "192.0.2.1")
        #expect(try caller("127.0.0.1", "192.0.2.1:4711") == "192.0.2.1")
        #expect(try caller("127.0.0.1", "[2001:db8::1]:4711") == "2001:db8::1")
        // Nobody else is, and nonsense is nobody.
        #expect(try caller("192.0.2.9", "8.8.8.8") == "192.0.2.9")
        #expect(try caller("127.0.0.2", "8.8.8.8") == "127.0.0.2")
        #expect(try caller("127.0.0.1") == "127.0.0.1")
        #expect(try caller("127.0.0.1", "8.8.8.8, unknown") == "127.0.0.1")
        #expect(try caller("127.0.0.1", "10.1.1.1") == "10.1.1.1")
        for wrong in ["", "10.0.0.0/33", "10.0.0.0/", "proxy.example", "::/129", "10.0.0.0/8/8"] {
            #expect(TrustedProxies([wrong]) == nil, "\(wrong)")
        }
        for (network, inside, outside) in [
            ("0.0.0.0/0", "8.8.8.8", "2001:db8::1"), ("2001:db8::/64", "2001:db8::8000:0:0:0", "2001:db8:0:1::"),
            ("2001:db8::/65", "2001:db8::ffff", "2001:db8::8000:0:0:0"), ("10.1.0.0/15", "10.0.0.1", "10.2.0.1"),
        ] {
            let one = try #require(TrustedProxies([network]))
            let (a, b) = (try address(inside), try address(outside))
            #expect(one.contains(a) && !one.contains(b), "\(network)")
        }
    }

    /// Behind a proxy each client has their own rates, on loopback too.
    @Test func clientsOfAProxyAreToldApart() async throws {
        let node = FakeNode {
            $0.limits.registrationsPerMinuteAddress = 1
            $0.limits.handshakesPerSecondAddress = 1
            $0.limits.limitLoopback = 1
            $0.security.trustedProxies = ["127.0.0.1"]
        }
        try await TestServer.run(node: node) { server in
            func register(_ name: String, from address: String) async throws -> Int {
                let body = #"{"username":"\#(name)","password":"right"}"#
                let connection = try await server.connect()
                try await connection.send(
                    "POST /api/register HTTP/1.1\r\nhost: x\r\nx-forwarded-for: \(address)\r\n"
                        + "content-length: \(body.utf8.count)\r\n\r\n\(body)")
                return try await connection.response().status
            }
            let first = try await register("a", from: "192.0.2.1")
            #expect(first == 200)
            #expect(try await register("b", from: "192.0.2.1") == 429)
            for number in 2..<9 { #expect(try await register("b\(number)", from: "192.0.2.\(number)") == 200) }
        }
    }

    @Test func loginsAndRegistrationsOfAnAddress() async throws {
        let node = FakeNode {
            $0.limits.loginsPerMinuteAddress = 2
            $0.limits.registrationsPerMinuteAddress = 1
            $0.limits.limitLoopback = 1
        }
        try await TestServer.run(node: node) { server in
            #expect(try await register(server, "alice").status == 200)
            let refused = try await register(server, "bob")
            #expect(refused.status == 429 && refused.headers["retry-after"] == "60")
            for _ in 0..<2 { #expect(try await login(server, "alice", "right").status == 200) }
            #expect(try await login(server, "alice", "right").status == 429)
            pass(60, at: server)
            #expect(try await register(server, "bob").status == 200)
            #expect(try await login(server, "alice", "right").status == 200)
        }
    }

    /// Behind a proxy on the same machine all clients have its address.
    @Test func loopbackIsNotLimitedByAddress() async throws {
        let node = FakeNode {
            $0.limits.loginsPerMinuteAddress = 1
            $0.limits.registrationsPerMinuteAddress = 1
            $0.limits.handshakesPerSecondAddress = 1
            $0.limits.maxConnectionsPerAddress = 1
        }
        try await TestServer.run(node: node) { server in
            for name in ["a", "b", "c"] {
                let registered = try await register(server, name)
                let loggedIn = try await login(server, name, "right")
                #expect(registered.status == 200 && loggedIn.status == 200)
            }
        }
    }

    @Test func callsOfAUser() async throws {
        let node = FakeNode {
            $0.limits.callsPerSecondUser = 1
            // Of which a call is held for a fifth.
            $0.timing.httpTimeoutMilliseconds = 1_000
        }
        try await TestServer.run(node: node) { server in
            let alice = try await server.user("alice")
            let bob = try await server.user("bob")
            let connection = try await server.connect()
            for _ in 0..<10 {
                #expect(try await connection.call("GET", "/api/conversations", token: alice.token).status == 200)
            }
            let refused = try await connection.call("GET", "/api/conversations", token: alice.token)
            #expect(refused.status == 429 && refused.headers["retry-after"] == "1")
            #expect(try await connection.call("GET", "/api/conversations", token: bob.token).status == 200)
        }
    }

    @Test func shortPasswordsAreRefusedWhereTheClusterSaysSo() async throws {
        let node = FakeNode { $0.limits.passwordMin = 8 }
        try await TestServer.run(node: node) { server in
            let refused = try await register(server, "alice", "1234567")
            #expect(refused.status == 400 && refused.text.contains("8 characters"))
            #expect(try await register(server, "alice", "ÄÖÜ45678").status == 200)
        }
    }

    // MARK: Connections

    private func gate(_ perAddress: Int, _ newPerSecond: Int = 0, total: Int = 100) -> ConnectionGate {
        var limits = ConnectionLimits(total: total)
        limits.perAddress = perAddress
        limits.newPerSecond = newPerSecond
        return ConnectionGate(limits: limits)
    }

    private func address(_ text: String) throws -> ClientAddress {
        ClientAddress(try SocketAddress(ipAddress: text, port: 9))
    }

    @Test func connectionsOfOneAddress() throws {
        let gate = gate(2, total: 3)
        let (a, b) = (try address("192.0.2.1"), try address("192.0.2.2"))
        #expect(gate.enter(a, now: 1) == .entered && gate.enter(a, now: 1) == .entered)
        guard case .refused(let seconds) = gate.enter(a, now: 1) else {
            Issue.record("a third of the same address")
            return
        }
        #expect((3...12).contains(seconds))
        #expect(gate.enter(b, now: 1) == .entered)
        // The third in total, whoever comes.
        let third = try address("192.0.2.3")
        #expect(gate.enter(third, now: 1) != .entered && gate.open == 3)
        gate.leave(a)
        #expect(gate.enter(a, now: 1) == .entered)
        for address in [a, a, b] { gate.leave(address) }
        #expect(gate.open == 0)
    }

    @Test func newConnectionsOfOneAddress() throws {
        let gate = gate(0, 2)
        let a = try address("2001:db8::1")
        let second: UInt64 = 1_000_000_000
        for _ in 0..<10 { #expect(gate.enter(a, now: second) == .entered) }
        #expect(gate.enter(a, now: second) == .refused(retryAfter: 1))
        // The whole /64 is one.
        let (near, far) = (try address("2001:db8::ffff:1"), try address("2001:db8:0:1::1"))
        #expect(gate.enter(near, now: second) == .refused(retryAfter: 1))
        #expect(gate.enter(far, now: second) == .entered)
        #expect(gate.enter(a, now: 2 * second) == .entered)
    }

    /// Beyond a limit, where it takes a handshake to say so.
    @Test func refusalsAreBoundedInNumberAndRate() throws {
        let gate = gate(0)
        let second: UInt64 = 1_000_000_000
        for _ in 0..<64 { #expect(gate.beginRefusal(now: second)) }
        #expect(!gate.beginRefusal(now: 9 * second))
        for _ in 0..<64 { gate.endRefusal() }
        #expect(!gate.beginRefusal(now: second) && gate.beginRefusal(now: second + second / 64))
        #expect(gate.open == 0)
    }

    @Test func addressesAreWhatTheyAre() throws {
        for text in ["127.8.9.1", "::1", "::ffff:127.0.0.1"] {
            #expect(try address(text).isLoopback, "\(text)")
        }
        for text in ["128.0.0.1", "::2", "fe80::1"] {
            #expect(try !address(text).isLoopback, "\(text)")
        }
        #expect(try address("::ffff:192.0.2.1") == address("192.0.2.1"))
        #expect(try address("192.0.2.1") != address("192.0.2.2"))
    }

    /// Over a socket: refused with 503 and `Retry-After` before anything is read.
    @Test func tooManyOfAnAddressAreTurnedAway() async throws {
        let node = FakeNode {
            $0.limits.maxConnectionsPerAddress = 1
            $0.limits.limitLoopback = 1
        }
        try await TestServer.run(node: node) { server in
            let first = try await server.connect()
            #expect(try await first.call("GET", "/api/none").status == 404)
            let second = try await server.connect()
            let refused = try await second.response()
            #expect(refused.status == 503 && refused.headers["retry-after"] != nil)
        }
    }

    // MARK: Operators

    @Test func operatorsAreToldApart() {
        let tokens = AdminTokens([("adam", "0123456789abcdef"), ("eve", "fedcba9876543210")], own: "own")
        for isLocal in [true, false] {
            #expect(tokens.name(of: "fedcba9876543210", isLocal: isLocal) == "eve")
            #expect(tokens.name(of: "0123456789abcdeX", isLocal: isLocal) == nil)
            #expect(tokens.name(of: "", isLocal: isLocal) == nil)
            #expect(tokens.name(of: "own", isLocal: isLocal) == (isLocal ? "loopback" : nil))
            // Nothing opens the port by being empty.
            #expect(AdminTokens([], own: nil).name(of: "", isLocal: isLocal) == nil)
        }
    }

    @Test func whoDidWhatIsOneLine() async throws {
        let log = LogLines()
        let logger = Logger(label: "audit") { _ in log }
        try await TestServer.run(node: .withAdminToken("fedcba9876543210", of: "eve"), logger: logger) { server in
            let admin = try await server.connectAdmin()
            let user = try await server.user("alice")
            let token = "fedcba9876543210"
            _ = try await admin.call("GET", "/admin/users", token: token)
            #expect(log.all.isEmpty, "looking changes nothing")
            _ = try await admin.call("POST", "/admin/users/\(user.id)/disable", token: token)
            _ = try await admin.call(
                "POST", "/admin/users", token: token, body: #"{"username":"zoe","password":"secret words"}"#)
            _ = try await admin.call("POST", "/admin/users/\(UserID(foldedUsername: "no"))/disable", token: token)
            _ = try await admin.call("GET", "/admin/cluster", token: "guess")
            let lines = log.all
            #expect(lines.map { $0["by"] } == ["eve", "eve", "eve", "unknown"])
            #expect(lines.map { $0["status"] } == ["200", "200", "404", "401"])
            #expect(lines.map { $0["from"] } == Array(repeating: "127.0.0.1", count: 4))
            #expect(lines.first?["path"] == "/admin/users/\(user.id)/disable" && lines.first?["method"] == "POST")
            #expect(lines[1]["what"] == "username=zoe role=user")
            #expect(!lines.contains { $0.values.contains { $0.contains("secret") || $0.contains("guess") } })
        }
    }
}
