import Foundation
import NIOCore
import NIOPosix
import RoostCLI
import RoostClient
import RoostCore
import RoostHTTPClient
import RoostModel
import Synchronization

@testable import RoostLab

/// Tools for attacks: separate source addresses, HTTP calls and raw sockets.
///
/// Everything runs on one low-priority thread, because real attackers bring their own machines.
final class Attacker: Sendable {
    /// Loopback is 127.0.0.0/8: these are not that of the ordinary users, and limits by address hold for each of them.
    private static let addresses = (1...32).map { "127.0.1.\($0)" }
    /// The default number of partitions.
    private static let partitions = 32

    let nodes: [LocalCluster.Node]
    /// Ids of ordinary users, as anybody may learn them.
    let others: [UserID]
    private let thread: MultiThreadedEventLoopGroup
    private let http: [HTTPClient]
    private let accounts = Atomic<Int>(0)
    private let outcomes = Mutex<[String: Int]>([:])

    init(nodes: [LocalCluster.Node], others: [UserID], competes: Bool) {
        self.nodes = nodes
        self.others = others
        thread = MultiThreadedEventLoopGroup(numberOfThreads: 1)
        thread.next().execute {
            guard !competes else { return }
            // SCHED_IDLE, which Glibc's module does not name: it runs where nobody else wants to.
            var parameter = sched_param()
            _ = sched_setscheduler(0, 5, &parameter)
        }
        var options = HTTPClient.Options()
        options.maxCallsPerOrigin = 4_096
        options.maxIdleConnections = 4_096
        let loop = thread.next()
        http = Self.addresses.map { address in
            options.localAddress = try? SocketAddress(ipAddress: address, port: 0)
            return HTTPClient(on: loop, options: options)
        }
    }

    func shutDown() async {
        for client in http { await client.shutdown() }
        try? await thread.shutdownGracefully()
    }

    /// What came of it, most frequent first: `200 × 1204, 429 × 33`.
    var outcome: String {
        outcomes.withLock { $0 }.sorted { ($1.value, $0.key) < ($0.value, $1.key) }
            .map { "\($0.key) × \($0.value)" }.joined(separator: ", ")
    }

    func note(_ outcome: String) { outcomes.withLock { $0[outcome, default: 0] += 1 } }

    // MARK: At work

    func prepare(_ attack: Attack) async throws -> Attack.Step {
        let step = try await withTaskExecutorPreference(LoopExecutor(thread.next())) { try await attack.prepare(self) }
        outcomes.withLock { $0 = [:] }
        return step
    }

    /// - Returns: after `seconds`, when all callers have gone and their connections are closed.
    func perform(_ step: @escaping Attack.Step, callers: Int, seconds: Double) async {
        await withTaskExecutorPreference(LoopExecutor(thread.next())) {
            await withTaskGroup(of: Void.self) { group in
                for caller in 0..<callers {
                    group.addTask {
                        while !Task.isCancelled {
                            do {
                                try await step(caller)
                            } catch {
                                // Pause, so that failures do not spin.
                                try? await Task.sleep(for: .milliseconds(10))
                            }
                        }
                    }
                }
                try? await Task.sleep(for: .seconds(seconds))
                group.cancelAll()
            }
        }
    }

    // MARK: What they need

    /// - Parameters:
    ///   - node: any number; they are taken in turns.
    ///   - address: the same.
    func client(at node: Int, from address: Int = 0) -> RoostClient {
        let port = nodes[node % nodes.count].clientPort
        return RoostClient(
            server: ServerAddress(host: "127.0.0.1", port: port), http: http[address % Self.addresses.count])
    }

    /// A new account that only exists: each address may make 60 a minute at each node.
    func stranger() async throws -> (name: String, id: UserID) {
        try await BenchUsers.again {
            // Another name with each attempt: one whose answer was lost may have taken the last.
            let number = accounts.wrappingAdd(1, ordering: .relaxed).newValue
            let name = "eve-\(number)"
            let client = client(at: number, from: number / nodes.count)
            return (name, try await client.register(username: name, password: BenchUsers.password).userID)
        }
    }

    func account() async throws -> BenchUser {
        let (name, id) = try await stranger()
        let token = try await BenchUsers.again {
            try await client(at: 0).login(Credentials(username: name, password: BenchUsers.password))
        }
        return BenchUser(username: name, userID: id.description, token: token.token)
    }

    /// - Parameter partition: where it is to be; nil: anywhere.
    func group(
        of owner: BenchUser, with users: [UserID], at node: Int = 0, in partition: PartitionID? = nil
    ) async throws -> ConversationID {
        var id = ConversationID(ClientIDs.uuid())
        while let partition, PartitionID(of: id.uuid, count: Self.partitions) != partition {
            id = ConversationID(ClientIDs.uuid())
        }
        let chosen = id
        return try await BenchUsers.again {
            try await client(at: node).createConversation(
                type: .group, name: "eve's", users: users, id: chosen, token: owner.token)
        }.id
    }

    /// Stores messages of the given size before the attack.
    func fill(_ conversation: ConversationID, of user: BenchUser, messages: Int, bytes: Int) async throws {
        let message = HostileSession.message(to: conversation, bytes: bytes)
        try await session(of: user, device: "fill", at: 0) { session in
            for sent in stride(from: 0, to: messages, by: 100) {
                let batch = min(100, messages - sent)
                try await session.say(Array(repeating: message, count: batch))
                while session.answers < sent + batch { try await Task.sleep(for: .milliseconds(5)) }
            }
        }
    }

    // MARK: What they do

    /// Any answer will do.
    func call(
        _ method: String, _ target: String, as user: BenchUser?, _ body: String? = nil, at node: Int,
        from address: Int = 0
    ) async throws {
        do {
            let answer = try await client(at: node, from: address).call(
                method, target, token: user?.token, body: body.map { Array($0.utf8) })
            note(String(answer.status))
        } catch {
            if !Task.isCancelled { note("no answer") }
            throw error
        }
    }

    /// A connection that says these bytes and nothing more, until the node ends it or the task is cancelled.
    func hold(
        _ bytes: ByteBuffer, at port: KeyPath<LocalCluster.Node, Int>, of node: Int, from address: Int = 0,
        reads: Bool = true
    ) async throws {
        let source = try SocketAddress(ipAddress: Self.addresses[address % Self.addresses.count], port: 0)
        let channel = try await ClientBootstrap(group: thread).bind(to: source)
            .channelOption(.autoRead, value: reads)
            .connect(host: "127.0.0.1", port: nodes[node % nodes.count][keyPath: port]).get()
        note("connection")
        try await withTaskCancellationHandler {
            try await channel.writeAndFlush(bytes).get()
            try await channel.closeFuture.get()
        } onCancel: {
            channel.close(promise: nil)
        }
    }

    /// A session for as long as `body` runs. Its socket is closed when the task is cancelled.
    func session(
        of user: BenchUser, device: String, query: String = "", at node: Int,
        _ body: (HostileSession) async throws -> Void
    ) async throws {
        let request = DialRequest(
            server: ServerAddress(host: "127.0.0.1", port: nodes[node % nodes.count].clientPort),
            target: "/api/ws/\(user.userID)?device_id=\(device)\(query)", protocols: "roost.v1, \(user.token)",
            localAddress: Self.addresses[0])
        let session = HostileSession()
        do {
            let channel = try await WebSocketDialer.dial(request, on: thread.next(), delegate: session).get()
            session.opened(channel)
        } catch {
            if case .refused(let status, _, _)? = error as? DialError { note("refused \(status)") }
            throw error
        }
        note("session")
        try await session.whileOpen { try await body(session) }
    }

    /// Sends the frames over and over: with a pause, or as fast as the socket takes them.
    func flood(
        _ frames: [ByteBuffer], as user: BenchUser, device: String, query: String = "", at node: Int,
        pause: Duration? = nil
    ) async throws {
        try await session(of: user, device: device, query: query, at: node) { session in
            while !Task.isCancelled {
                try await session.say(frames)
                if let pause { try await Task.sleep(for: pause) }
            }
        }
    }
}
