import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// How `roost` hands over to `roost-lab`.
@Suite final class LabCommandTests {
    /// Has the program alone, under another name. A hard link needs the same file system.
    private let directory: String
    private var roost: String { directory + "/renamed" }

    init() throws {
        let program = URL(fileURLWithPath: try RoostProgram.path()).resolvingSymlinksInPath().path
        directory = program + "-alone-\(newID())"
        try FileManager.default.createDirectory(atPath: directory + "/links", withIntermediateDirectories: true)
        try FileManager.default.linkItem(atPath: program, toPath: roost)
        try FileManager.default.createSymbolicLink(atPath: directory + "/links/roost", withDestinationPath: roost)
    }

    deinit { try? FileManager.default.removeItem(atPath: directory) }

    private func run(_ arguments: [String]) async throws -> ChildProcess {
        let child = try ChildProcess(directory + "/links/roost", arguments, log: "\(directory)/run-\(newID())")
        _ = try await child.exited()
        return child
    }

    private func install(_ commands: String, as path: String) async throws {
        let script = directory + "/script"
        try Data("#!/bin/sh\n\(commands)\n".utf8).write(to: URL(fileURLWithPath: script))
        // A child that another test starts meanwhile inherits the file, and one that is open for writing can't be run.
        let copy = try ChildProcess("install", ["-D", script, path], log: directory + "/install")
        try #require(try await copy.exited() == .code(0))
    }

    @Test func withoutTheLabItSaysHowToBuildIt() async throws {
        let child = try await run(["simulate", "--seed", "1"])
        #expect(child.status == .code(69))
        #expect(child.errors.contains(directory + "/roost-lab") && child.errors.contains("tools/compile roost-lab"))
        let help = try await run(["--help"])
        #expect(help.status == .code(0) && help.output.contains("simulate") && help.output.contains("torture"))
    }

    @Test func inACheckoutAMissingLabIsBuilt() async throws {
        let release = directory + "/.build/some-triple/release"
        try FileManager.default.createDirectory(atPath: release, withIntermediateDirectories: true)
        try FileManager.default.linkItem(atPath: roost, toPath: release + "/roost")
        try await install("echo building $1; ln -s /bin/echo '\(release)/roost-lab'", as: directory + "/tools/compile")
        let child = try ChildProcess(release + "/roost", ["bench", "two  words"], log: directory + "/run")
        #expect(try await child.exited() == .code(0))
        #expect(child.output == "bench two  words\n" && child.errors.contains("building roost-lab"))
    }

    @Test func theProcessBecomesTheLabBesideTheRealProgram() async throws {
        try await install("echo \"$$ $ROOST_PROGRAM $# $*\"\nkill -PIPE $$", as: directory + "/roost-lab")
        let child = try await run(["torture", "--directory", "two words"])
        #expect(child.output == "\(child.pid) \(roost) 3 torture --directory two words\n", "\(child.errors)")
        #expect(child.status == .signal(SIGPIPE))
    }

    @Test(arguments: [("bench", "--pairs"), ("simulate", "--seed"), ("torture", "--seed")])
    func theHelpIsThatOfTheLab(command: String, option: String) async throws {
        for arguments in [["help", command], [command, "--help"]] {
            let child = try await RoostProgram.run(arguments, in: directory)
            #expect(child.status == .code(0))
            #expect(child.output.contains("USAGE: roost \(command)") && child.output.contains(option))
        }
    }
}
