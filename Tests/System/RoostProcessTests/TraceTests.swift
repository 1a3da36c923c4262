import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Tracing") struct TraceTests {
        @Test("A traceparent shows up in the logs of all nodes", .timeLimit(.minutes(6)))
        func throughAllNodes() async throws {
            try await ProcessCluster.run(settings: ProcessCluster.defaults + #","partitions":1"#) { cluster in
                let (ada, bob) = (try await cluster.account("ada"), try await cluster.account("bob"))
                let group = try await cluster.conversation("group", ada, with: [bob])
                let (sender, receiver) = (
                    try await cluster.live(ada, "phone", at: 0), try await cluster.live(bob, "phone", at: 1)
                )
                defer { receiver.drop() }
                func send(_ fields: String, _ parent: String) async throws {
                    let id = newID()
                    try sender.text(
                        #"{"id":"\#(id)","conversation_id":"\#(group)","traceparent":"\#(parent)",\#(fields)}"#)
                    _ = try await sender.answer(to: id)
                }
                try await cluster.expectTrace([
                    ["received", "applied", "accepted"], ["applied", "delivering"], ["applied"],
                ]) {
                    try await send(#""content":"confidential""#, $0)
                }
                try await cluster.expectTrace([["received", "refused"]]) {
                    try await send(#""op":"delete","seq":999"#, $0)
                }

                let key = try await cluster.served {
                    try await cluster.admin(2, "/admin/apikeys", post: #"{"name":"shop"}"#)
                }
                try await cluster.expectTrace([
                    ["applied"], ["applied", "delivering"], ["received", "applied", "answered"],
                ]) {
                    _ = try await HTTP.call(
                        port: cluster.nodes[2].clientPort, "POST", "/api/server/messages",
                        body: #"{"as":"ada","to_user":"bob","content":"confidential"}"#,
                        token: key.json["key"].string, headers: ["traceparent": $0])
                }
                #expect(!cluster.logs.contains("confidential"))
            }
        }
    }
}

extension ProcessCluster {
    /// Waits for one trace that has these steps at each node. A stalled node may miss a trace, so it tries new ones.
    fileprivate func expectTrace(_ steps: [[String]], after cause: (String) async throws -> Void) async throws {
        var (trace, turn) = ("", 0)
        try await eventually("a trace with \(steps)") {
            if turn % 200 == 0 {
                trace = newID().replacing("-", with: "")
                try await cause("00-\(trace)-00f067aa0ba902b7-01")
            }
            turn += 1
            return try steps.indices.allSatisfy { node in
                let lines = try child(node).errorLines.filter { $0.contains("trace_id=\(trace)") }
                return steps[node].allSatisfy { step in lines.contains { $0.contains("trace: \(step)") } }
            }
        }
    }
}
