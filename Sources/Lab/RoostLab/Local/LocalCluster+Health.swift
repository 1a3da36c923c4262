internal import Foundation
internal import RoostCLI
internal import RoostClient

extension LocalCluster {
    /// Starts all nodes, and waits until they serve.
    func startAll() async throws {
        for node in nodes.indices { try start(node) }
        try await waitUntilReady(within: 60)
    }

    /// Throws if a node has exited for any other reason than `SIGKILL`.
    func checkAlive() throws {
        for (node, place) in nodes.enumerated() {
            guard let status = child(node)?.status, status != .signal(SIGKILL) else { continue }
            let lastLine = child(node)?.errorLines.last ?? ""
            throw ClusterFailure("\(place.id) ended by itself: \(status)\n  \(lastLine)")
        }
    }

    /// Waits until every node is ready and all its replicas have their data, so that they can vote. Only then may a
    /// test destroy the next disk.
    func waitUntilReady(within seconds: Double) async throws {
        let deadline = BenchLoop.now + UInt64(seconds * 1e9)
        for node in nodes {
            try await AdminClient.with([AdminEndpoint(url: "http://127.0.0.1:\(node.adminPort)")]) { client in
                while true {
                    try checkAlive()
                    do {
                        _ = try await client.get("/readyz")
                        let unfilled = try await client.get("/admin/cluster")["unfilled_replicas"]?.intValue ?? 0
                        if unfilled == 0 { return }
                        throw Failure("\(unfilled) of its replicas are not filled")
                    } catch {
                        guard BenchLoop.now < deadline else {
                            let reason = (error as? Failure)?.message ?? "\(error)"
                            throw ClusterFailure("\(node.id) does not serve within \(Int(seconds)) s: \(reason)")
                        }
                    }
                    try await Task.sleep(for: .milliseconds(50))
                }
            }
        }
    }
}

/// An error for a cluster that has broken one of its guarantees, or whose nodes have died or do not serve.
struct ClusterFailure: Error {
    var message: String
    init(_ message: String) { self.message = message }
}
