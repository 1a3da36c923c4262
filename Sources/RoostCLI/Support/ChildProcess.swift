package import Dispatch
package import Foundation

/// A child process, started with `posix_spawn` because Foundation's `Process` occasionally crashes.
///
/// Its standard input is a pipe that closes when this process ends for any reason, so the child can exit too.
package final class ChildProcess: @unchecked Sendable {
    // Unchecked: what changes is touched under `lock` only.
    package enum Exit: Equatable, CustomStringConvertible {
        case code(Int32)
        case signal(Int32)

        package var description: String {
            switch self {
            case .code(let code): "exited with \(code)"
            case .signal(9): "was killed (signal 9)"
            case .signal(let signal): "was ended by signal \(signal)"
            }
        }
    }

    package enum Event {
        case output(Data)
        case errors(Data)
        /// The last event, after all of its output.
        case exit(Exit)
    }

    package let pid: pid_t
    /// The files that it writes to, without their extension.
    private let log: String
    private let lock = NSLock()
    private var exit: Exit?
    private let lifeline: Int32

    /// Appends what it writes to `log.out` and `log.err`. Its end is seen by asking for `status`.
    package convenience init(_ executable: String, _ arguments: [String], log: String) throws {
        var files: [Int32] = []
        defer { for file in files { close(file) } }
        for path in [log + ".out", log + ".err"] {
            let file = open(path, O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0o644)
            guard file >= 0 else { throw Failure("\(path) can't be written: \(String(cString: strerror(errno)))") }
            files.append(file)
        }
        try self.init(executable, arguments, output: files[0], errors: files[1], log: log)
    }

    /// Reports output and exit on the queue, and keeps this object alive until then.
    package convenience init(
        _ executable: String, _ arguments: [String], on queue: DispatchQueue,
        tell: @escaping @Sendable (Event) -> Void
    ) throws {
        let output = try Self.pipe()
        let errors: (read: Int32, write: Int32)
        do { errors = try Self.pipe() } catch {
            close(output.read)
            close(output.write)
            throw error
        }
        defer {
            close(output.write)
            close(errors.write)
        }
        do {
            try self.init(executable, arguments, output: output.write, errors: errors.write, log: "")
        } catch {
            close(output.read)
            close(errors.read)
            throw error
        }
        // A thread and no dispatch source: libdispatch crashed when the pipes of a child closed together.
        let pipes = [output.read, errors.read]
        let thread = Thread { self.listen(to: pipes) { event in queue.async { tell(event) } } }
        thread.start()
    }

    private init(_ executable: String, _ arguments: [String], output: Int32, errors: Int32, log: String) throws {
        let input = try Self.pipe()
        defer { close(input.read) }
        lifeline = input.write
        self.log = log

        var actions = posix_spawn_file_actions_t()
        posix_spawn_file_actions_init(&actions)
        defer { posix_spawn_file_actions_destroy(&actions) }
        for (own, its) in [(input.read, Int32(0)), (output, 1), (errors, 2)] {
            posix_spawn_file_actions_adddup2(&actions, own, its)
        }
        // Reset signals, or the child would inherit the ones we ignore.
        var attributes = posix_spawnattr_t()
        posix_spawnattr_init(&attributes)
        defer { posix_spawnattr_destroy(&attributes) }
        var signals = sigset_t()
        sigemptyset(&signals)
        posix_spawnattr_setsigmask(&attributes, &signals)
        sigfillset(&signals)
        // A terminal may hang up before the child can ignore that itself.
        sigdelset(&signals, SIGHUP)
        posix_spawnattr_setsigdefault(&attributes, &signals)
        posix_spawnattr_setflags(&attributes, Int16(POSIX_SPAWN_SETSIGDEF | POSIX_SPAWN_SETSIGMASK))
        // A crashed child should exit and be restarted, not spend minutes on a backtrace.
        let environment = ["SWIFT_BACKTRACE": "enable=no"].merging(ProcessInfo.processInfo.environment) { $1 }
        // Make `ps` show the program's name instead of /proc/self/exe.
        let name = executable == "/proc/self/exe" ? CommandLine.arguments[0] : executable
        var words = ([name] + arguments).map { strdup($0) } + [nil]
        var settings = environment.map { strdup("\($0)=\($1)") } + [nil]
        defer { for word in words + settings { free(word) } }
        var pid = pid_t()
        let result = posix_spawnp(&pid, executable, &actions, &attributes, &words, &settings)
        self.pid = pid
        guard result == 0 else {
            exit = .code(127)
            throw Failure("\(executable) can't be started: \(String(cString: strerror(result)))")
        }
    }

    deinit {
        kill(SIGKILL)
        close(lifeline)
    }

    /// No other child gets either end.
    private static func pipe() throws -> (read: Int32, write: Int32) {
        var ends: [Int32] = [-1, -1]
        guard Foundation.pipe(&ends) == 0 else { throw Failure("no pipe: \(String(cString: strerror(errno)))") }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        return (ends[0], ends[1])
    }

    private func listen(to pipes: [Int32], _ tell: (Event) -> Void) {
        var open = pipes.map { pollfd(fd: $0, events: Int16(POLLIN), revents: 0) }
        var bytes = [UInt8](repeating: 0, count: 65_536)
        while open.contains(where: { $0.fd >= 0 }) {
            guard poll(&open, nfds_t(open.count), -1) > 0 else { continue }
            for index in open.indices where open[index].fd >= 0 && open[index].revents != 0 {
                let count = read(open[index].fd, &bytes, bytes.count)
                if count > 0 {
                    let data = Data(bytes[..<count])
                    tell(index == 0 ? .output(data) : .errors(data))
                } else if count == 0 || errno != EINTR {
                    close(open[index].fd)
                    open[index].fd = -1
                }
            }
        }
        waitForEnd()
        if let status { tell(.exit(status)) }
    }

    private func waitForEnd() {
        var info = siginfo_t()
        // Leave the reaping to `status`, so that no signal can reach a process that has reused the id.
        while waitid(P_PID, id_t(pid), &info, WEXITED | WNOWAIT) != 0, errno == EINTR {}
        _ = status
    }

    /// Nil while it runs.
    package var status: Exit? {
        lock.withLock {
            if let exit { return exit }
            var status: Int32 = 0
            guard waitpid(pid, &status, WNOHANG) == pid else { return nil }
            exit = status & 0x7f == 0 ? .code(status >> 8 & 0xff) : .signal(status & 0x7f)
            return exit
        }
    }

    package func kill(_ signal: Int32) {
        // After reaping, the id may belong to another process.
        guard status == nil else { return }
        _ = Foundation.kill(pid, signal)
    }

    /// Sends SIGKILL, and waits until all have exited.
    package static func killAndWait(_ children: [ChildProcess]) {
        for child in children { child.kill(SIGKILL) }
        for child in children where child.status == nil { child.waitForEnd() }
    }

    package var output: String { Self.text(log + ".out") }
    package var errors: String { Self.text(log + ".err") }
    package var errorLines: [Substring] { errors.split(separator: "\n") }

    private static func text(_ path: String) -> String {
        FileManager.default.contents(atPath: path).map { String(decoding: $0, as: UTF8.self) } ?? ""
    }
}
