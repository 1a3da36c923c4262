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
        case resume = 7
        case untilSystemCall = 24
        case seize = 0x4206
        case interrupt = 0x4207
        case systemCallInfo = 0x420e
    }

    /// `PTRACE_O_TRACESYSGOOD | PTRACE_O_TRACECLONE`, which mark the stops at system calls, and trace new threads too.
    private static let options: Int = 1 | 8
    /// `__WALL | __WNOTHREAD`, which waits for the threads that the calling thread traces.
    private static let ownTracees: Int32 = 0x6000_0000

    private let heldCalls: Set<UInt64>
    private let hasEnded = Atomic<Bool>(false)

    /// - Throws: if the process may not be traced.
    init(of process: pid_t, on operation: Operation = .sync) async throws {
        heldCalls = operation.systemCalls
        let tasks = "/proc/\(process)/task"
        // Tracing would take the main thread's exit status from its parent.
        let threads: [pid_t] = try FileManager.default.contentsOfDirectory(atPath: tasks).compactMap { pid_t($0) }
            .filter { $0 != process }
        // An event loop never syncs, and stopping it at each call would slow it. But it starts threads that do sync.
        let loops: [pid_t] = threads.filter { thread in
            let name: String? = try? String(contentsOfFile: "\(tasks)/\(thread)/comm", encoding: .utf8)
            return operation == .sync && name?.hasPrefix("NIO-") == true
        }
        try await withCheckedThrowingContinuation { (seized: CheckedContinuation<Void, any Error>) in
            // Only the thread that has seized another can trace it. When that thread ends, the kernel lets go.
            Thread.detachNewThread { [self] in
                let traced: [pid_t] = threads.filter {
                    Self.trace(.seize, $0, data: UnsafeMutableRawPointer(bitPattern: Self.options))
                        && Self.trace(.interrupt, $0)
                }
                guard !traced.isEmpty else {
                    let reason = String(cString: strerror(errno))
                    return seized.resume(throwing: Failure("--faults hang needs ptrace, which fails here: \(reason)"))
                }
                seized.resume()
                holdCalls(except: loops)
            }
        }
    }

    /// The calls that were held go on.
    func end() { hasEnded.store(true, ordering: .relaxed) }

    private func holdCalls(except loops: [pid_t]) {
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
            let request: Request = loops.contains(thread) ? .resume : .untilSystemCall
            Self.trace(request, thread, data: UnsafeMutableRawPointer(bitPattern: signal))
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
