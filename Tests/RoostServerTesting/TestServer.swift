import Logging
import NIOConcurrencyHelpers
import NIOCore
import NIOPosix
import RoostChat
import RoostModel
import RoostNode

@testable import RoostAPI
@testable import RoostHTTPServer
@testable import RoostOperations
@testable import RoostSystem

/// A client port and an admin port on loopback, in front of a fake node.
struct TestServer {
    /// The token that a real node has in its data directory.
    static let ownToken: String = "the-node's-own-token"

    let node: FakeNode
    /// Where sessions live.
    let core: any EventLoop
    let services: Services
    let client: HTTPListener
    let admin: HTTPListener
    private let connections = NIOLockedValueBox<[TestConnection]>([])

    var tokens: TokenAuthority { services.tokens }
    var passwords: PasswordHasher { services.accounts.passwords }

    /// - Parameter separateCore: the sessions' event loop is another than the sockets'.
    static func run(
        node: FakeNode = FakeNode(), separateCore: Bool = false, limits: HTTPLimits = .patient(),
        maxConnections: Int = 100,
        refusals: Int = 64, tls: ListenerTLS? = nil, web: WebSource = .program,
        outbound: any OutboundHTTP = OutboundClient(),
        logger: Logger = Logger(label: "test") { _ in SwiftLogNoOpLogHandler() },
        _ body: (TestServer) async throws -> Void
    ) async throws {
        TestProcess.prepare()
        let group = TestProcess.eventLoops(separateCore ? 2 : 1)
        let loop = group.next()
        let core = separateCore ? group.next() : loop
        var connections = ConnectionLimits(node.configuration.limits)
        connections.total = maxConnections
        connections.refusals = refusals
        let log = RecentLog()
        let services = Services(
            node: node, features: ServerFeature.all, dataDirectory: "/nonexistent", core: core, outbound: outbound,
            certificates: nil, log: log, logger: log.attached(to: logger))
        let routes = RouteTable(try ServerFeature.parts(with: services)).routes
        let security = node.configuration.security
        let client = try await HTTPListener(
            HTTPPort(
                host: "127.0.0.1", number: 0, limits: limits, connections: connections,
                proxies: TrustedProxies(security.trustedProxies) ?? TrustedProxies(),
                origins: CrossOrigin(security.allowedOrigins), tls: tls),
            on: loop, service: ClientAPI(routes, services, web: web))
        var adminConnections = ConnectionLimits(admin: node.configuration.limits)
        adminConnections.total = 16
        let admin = try await HTTPListener(
            HTTPPort(host: "127.0.0.1", number: 0, limits: limits, connections: adminConnections), on: loop,
            service: AdminAPI(routes, services, web: web, ownToken: ownToken))
        let server = TestServer(
            node: node, core: core, services: services, client: client, admin: admin)
        do {
            try await body(server)
        } catch {
            await server.stop()
            throw error
        }
        await server.stop()
    }

    private func stop() async {
        await client.stop()
        await admin.stop()
        for connection in connections.value { await connection.close() }
        await passwords.stop()
    }

    func connect() async throws -> TestConnection { try await connect(to: client) }

    /// Connects as an operator on the node's machine: a `call` without a token of its own sends the node's.
    func connectAdmin() async throws -> TestConnection {
        let connection = try await connect(to: admin)
        connection.defaultToken.withLockedValue { $0 = Self.ownToken }
        return connection
    }

    /// Connects to the admin port as another user of the machine, who has no token.
    func connectStranger() async throws -> TestConnection { try await connect(to: admin) }

    private func connect(to listener: HTTPListener) async throws -> TestConnection {
        let connection = try await TestConnection.connect(port: listener.port)
        connections.withLockedValue { $0.append(connection) }
        return connection
    }

    /// An account that is there without a registration, and a token for it.
    func user(_ name: String, role: AccountRole = .user) async throws -> (id: UserID, token: String) {
        let id = try requireUser(name)
        node.state.withLockedValue {
            $0.accounts[id] = AccountRecord(user: id, username: name, passwordHash: "", role: role, createdAt: 1)
        }
        return (id, try await token(of: id))
    }

    /// Another token for an account that is there.
    func token(of id: UserID, device: DeviceID? = nil) async throws -> String {
        guard let account = node.state.withLockedValue({ $0.accounts[id] }) else { throw Problem(.unknownUser) }
        return try await tokens.issue(to: account, role: account.role, origin: .login, device: device).token
    }

    private func requireUser(_ name: String) throws -> UserID {
        guard let id = UsernameRules.userID(of: name) else { throw Problem.invalid("name") }
        return id
    }
}

extension HTTPLimits {
    /// Of tests whose subject is no timeout: services share the threads of the pool with all other tests.
    static func patient() -> HTTPLimits {
        var limits = HTTPLimits(headMilliseconds: 300_000)
        limits.answerMilliseconds = 300_000
        limits.bodyMilliseconds = 300_000
        limits.writeMilliseconds = 300_000
        return limits
    }
}

/// As a node begins: all tests run at once, with more descriptors than the usual limit.
enum TestProcess {
    private static let prepared: Void = ProcessSetup.apply()
    static func prepare() { prepared }

    /// Like a node's, they run until the process ends. Cancelled calls and lookups of host names come back to their
    /// loop after a test is over, and NIO forbids that once the loop is shut down.
    static func eventLoops(_ count: Int) -> MultiThreadedEventLoopGroup { .init(numberOfThreads: count) }
}

extension FakeNode {
    /// With an admin port that is set up for other machines, and so needs a token.
    static func withAdminToken(_ token: String, of name: String) -> FakeNode {
        FakeNode {
            $0.security.adminHost = "0.0.0.0"
            $0.security.adminTokens = [.init(name: name, token: token)]
        }
    }
}
