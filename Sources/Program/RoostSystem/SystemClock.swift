internal import Foundation

/// Returns the time of one of the system's clocks, such as `CLOCK_MONOTONIC`, in nanoseconds.
package func nanoseconds(_ clock: Int32) -> Int64 {
    var time = timespec()
    clock_gettime(clock, &time)
    return Int64(time.tv_sec) &* 1_000_000_000 &+ Int64(time.tv_nsec)
}
