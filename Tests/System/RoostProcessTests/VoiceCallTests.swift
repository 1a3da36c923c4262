import Foundation
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Voice and video calls") struct VoiceCallTests {
        @Test(
            "The doctor allocates a relay at coturn, and notices a wrong secret", .needs(.coturn),
            .timeLimit(.minutes(2)))
        func doctor() async throws {
            // The port is fixed, because `FreePorts` keeps the UDP ports that it hands out bound.
            let port: Int = 22_610
            let urls: [String] = ["udp", "tcp"].map { "turn:127.0.0.1:\(port)?transport=\($0)" }
            let turn: String = #"{"urls":["\#(urls[0])","\#(urls[1])"],"secret":"${SECRET}"}"#
            let cluster: ProcessCluster = try ProcessCluster(
                nodes: 1, settings: #","calls":{"stun":["stun:127.0.0.1:\#(port)"],"turn":\#(turn)}"#)
            defer { cluster.remove() }
            func findings(secret: String) async throws -> String {
                let words: [String] = [
                    "SECRET=\(secret)", try RoostProgram.path(), "doctor", "--config", cluster.configPath,
                ]
                let doctor: ChildProcess = try ChildProcess("env", words, log: "\(cluster.directory)/run-\(newID())")
                _ = try await doctor.exited(within: .seconds(60))
                return doctor.output
            }
            let options: [String] = [
                "-n", "--listening-ip=127.0.0.1", "--relay-ip=127.0.0.1", "--listening-port=\(port)", "--no-tls",
                "--no-dtls", "--no-cli", "--use-auth-secret", "--static-auth-secret=hush", "--realm=roost",
                "--log-file=stdout", "--pidfile=\(cluster.directory)/pid", "--db=\(cluster.directory)/turndb",
            ]
            let coturn: ChildProcess = try ChildProcess(
                "env", ["turnserver"] + options, log: cluster.directory + "/coturn")
            defer { ChildProcess.killAndWait([coturn]) }

            let good: [String] =
                urls.map { "ok    \($0): it allocates a relay at 127.0.0.1" } + ["it sees this machine as 127.0.0.1"]
            try await eventually("coturn allocates") {
                let output: String = try await findings(secret: "hush")
                return good.allSatisfy { output.contains($0) }
            }
            let output: String = try await findings(secret: "mistaken")
            #expect(urls.allSatisfy { output.contains("FAIL  \($0): it refuses the credentials") }, "\(output)")
            #expect(!output.contains("mistaken"))
        }

        @Test("A call's message is the same after an export and an import", .timeLimit(.minutes(4)))
        func moving() async throws {
            let settings: String = ProcessCluster.defaults + #","partitions":1"#
            let (export, bob) = try await ProcessCluster.run(nodes: 1, settings: settings) { old in
                let (ada, bob) = (try await old.account("ada"), try await old.account("bob"))
                let caller: WireSession = try await old.session(
                    ada, "desk", at: 0, options: .init(query: "&features=calls"))
                let id: String = newID()
                // A new cluster takes calls once its node has announced its version.
                try await eventually("calls are taken") {
                    try await old.api(0, "GET", "threads", token: ada.token).status == 200
                }
                try caller.text(#"{"op":"call.start","id":"\#(id)","to_user":"bob","video":true}"#)
                try await eventually("it rings") { !caller.frames("call").isEmpty }
                let direct: String = try #require(caller.frames("call")[0]["conversation_id"].string)
                try caller.text(#"{"op":"call.end","id":"\#(id)","conversation_id":"\#(direct)"}"#)
                try await eventually("its message comes") { !caller.frames("message").isEmpty }
                return (try await old.roost("export", "--passwords"), bob)
            }
            #expect(export.contains(#""call":{"outcome":"missed","video":true,"duration":0}"#))
            try await ProcessCluster.run(nodes: 1, settings: settings) { new in
                try Data(export.utf8).write(to: URL(fileURLWithPath: new.directory + "/export.jsonl"))
                try await new.roost("import", new.directory + "/export.jsonl")
                let token: String = try await new.logIn(bob).token
                let answer: HTTPResult = try await new.served {
                    try await new.api(0, "GET", "conversations", token: token)
                }
                let list: String = String(decoding: answer.body, as: UTF8.self)
                #expect(list.contains(#""call":{"outcome":"missed","video":true"#) && list.contains(#""unread":1"#))
            }
        }
    }
}
