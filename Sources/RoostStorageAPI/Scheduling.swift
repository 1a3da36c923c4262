import Foundation

/// What threads ask of the kernel's scheduler.
package enum Scheduling {
    /// `struct sched_attr`, which glibc neither declares nor has functions for.
    private struct Attributes {
        var (size, policy): (UInt32, UInt32) = (48, 0)
        var flags: UInt64 = 0
        var (nice, priority): (Int32, UInt32) = (0, 0)
        var (runtime, deadline, period): (UInt64, UInt64, UInt64) = (0, 0, 0)
    }

    #if arch(x86_64)
    private static let (setCall, getCall) = (314, 315)
    #else
    private static let (setCall, getCall) = (274, 275)
    #endif
    private static let sliceNanoseconds: UInt64 = 300_000
    /// `SCHED_FLAG_RESET_ON_FORK`.
    private static let notInherited: UInt64 = 1

    /// For threads that no message waits for, and that clients can keep busy. While others want its core, such a thread gets
    /// about a tenth of the time. On Linux this affects only the calling thread, and cannot be undone.
    package static func giveWay() { _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 10) }

    /// For the threads that every message waits for. With a short time slice, a thread that wakes goes before others that
    /// are running, but gets no more time in all. Linux before 6.12 ignores it, and a refusal does no harm.
    package static func preferShortTurns() {
        typealias Call = @convention(c) (Int, Int, UnsafeMutableRawPointer?, Int, Int) -> Int
        guard let call = dlsym(nil, "syscall").map({ unsafeBitCast($0, to: Call.self) }) else { return }
        var attributes = Attributes()
        let size = Int(attributes.size)
        guard withUnsafeMutableBytes(of: &attributes, { call(getCall, 0, $0.baseAddress, size, 0) }) == 0,
            attributes.policy == SCHED_OTHER
        else { return }
        (attributes.runtime, attributes.flags) = (sliceNanoseconds, notInherited)
        _ = withUnsafeMutableBytes(of: &attributes) { call(setCall, 0, $0.baseAddress, 0, 0) }
    }
}
