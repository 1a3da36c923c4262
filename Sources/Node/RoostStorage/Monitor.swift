import Foundation
internal import RoostSystem

/// A value behind a mutex and a condition variable. Timeouts use the monotonic clock.
final class Monitor<Value>: @unchecked Sendable {
    enum Verdict<Result> {
        case done(Result)
        /// Check again when signalled, or at this `Monotonic.now` at the latest.
        case wait(until: UInt64?)
    }

    // @unchecked: `value` is used only with `mutex` held.
    private var value: Value
    private let mutex = UnsafeMutablePointer<pthread_mutex_t>.allocate(capacity: 1)
    private let condition = UnsafeMutablePointer<pthread_cond_t>.allocate(capacity: 1)

    init(_ value: Value) {
        self.value = value
        mutex.initialize(to: pthread_mutex_t())
        condition.initialize(to: pthread_cond_t())
        pthread_mutex_init(mutex, nil)
        var attributes = pthread_condattr_t()
        pthread_condattr_init(&attributes)
        pthread_condattr_setclock(&attributes, CLOCK_MONOTONIC)
        pthread_cond_init(condition, &attributes)
        pthread_condattr_destroy(&attributes)
    }

    deinit {
        pthread_cond_destroy(condition)
        pthread_mutex_destroy(mutex)
        condition.deallocate()
        mutex.deallocate()
    }

    func withLock<Result>(_ body: (inout Value) throws -> Result) rethrows -> Result {
        pthread_mutex_lock(mutex)
        defer { pthread_mutex_unlock(mutex) }
        return try body(&value)
    }

    /// Wakes one thread in `wait`.
    func signal() { pthread_cond_signal(condition) }
    /// Wakes all.
    func broadcast() { pthread_cond_broadcast(condition) }

    /// Blocks the thread until `decide`, called with the lock held, is done.
    func wait<Result>(_ decide: (inout Value) -> Verdict<Result>) -> Result {
        pthread_mutex_lock(mutex)
        defer { pthread_mutex_unlock(mutex) }
        while true {
            switch decide(&value) {
            case .done(let result): return result
            case .wait(until: nil): pthread_cond_wait(condition, mutex)
            case .wait(until: let deadline?):
                var time = timespec(
                    tv_sec: Int(deadline / 1_000_000_000), tv_nsec: Int(deadline % 1_000_000_000))
                pthread_cond_timedwait(condition, mutex, &time)
            }
        }
    }
}

enum Monotonic {
    /// Nanoseconds since some moment before the process began.
    static func now() -> UInt64 { UInt64(nanoseconds(CLOCK_MONOTONIC)) }
}
