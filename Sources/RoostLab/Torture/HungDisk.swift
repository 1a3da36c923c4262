internal import Foundation
internal import RoostCLI
internal import Synchronization

/// Makes a node's syncs or reads hang, as on a disk that has stopped answering. It traces the node's threads, and holds
/// each at the entry of such a system call. So it works on any build, and needs only the right to trace a child.
final class HungDisk: Sendable {
    enum Operation: Sendable {
        /// `fsync` and `fdatasync`.
        case sync
        /// `pread`, also on the event loop.
        case read

        #if arch(x86_64)
        var systemCalls: Set<UInt64> { self == .sync ? [74, 75] : [17] }
        #else
        var systemCalls: Set<UInt64> { self == .sync ? [82, 83] : [67] }
        #endif
    }

    private typealias Trace = @convention(c) (Int, pid_t, Int, UnsafeMutableRawPointer?) -> Int

    /// The numbers of the `ptrace` requests, which Swift does not import.
    private enum Request: Int {
        case untilSystemCall = 24
        case seize = 0x4206
        case interrupt = 0x4207
        case systemCallInfo = 0x420e
    }

    /// `PTRACE_O_TRACESYSGOOD`, which marks the stops at system calls.
    private static let markedStops: Int = 1
    /// `__WALL | __WNOTHREAD`, which waits for the threads that the calling thread traces.
    private static let ownTracees: Int32 = 0x6000_0000

    private let heldCalls: Set<UInt64>
    private let hasEnded = Atomic<Bool>(false)

    /// - Throws: if the process may not be traced.
    init(of process: pid_t, on operation: Operation = .sync) async throws {
        heldCalls = operation.systemCalls
        let tasks = "/proc/\(process)/task"
        // Tracing would take the main thread's exit status from its parent. It slows the event loop, which never syncs.
        let threads: [pid_t] = try FileManager.default.contentsOfDirectory(atPath: tasks).compactMap { thread in
            let name: String? = try? String(contentsOfFile: "\(tasks)/\(thread)/comm", encoding: .utf8)
            let isTraced: Bool = operation == .read || name?.hasPrefix("NIO-") == false
            return isTraced && pid_t(thread) != process ? pid_t(thread) : nil
        }
        try await withCheckedThrowingContinuation { (seized: CheckedContinuation<Void, any Error>) in
            // Only the thread that has seized another can trace it. When that thread ends, the kernel lets go.
            Thread.detachNewThread { [self] in
                let traced: [pid_t] = threads.filter {
                    Self.trace(.seize, $0, data: UnsafeMutableRawPointer(bitPattern: Self.markedStops))
                        && Self.trace(.interrupt, $0)
                }
                guard !traced.isEmpty else {
                    let reason = String(cString: strerror(errno))
                    return seized.resume(throwing: Failure("--faults hang needs ptrace, which fails here: \(reason)"))
                }
                seized.resume()
                holdCalls()
            }
        }
    }

    /// The calls that were held go on.
    func end() { hasEnded.store(true, ordering: .relaxed) }

    private func holdCalls() {
        var status: Int32 = 0
        while !hasEnded.load(ordering: .relaxed) {
            let thread: pid_t = waitpid(-1, &status, Self.ownTracees | WNOHANG)
            guard thread != 0 else {
                Thread.sleep(forTimeInterval: 0.000_5)
                continue
            }
            guard thread > 0 else { return }
            // A thread that has ended, or that begins one of the calls, is not resumed.
            guard status & 0xff == 0x7f, !entersHeldCall(thread) else { continue }
            // A signal that has stopped the thread on its way must still reach the process.
            let signal: Int = status >> 16 == 0 && status & 0x8000 == 0 ? Int(status >> 8) : 0
            Self.trace(.untilSystemCall, thread, data: UnsafeMutableRawPointer(bitPattern: signal))
        }
    }

    /// `struct ptrace_syscall_info` begins with a byte that is 1 at an entry, and has the call's number in its fourth word.
    private func entersHeldCall(_ thread: pid_t) -> Bool {
        var info = [UInt64](repeating: 0, count: 4)
        let isKnown: Bool = info.withUnsafeMutableBytes {
            Self.trace(.systemCallInfo, thread, $0.count, data: $0.baseAddress)
        }
        return isKnown && info[0] & 0xff == 1 && heldCalls.contains(info[3])
    }

    @discardableResult
    private static func trace(
        _ request: Request, _ thread: pid_t, _ address: Int = 0, data: UnsafeMutableRawPointer? = nil
    )
        -> Bool
    {
        guard let call = dlsym(nil, "ptrace").map({ unsafeBitCast($0, to: Trace.self) }) else { return false }
        return call(request.rawValue, thread, address, data) >= 0
    }
}
