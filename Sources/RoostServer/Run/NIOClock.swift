internal import Foundation
internal import NIOConcurrencyHelpers
package import NIOCore
package import RoostNode

/// The machine's clocks and an event loop's timers.
package final class NIOClock: NodeClock {
    private let loop: any EventLoop
    private let origin = nanoseconds(CLOCK_BOOTTIME)

    package init(loop: any EventLoop) { self.loop = loop }

    /// Nanoseconds since this clock was created, including suspended time (`CLOCK_BOOTTIME`).
    package func now() -> UInt64 { UInt64(max(0, nanoseconds(CLOCK_BOOTTIME) - origin)) + 1 }

    package func wall() -> Int64 { nanoseconds(CLOCK_REALTIME) / 1_000 }

    package func soon(_ body: @escaping @Sendable () -> Void) { loop.execute(body) }

    @discardableResult
    package func schedule(after: UInt64, _ body: @escaping @Sendable () -> Void) -> any ScheduledTimer {
        guard after > 0 else {
            let timer = ImmediateTimer()
            loop.execute { if !timer.isCancelled { body() } }
            return timer
        }
        let bounded = Int64(min(after, UInt64(Int64.max / 2)))
        return LoopTimer(task: loop.scheduleTask(in: .nanoseconds(bounded), body))
    }
}

private func nanoseconds(_ clock: clockid_t) -> Int64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return Int64(time.tv_sec) &* 1_000_000_000 &+ Int64(time.tv_nsec)
}

private struct LoopTimer: ScheduledTimer {
    let task: Scheduled<Void>
    func cancel() { task.cancel() }
}

/// Runs in the loop's next round, which is cheaper than a timer.
private final class ImmediateTimer: ScheduledTimer {
    private let cancelled = NIOLockedValueBox(false)
    var isCancelled: Bool { cancelled.withLockedValue { $0 } }
    func cancel() { cancelled.withLockedValue { $0 = true } }
}
