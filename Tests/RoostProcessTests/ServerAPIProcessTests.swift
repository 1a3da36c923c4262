import Foundation
import Testing

@testable import RoostCLI

private let hasSchemathesis: Bool = {
    let find = "import importlib.util as u; exit(not (u.find_spec('schemathesis') and u.find_spec('websockets')))"
    let python = try? Process.run(URL(fileURLWithPath: "/usr/bin/env"), arguments: ["python3", "-c", find])
    python?.waitUntilExit()
    return python?.terminationStatus == 0
}()

extension ProcessSuite {
    @Suite("The HTTP API from outside")
    struct ServerAPIProcessTests {
        @Test("A message that a back end posts again after its node has died is stored once")
        func postingAgain() async throws {
            try await ProcessCluster.run { cluster in
                let created = try await cluster.served {
                    try await HTTP.call(
                        port: cluster.nodes[0].adminPort, "POST", "/admin/apikeys", body: #"{"name":"a"}"#)
                }
                func call(_ node: Int, _ method: String, _ path: String, _ body: String) async throws -> HTTPResult {
                    try await cluster.served {
                        try await cluster.api(node, method, path, body: body, token: created.json["key"].string)
                    }
                }
                for user in 1...2 {
                    #expect(try await call(user, "PUT", "server/users/shop:\(user)", "{}").status == 200)
                }
                let message = #"{"id":"\#(newID())","as":"shop:1","to_user":"shop:2","content":"shipped"}"#
                let first = try await call(0, "POST", "server/messages", message)
                try await cluster.kill(0)
                let again = try await call(1, "POST", "server/messages", message)
                #expect(first.status == 200 && again.body == first.body)
            }
        }

        @Test(
            "Answers and frames are as the reference describes them", .timeLimit(.minutes(10)),
            .enabled(if: hasSchemathesis, "python3 with its packages schemathesis and websockets is not installed"))
        func reference() async throws {
            let script = URL(fileURLWithPath: #filePath).resolvingSymlinksInPath().deletingLastPathComponent()
                .appendingPathComponent("../Reference/check.py").path
            let log = NSTemporaryDirectory() + "roost-reference-\(newID())"
            defer { for suffix in [".out", ".err"] { try? FileManager.default.removeItem(atPath: log + suffix) } }
            let arguments = [script, try RoostProgram.path(), "--max-examples=3", "--generation-deterministic"]
            let child = try ChildProcess("python3", arguments, log: log)
            #expect(try await child.exited(within: .seconds(180)) == .code(0), "\(child.output)")
        }
    }
}
