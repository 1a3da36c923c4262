import Histogram
import NIOCore
import NIOPosix
import RoostCLI
import RoostClient
import RoostModel
import Synchronization

@testable import RoostLab

/// An ordinary user with an ordinary app: logs in, connects, looks at lists, history and who is online, now and then. What one
/// node refuses is asked of the next.
final class Bystander: Sendable {
    private enum Errand: String, CaseIterable {
        case login, session, conversations, history, presence
    }

    struct Figures: Sendable {
        /// Until it worked, in microseconds.
        var took = Histogram<UInt64>(numberOfSignificantValueDigits: .three)
        /// What did not work while anybody would wait for it.
        var failures: [String] = []

        mutating func add(_ other: Figures) {
            took.add(other.took)
            failures += other.failures
        }
    }

    private static let pause = Duration.milliseconds(500)
    private static let patienceSeconds = 10.0

    private let settings: BenchSettings
    private let clients: [RoostClient]
    private let figures = Mutex(Figures())

    /// The first receiver of the load, on another device.
    init(_ settings: BenchSettings) throws {
        self.settings = settings
        clients = try RoostClient.each(of: settings.servers)
    }

    /// Until its task is cancelled.
    func run() async {
        await withTaskGroup(of: Void.self) { group in
            for errand in Errand.allCases { group.addTask { await self.repeatedly(errand) } }
        }
        for client in clients { await client.shutdown() }
    }

    /// Since the last time.
    func take() -> Figures {
        figures.withLock { figures in
            defer { figures = Figures() }
            return figures
        }
    }

    private func repeatedly(_ errand: Errand) async {
        var turn = 0
        while !Task.isCancelled {
            let start = BenchLoop.now
            var failure: String?
            repeat {
                turn += 1
                do {
                    try await perform(errand, at: turn % clients.count)
                    failure = nil
                } catch {
                    failure = "\(errand): \(error)"
                    try? await Task.sleep(for: .milliseconds(200))
                }
            } while failure != nil && !Task.isCancelled && BenchLoop.seconds(since: start) < Self.patienceSeconds
            guard !Task.isCancelled else { return }
            let took = BenchLoop.seconds(since: start)
            if failure == nil, took > Self.patienceSeconds { failure = "\(errand): \(Int(took)) s" }
            figures.withLock { figures in
                _ = figures.took.record(UInt64(took * 1e6))
                if let failure { figures.failures.append(failure) }
            }
            try? await Task.sleep(for: Self.pause)
        }
    }

    private func perform(_ errand: Errand, at node: Int) async throws {
        let user = settings.users[1]
        let client = clients[node]
        switch errand {
        case .login:
            _ = try await client.login(Credentials(username: user.username, password: BenchUsers.password))
        case .session: try await connect(user, at: node)
        case .conversations: _ = try await client.conversations(token: user.token)
        case .history: _ = try await client.history(of: settings.conversations[0], token: user.token)
        case .presence:
            guard let partner = UserID(settings.users[0].userID) else { return }
            _ = try await client.presence(of: partner, token: user.token)
        }
    }

    private func connect(_ user: BenchUser, at node: Int) async throws {
        let request = DialRequest(
            server: settings.servers[node], target: "/api/ws/\(user.userID)?device_id=visitor&start=now",
            protocols: "roost.v1, \(user.token)")
        let deaf = HostileSession()
        let loop = MultiThreadedEventLoopGroup.singleton.next()
        try await WebSocketDialer.dial(request, on: loop, delegate: deaf).get().close()
    }
}
