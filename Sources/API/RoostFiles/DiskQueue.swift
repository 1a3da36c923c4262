internal import Dispatch
internal import NIOConcurrencyHelpers
internal import RoostSystem

/// Runs blocking disk operations one after the other. An operation that hangs cannot be interrupted, so its caller and
/// all who wait behind it get an error instead, and can turn to another node.
final class DiskQueue: Sendable {
    private struct State {
        /// For each operation whose caller is still waiting, a closure that gives the caller an error. The key is the
        /// operation's number.
        var waiting: [Int: @Sendable () -> Void] = [:]
        var lastNumber: Int = 0
        /// The number of ticks for which callers have waited since an operation last ended.
        var ticks: Int = 0

        var isHung: Bool { ticks >= maxTicks }
    }

    /// The disk counts as hung if no operation ends for this many ticks, which are a second each. While a write hangs,
    /// uploads get 503. While a read hangs, downloads come from other nodes.
    static let maxTicks: Int = 10
    static let hung: Disk.Failure = .failed("the disk hangs")

    private let queue: DispatchQueue
    private let state = NIOLockedValueBox(State())

    init(label: String) { queue = DispatchQueue(label: label, qos: .background) }

    var isHung: Bool { state.withLockedValue(\.isHung) }

    /// Queues an operation for which nobody waits.
    func enqueue(_ body: @escaping @Sendable () -> Void) { queue.async(execute: body) }

    /// Runs an operation and returns its result. While the disk hangs, this throws at once. An operation that had
    /// already begun when its caller got the error may still take effect.
    func run<Value: Sendable>(_ body: @escaping @Sendable () throws -> Value) async throws -> Value {
        try await withCheckedThrowingContinuation { continuation in
            let number: Int? = state.withLockedValue { state in
                guard !state.isHung else { return nil }
                state.lastNumber += 1
                state.waiting[state.lastNumber] = { continuation.resume(throwing: Self.hung) }
                return state.lastNumber
            }
            guard let number else { return continuation.resume(throwing: Self.hung) }
            queue.async { [state] in
                let isWanted = state.withLockedValue { $0.waiting[number] != nil }
                let result: Result<Value, any Error> = isWanted ? Result(catching: body) : .failure(Self.hung)
                let isAwaited = state.withLockedValue { state in
                    state.ticks = 0
                    return state.waiting.removeValue(forKey: number) != nil
                }
                if isAwaited { continuation.resume(with: result) }
            }
        }
    }

    /// Call this once a second. The queue counts ticks instead of reading a clock, so that a process that was paused
    /// does not blame the disk.
    func tick() {
        let failures: [@Sendable () -> Void] = state.withLockedValue { state in
            if !state.waiting.isEmpty { state.ticks += 1 }
            return state.isHung ? Array(exchange(&state.waiting, with: [:]).values) : []
        }
        for fail in failures { fail() }
    }
}
