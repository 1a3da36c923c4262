package import ArgumentParser
internal import Foundation

/// The commands of `roost-lab`, the program beside `roost` (docs/decisions/0027-roost-lab.md).
package enum LabCommand: String {
    case simulate
    case torture

    private static let variable = "ROOST_PROGRAM"

    /// For the lab: the `roost` that started it, or else the one beside it.
    package static let roost = ProcessInfo.processInfo.environment[variable] ?? beside("roost")

    /// With links resolved.
    private static let ownPath = (try? FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")) ?? ""

    private static func beside(_ name: String) -> String {
        URL(fileURLWithPath: ownPath).deletingLastPathComponent().appendingPathComponent(name).path
    }

    package func configuration(discussion: String = "") -> CommandConfiguration {
        let abstract =
            switch self {
            case .simulate: "Run whole clusters in virtual time, with faults, and check that they keep their promises."
            case .torture: "Start a cluster, break it over and over, and check that it keeps its promises."
            }
        return CommandConfiguration(commandName: rawValue, abstract: abstract, discussion: discussion)
    }

    /// If the arguments name one of these commands, or ask for its help, this process becomes the lab. Call it before
    /// any signal is ignored or blocked, or the lab would inherit that.
    static func handOver(_ arguments: ArraySlice<String>) throws(Failure) {
        let name = arguments.first { !["help", "-h", "--help", "--help-hidden"].contains($0) }
        guard let command = name.flatMap(Self.init) else { return }
        let lab = beside("roost-lab")
        setenv(variable, ownPath, 1)
        execv(lab, ([lab] + arguments).map { strdup($0) } + [nil])
        let code = errno
        guard code == ENOENT else {
            throw Failure("\(lab) can't be started: \(String(cString: strerror(code)))", .unavailable)
        }
        let build = lab.hasSuffix("/debug/roost-lab") ? "swift build --product roost-lab" : "dist/compile roost-lab"
        throw Failure(
            "\(command) needs \(lab), which is missing. Every package has it. In a checkout, build it with: \(build)",
            .unavailable)
    }
}

/// A line of `roost --help`.
struct SimulateEntry: ParsableCommand {
    static let configuration = LabCommand.simulate.configuration()
}

/// A line of `roost --help`.
struct TortureEntry: ParsableCommand {
    static let configuration = LabCommand.torture.configuration()
}
