internal import Foundation

/// Re-executes this program with the same arguments, for nodes without a supervisor. Only the standard streams are
/// kept.
enum Restart {
    private static let variable = "ROOST_RESTARTS"

    /// The times of recent restarts, in seconds since boot.
    private static var former: [Int] {
        let now = Int(ProcessInfo.processInfo.systemUptime)
        let text = ProcessInfo.processInfo.environment[variable] ?? ""
        return text.split(separator: ",").compactMap { Int($0) }.filter { (now - 600...now).contains($0) }
    }

    /// What fails for the fourth time within ten minutes is for a supervisor, or a person, to look at.
    static var isWorthwhile: Bool { former.count < 3 }

    /// Returns only where it can't be done.
    static func perform() {
        let times = former + [Int(ProcessInfo.processInfo.systemUptime)]
        setenv(variable, times.map(String.init).joined(separator: ","), 1)
        for name in (try? FileManager.default.contentsOfDirectory(atPath: "/proc/self/fd")) ?? [] {
            if let descriptor = CInt(name), descriptor > 2 { _ = fcntl(descriptor, F_SETFD, FD_CLOEXEC) }
        }
        // What is ignored or blocked here would stay so.
        for number in [SIGTERM, SIGINT, SIGPIPE, SIGXFSZ] { signal(number, SIG_DFL) }
        var none = sigset_t()
        sigemptyset(&none)
        pthread_sigmask(SIG_SETMASK, &none, nil)
        execv("/proc/self/exe", CommandLine.unsafeArgv)
    }
}
