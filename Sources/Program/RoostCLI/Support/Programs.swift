internal import Foundation
package import Subprocess
internal import SystemPackage

extension Subprocess.Configuration {
    /// - Parameter program: a path, or a name that is looked up in `PATH`.
    package init(program: String, _ arguments: [String]) {
        // Make `ps` show the program's name instead of /proc/self/exe.
        let name: String = program == "/proc/self/exe" ? CommandLine.arguments[0] : program
        // A crashed child should exit and be restarted, not spend minutes on a backtrace.
        let backtrace: String = ProcessInfo.processInfo.environment["SWIFT_BACKTRACE"] ?? "enable=no"
        self.init(
            executable: program.contains("/") ? .path(FilePath(program)) : .name(program),
            arguments: Arguments(executablePathOverride: name, remainingValues: arguments),
            environment: .inherit.updating(["SWIFT_BACKTRACE": backtrace]))
    }
}

/// How a process has ended. Its description continues a sentence that begins with the process's name.
package enum ProcessExit: Equatable, CustomStringConvertible {
    case code(Int32)
    case signal(Int32)

    package init(_ status: TerminationStatus) {
        switch status {
        case .exited(let code): self = .code(code)
        case .signaled(let signal): self = .signal(signal)
        }
    }

    package var description: String {
        switch self {
        case .code(let code): "exited with \(code)"
        case .signal(9): "was killed (signal 9)"
        case .signal(let signal): "was ended by signal \(signal)"
        }
    }
}
