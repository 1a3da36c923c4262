import Foundation

/// Adjusts how the Linux scheduler treats the calling thread.
package enum Scheduling {
    /// The kernel's `struct sched_attr`, which glibc neither declares nor has functions for.
    private struct Attributes {
        var size: UInt32 = 48
        var policy: UInt32 = 0
        var flags: UInt64 = 0
        var nice: Int32 = 0
        var priority: UInt32 = 0
        var runtime: UInt64 = 0
        var deadline: UInt64 = 0
        var period: UInt64 = 0
    }

    #if arch(x86_64)
    private static let setCall = 314
    private static let getCall = 315
    #else
    private static let setCall = 274
    private static let getCall = 275
    #endif
    private static let sliceNanoseconds: UInt64 = 300_000
    /// The kernel's flag `SCHED_FLAG_RESET_ON_FORK`, which keeps new threads from inheriting the settings.
    private static let notInherited: UInt64 = 1

    /// Lowers the calling thread's priority. Use it for threads that no message waits for, and that clients can keep
    /// busy. While other threads want its core, the thread gets about a tenth of the time. On Linux the change affects
    /// only the calling thread, and cannot be undone.
    package static func giveWay() { _ = setpriority(__priority_which_t(PRIO_PROCESS.rawValue), 0, 10) }

    /// Gives the calling thread a short time slice. Use it for the threads that every message waits for. When such a
    /// thread wakes, it goes before other running threads, but it gets no more time in total. Linux before 6.12 ignores
    /// the setting, and it does no harm if the kernel refuses it.
    package static func preferShortTurns() {
        typealias Call = @convention(c) (Int, Int, UnsafeMutableRawPointer?, Int, Int) -> Int
        guard let call = dlsym(nil, "syscall").map({ unsafeBitCast($0, to: Call.self) }) else { return }
        var attributes = Attributes()
        let size = Int(attributes.size)
        guard withUnsafeMutableBytes(of: &attributes, { call(getCall, 0, $0.baseAddress, size, 0) }) == 0,
            attributes.policy == SCHED_OTHER
        else { return }
        attributes.runtime = sliceNanoseconds
        attributes.flags = notInherited
        _ = withUnsafeMutableBytes(of: &attributes) { call(setCall, 0, $0.baseAddress, 0, 0) }
    }
}
