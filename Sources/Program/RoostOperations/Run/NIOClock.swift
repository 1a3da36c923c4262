internal import Foundation
internal import NIOConcurrencyHelpers
package import NIOCore
internal import RoostNode
internal import RoostSystem

/// The machine's clocks and an event loop's timers.
package final class NIOClock: NodeClock {
    private let loop: any EventLoop
    private let origin = nanoseconds(CLOCK_BOOTTIME)

    package init(loop: any EventLoop) { self.loop = loop }

    /// Nanoseconds since this clock was created, including suspended time (`CLOCK_BOOTTIME`).
    func now() -> UInt64 { UInt64(max(0, nanoseconds(CLOCK_BOOTTIME) - origin)) + 1 }

    func wall() -> Int64 { nanoseconds(CLOCK_REALTIME) / 1_000 }

    func soon(_ body: @escaping @Sendable () -> Void) { loop.execute(body) }

    @discardableResult
    func schedule(after: UInt64, _ body: @escaping @Sendable () -> Void) -> any ScheduledTimer {
        guard after > 0 else {
            let timer = ImmediateTimer()
            loop.execute { if !timer.isCancelled { body() } }
            return timer
        }
        let bounded = Int64(min(after, UInt64(Int64.max / 2)))
        return LoopTimer(task: loop.scheduleTask(in: .nanoseconds(bounded), body))
    }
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
