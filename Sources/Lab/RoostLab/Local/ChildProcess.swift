internal import Dispatch
internal import Foundation
internal import NIOCore
internal import NIOPosix
internal import RoostCLI
internal import RoostHTTPClient
internal import Subprocess
internal import Synchronization
internal import SystemPackage

/// A process that runs in the background and writes to log files, so that its owner can kill or pause it at any time.
/// It is killed when this object is released.
///
/// Its standard input is a pipe that closes when this process ends for any reason, so the child can exit too.
final class ChildProcess: Sendable {
    /// A value that the watching task sets once, and that other threads can wait for.
    private final class Latch<Value: Sendable>: Sendable {
        private let stored = Mutex<Value?>(nil)
        private let isSet = DispatchSemaphore(value: 0)

        var value: Value? { stored.withLock { $0 } }

        func set(_ value: Value) {
            stored.withLock { $0 = $0 ?? value }
            isSet.signal()
        }

        func wait() -> Value {
            while true {
                if let value { return value }
                isSet.wait()
                // Let the next waiting thread through too.
                isSet.signal()
            }
        }
    }

    /// Children are watched on a thread of their own, because a caller that waits blocks one of Swift's few threads.
    private static let executor = LoopExecutor(MultiThreadedEventLoopGroup(numberOfThreads: 1).next())

    let pid: pid_t
    /// The path of the log files, without their extension.
    private let log: String
    private let exit = Latch<ProcessExit>()

    /// Starts the program, and appends its output to `log.out` and `log.err`.
    init(_ program: String, _ arguments: [String], log: String) throws {
        let output = try Self.open(log + ".out")
        defer { try? output.close() }
        let errors = try Self.open(log + ".err")
        defer { try? errors.close() }
        let start = Latch<Result<pid_t, Failure>>()
        Task(executorPreference: Self.executor) { [exit] in
            // Nothing is written to this stream, so the child's input stays open until the child exits.
            let input = AsyncStream<Data>.makeStream(bufferingPolicy: .bufferingNewest(1))
            defer { input.continuation.finish() }
            do {
                let result = try await Subprocess.run(
                    .init(program: program, arguments), input: .sequence(input.stream),
                    output: .fileDescriptor(output, closeAfterSpawningProcess: false),
                    error: .fileDescriptor(errors, closeAfterSpawningProcess: false)
                ) { start.set(.success($0.processIdentifier.value)) }
                exit.set(ProcessExit(result.terminationStatus))
            } catch {
                start.set(.failure(Failure("\(program) can't be started: \(error)")))
                exit.set(.code(127))
            }
        }
        self.log = log
        pid = try start.wait().get()
    }

    deinit { kill(SIGKILL) }

    private static func open(_ path: String) throws -> SystemPackage.FileDescriptor {
        do {
            return try SystemPackage.FileDescriptor.open(
                path, .writeOnly, options: [.create, .append, .closeOnExec], permissions: .init(rawValue: 0o644))
        } catch {
            throw Failure("\(path) can't be written: \(error)")
        }
    }

    /// How the process has ended, or nil while it runs.
    var status: ProcessExit? { exit.value }

    func kill(_ signal: Int32) {
        // After the exit, the id may belong to another process.
        guard status == nil else { return }
        _ = Foundation.kill(pid, signal)
    }

    /// Sends SIGKILL, and waits until all have exited.
    static func killAndWait(_ children: [ChildProcess]) {
        for child in children { child.kill(SIGKILL) }
        for child in children { _ = child.exit.wait() }
    }

    var output: String { Self.text(log + ".out") }
    var errors: String { Self.text(log + ".err") }
    var errorLines: [Substring] { errors.split(separator: "\n") }

    private static func text(_ path: String) -> String {
        FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) } ?? ""
    }
}
