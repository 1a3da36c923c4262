import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Output") struct OutputTests {
        @Test(
            "A node serves and stops while nobody reads its output", .timeLimit(.minutes(6)), arguments: ["node", "up"])
        func stalledReader(command: String) async throws {
            let cluster = try ProcessCluster(nodes: 1)
            defer { cluster.remove() }
            let path = cluster.directory + "/pipe"
            try #require(mkfifo(path, 0o600) == 0)
            let pipe = open(path, O_RDWR | O_NONBLOCK | O_CLOEXEC)
            defer { close(pipe) }
            let page = [UInt8](repeating: 10, count: 4_096)
            while write(pipe, page, page.count) > 0 {}

            let own = command == "node" ? ["--id", "node-1", "--exit-with-parent"] : []
            let shell = ["-c", #"exec "$@" >"$0" 2>&1"#, path, try RoostProgram.path()]
            let child = try ChildProcess(
                "/bin/sh", shell + [command, "--config", cluster.configPath] + own, log: cluster.directory + "/sh")
            try await eventually("it is ready", within: .seconds(60)) {
                (try? await cluster.admin(0, "/readyz"))?.status == 200
            }
            #expect(try await cluster.admin(0, "/admin/drain", post: "{}").status == 200, "an audited call")
            child.kill(SIGTERM)
            #expect(try await child.exited(within: .seconds(60)) == .code(0))
        }
    }
}
