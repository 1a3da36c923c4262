internal import Foundation
internal import RoostCLI
internal import Synchronization

/// Makes a node's syncs or reads hang, as on a disk that has stopped responding. It traces the node's threads with
/// `ptrace`, and holds each thread when it enters such a system call. So it works on any build, and needs only the
/// right to trace a child process.
final class HungDisk: Sendable {
    enum Operation: Sendable {
        /// The system calls `fsync` and `fdatasync` hang.
        case sync
        /// The system call `pread` hangs, even on the event loop's thread.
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
        // The main thread is left out, because tracing it would take the exit status away from the parent process.
        let threads: [pid_t] = try FileManager.default.contentsOfDirectory(atPath: tasks).compactMap { pid_t($0) }
            .filter { $0 != process }
        // An event loop never syncs, and stopping it at each system call would slow it down. It is still traced,
        // without those stops, because it starts threads that do sync.
        let loops = threads.filter { thread in
            let name = try? String(contentsOfFile: "\(tasks)/\(thread)/comm", encoding: .utf8)
            return operation == .sync && name?.hasPrefix("NIO-") == true
        }
        try await withCheckedThrowingContinuation { (seized: CheckedContinuation<Void, any Error>) in
            // Only the thread that has seized a tracee can control it. When that thread ends, the kernel releases all
            // its tracees.
            Thread.detachNewThread { [self] in
                let traced = threads.filter {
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

    /// Ends the hang, so that the system calls that were held continue.
    func end() { hasEnded.store(true, ordering: .relaxed) }

    private func holdCalls(except loops: [pid_t]) {
        var status: Int32 = 0
        while !hasEnded.load(ordering: .relaxed) {
            let thread = waitpid(-1, &status, Self.ownTracees | WNOHANG)
            guard thread != 0 else {
                Thread.sleep(forTimeInterval: 0.000_5)
                continue
            }
            guard thread > 0 else { return }
            // A thread that has ended, or that is entering a system call that should hang, is not resumed.
            guard status & 0xff == 0x7f, !entersHeldCall(thread) else { continue }
            // If a signal has stopped the thread, the signal is passed on, so that it still reaches the process.
            let signal = status >> 16 == 0 && status & 0x8000 == 0 ? Int(status >> 8) : 0
            let request: Request = loops.contains(thread) ? .resume : .untilSystemCall
            Self.trace(request, thread, data: UnsafeMutableRawPointer(bitPattern: signal))
        }
    }

    /// Returns whether the thread is entering a system call that should hang. The first byte of
    /// `struct ptrace_syscall_info` is 1 at the entry of a system call, and its fourth word is the system call's
    /// number.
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
