internal import Foundation
internal import NIOConcurrencyHelpers
internal import NIOHTTP1
internal import NIOPosix
package import RoostCore
package import RoostHTTPServer
internal import RoostSystem

/// Hashes and verifies passwords on its own threads, because each takes tens of milliseconds and must not delay
/// messages. The queue is bounded and fair, so a flood only slows down its sender.
package final class PasswordHasher: Sendable {
    /// An address; on loopback, where all clients of a proxy that names none have the same one, an account.
    package enum Asker: Hashable {
        case address(ClientAddress)
        case account(UserID?)

        package init(_ address: ClientAddress, _ user: UserID?) {
            self = address.limited.isLoopback ? .account(user) : .address(address.limited)
        }
    }

    /// The queue is full.
    static let busy = Problem(
        .serviceUnavailable, "busy", "too many passwords are being checked at the moment", retryAfterSeconds: 2)

    private let pool: NIOThreadPool
    private let logN: Int
    /// The argument is false if the pool is shutting down.
    private let waiting: NIOLockedValueBox<FairQueue<Asker, @Sendable (Bool) -> Void>>
    /// What an unknown user's password is compared with, so that both take the same time.
    private let decoy: PasswordHash

    init(logN: Int, threads: Int, maxQueued: Int) {
        self.logN = logN
        waiting = NIOLockedValueBox(FairQueue(capacity: maxQueued))
        pool = NIOThreadPool(numberOfThreads: max(1, threads))
        decoy = PasswordHash(
            logN: logN, r: 8, p: 1, salt: PasswordHash.randomSalt(), hash: Array(repeating: 0, count: 32))
        pool.start()
    }

    /// The hash as text.
    package func hash(_ password: String, for asker: Asker) async throws -> String {
        let logN = logN
        return try await run(for: asker) {
            try PasswordHash.make(password: password, logN: logN, salt: PasswordHash.randomSalt()).description
        }
    }

    /// False for a hash that is nil or cannot be read, after the same work.
    package func verify(_ password: String, against text: String?, for asker: Asker) async throws -> Bool {
        let stored = text.flatMap { PasswordHash($0) }
        let decoy = decoy
        return try await run(for: asker) { try (stored ?? decoy).matches(password) && stored != nil }
    }

    package func stop() async {
        try? await pool.shutdownGracefully()
    }

    private func run<Value: Sendable>(
        for asker: Asker, _ work: @escaping @Sendable () throws -> Value
    ) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            let check: @Sendable (Bool) -> Void = { isActive in
                continuation.resume(
                    with: Result {
                        guard isActive else { throw CancellationError() }
                        return try work()
                    })
            }
            guard waiting.withLockedValue({ $0.append(check, of: asker) }) != nil else {
                return continuation.resume(throwing: Self.busy)
            }
            // Runs whichever check is next in the fair queue, not necessarily this one.
            pool.submit { [self] state in
                Scheduling.giveWay()
                waiting.withLockedValue { $0.popFirst() }?.element(state == .active)
            }
        }
    }
}
