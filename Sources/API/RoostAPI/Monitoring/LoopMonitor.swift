internal import NIOConcurrencyHelpers
package import NIOCore

/// Measures the lag of the core event loop with a task that is due every 100 ms.
package final class LoopMonitor: Sendable {
    private static let interval = TimeAmount.milliseconds(100)

    private struct Lag {
        var last: Int64 = 0
        /// The worst since the last `take`.
        var worst: Int64 = 0
        /// A ring buffer of the last 5 seconds.
        var recent = [Int64](repeating: 0, count: 50)
        var next = 0
    }
    private let lag = NIOLockedValueBox(Lag())
    private let task = NIOLockedValueBox<RepeatedTask?>(nil)

    package func start(on loop: any EventLoop) {
        let due = NIOLockedValueBox(NIODeadline.now() + Self.interval)
        let repeated = loop.scheduleRepeatedTask(initialDelay: Self.interval, delay: Self.interval) { [lag] _ in
            let now = NIODeadline.now()
            let late = due.withLockedValue { due in
                defer { due = now + Self.interval }
                return max(0, (now - due).nanoseconds)
            }
            lag.withLockedValue {
                $0.last = late
                $0.worst = max($0.worst, late)
                $0.recent[$0.next] = late
                $0.next = ($0.next + 1) % $0.recent.count
            }
        }
        task.withLockedValue { $0 = repeated }
    }

    package func stop() {
        task.withLockedValue { $0?.cancel() }
    }

    /// In seconds. Resets `worst`.
    package func take() -> (last: Double, worst: Double) {
        lag.withLockedValue { lag in
            defer { lag.worst = lag.last }
            return (Double(lag.last) / 1e9, Double(lag.worst) / 1e9)
        }
    }

    /// In seconds, with the worst of the last 5 seconds. Resets nothing.
    package func recent() -> (last: Double, worst: Double) {
        lag.withLockedValue { (Double($0.last) / 1e9, Double($0.recent.max() ?? 0) / 1e9) }
    }
}
