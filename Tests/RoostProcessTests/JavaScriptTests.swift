import Foundation
import Testing

@testable import RoostCLI

private func isInstalled(_ program: String) -> Bool {
    (ProcessInfo.processInfo.environment["PATH"] ?? "").split(separator: ":").contains {
        FileManager.default.isExecutableFile(atPath: "\($0)/\(program)")
    }
}

extension ProcessSuite {
    /// Runs what is written in JavaScript: the tests of the client library, the web chat and the dashboard.
    @Suite("JavaScript", .timeLimit(.minutes(15)))
    struct JavaScriptTests {
        private static let repository = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath()
            .deletingLastPathComponent().deletingLastPathComponent().deletingLastPathComponent().path

        /// Some start a cluster of this program and kill its nodes, and some drive Chromium.
        @Test(
            "Passes its own tests", .enabled(if: isInstalled("node"), "Node 20 or newer is not installed"),
            arguments: ["Clients/JavaScript/test", "Web/chat/tests", "Web/dashboard/tests"])
        func passesItsOwnTests(folder: String) async throws {
            let path = "\(Self.repository)/\(folder)"
            let files = try FileManager.default.contentsOfDirectory(atPath: path).filter { $0.hasSuffix(".test.js") }
            let node = ["node", "--test", "--test-force-exit", "--test-concurrency=1", "--test-reporter=spec"]
            try await run(node + files.map { "\(path)/\($0)" })
        }

        @Test(
            "Has the types that it declares",
            .enabled(if: isInstalled("tsc"), "Debian's package node-typescript is not installed"),
            arguments: ["Clients/JavaScript", "Web/chat/tests", "Web/dashboard/tests"])
        func typesAreRight(project: String) async throws {
            try await run(["tsc", "--skipDefaultLibCheck", "--project", "\(Self.repository)/\(project)"])
        }

        private func run(_ command: [String]) async throws {
            let log = NSTemporaryDirectory() + "roost-node-\(newID())"
            defer { for suffix in [".out", ".err"] { try? FileManager.default.removeItem(atPath: log + suffix) } }
            let child = try ChildProcess("env", ["ROOST=\(try RoostProgram.path())"] + command, log: log)
            let exit = try await child.exited(within: .seconds(200))
            #expect(exit == .code(0), "\(child.output)")
        }
    }
}
