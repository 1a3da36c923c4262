package import ArgumentParser
internal import Foundation
internal import RoostSystem

/// The commands that `roost` hands over to `roost-lab`, a second program that is installed in the same directory. See
/// docs/internals/decisions/0019-what-a-build-compiles.md.
package enum LabCommand: String {
    case bench
    case simulate
    case torture

    private static let variable = "ROOST_PROGRAM"

    /// The path of the `roost` program that `roost-lab` runs nodes with. It is the `roost` that started `roost-lab`, or
    /// else the `roost` in the same directory.
    package static let roost = ProcessInfo.processInfo.environment[variable] ?? beside("roost")

    /// The path of the running executable, with symbolic links resolved.
    private static let ownPath = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""

    private static func beside(_ name: String) -> String {
        URL(fileURLWithPath: ownPath).deletingLastPathComponent().appendingPathComponent(name).path
    }

    package func configuration(discussion: String = "") -> CommandConfiguration {
        let abstract =
            switch self {
            case .bench: "Put load on a running cluster, and check that nothing is lost."
            case .simulate: "Run whole clusters in virtual time, with faults, and check that they keep their promises."
            case .torture: "Start a cluster, break it over and over, and check that it keeps its promises."
            }
        return CommandConfiguration(commandName: rawValue, abstract: abstract, discussion: discussion)
    }

    /// Replaces this process with `roost-lab` if the arguments name one of its commands, or ask for the help of one.
    /// Call this before any signal is ignored or blocked, because `roost-lab` would inherit those settings.
    static func handOver(_ arguments: ArraySlice<String>) throws(Failure) {
        let name = arguments.first { !["help", "-h", "--help", "--help-hidden"].contains($0) }
        guard let command = name.flatMap(Self.init) else { return }
        let lab = beside("roost-lab")
        setenv(variable, ownPath, 1)
        let code = replaceProcess(with: [lab] + arguments)
        guard code == ENOENT else {
            throw Failure("\(lab) can't be started: \(String(cString: strerror(code)))", .unavailable)
        }
        if let compile = compileScript {
            Console.note("\(command) needs roost-lab, which is being built now. That takes a few minutes, once.")
            Console.warnIfBuildIsSlow()
            let script = #""$0" roost-lab \#(Release.isOptimised ? "" : "--quick") >&2 && exec "$@""#
            _ = replaceProcess(with: ["/bin/sh", "-c", script, compile, lab] + arguments)
        }
        let debugBuild = "swift build --build-system native --product roost-lab"
        let build = lab.hasSuffix("/debug/roost-lab") ? debugBuild : "tools/compile roost-lab"
        throw Failure(
            "\(command) needs \(lab), which is missing. Every package has it. In a checkout, build it with: \(build)",
            .unavailable)
    }

    /// The path of the script that builds `roost-lab`. It is nil unless `./start` has built the running program in a
    /// checkout.
    private static var compileScript: String? {
        guard let checkout = ownPath.wholeMatch(of: /(.*)\/\.build\/[^\/]+\/release\/roost/)?.1 else { return nil }
        let script: String = checkout + "/tools/compile"
        return FileManager.default.isExecutableFile(atPath: script) ? script : nil
    }

    /// Replaces this process with the command. It returns only if the program cannot be started, and then gives
    /// `errno`.
    private static func replaceProcess(with command: [String]) -> Int32 {
        execv(command[0], command.map { strdup($0) } + [nil])
        return errno
    }
}

/// A stub that only makes `roost --help` list this command. `roost-lab` runs the real one.
struct BenchEntry: ParsableCommand {
    static let configuration: CommandConfiguration = LabCommand.bench.configuration()
}

/// A stub that only makes `roost --help` list this command. `roost-lab` runs the real one.
struct SimulateEntry: ParsableCommand {
    static let configuration = LabCommand.simulate.configuration()
}

/// A stub that only makes `roost --help` list this command. `roost-lab` runs the real one.
struct TortureEntry: ParsableCommand {
    static let configuration = LabCommand.torture.configuration()
}
