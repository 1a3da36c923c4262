import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Addresses")
    struct AddressTests {
        @Test(
            "Commands find a node wherever it listens", .timeLimit(.minutes(6)),
            arguments: [
                (#""::1""#, "[::1]"), (#""127.0.1.1""#, "127.0.1.1"),
                (#""behind-nat.invalid","listen_host":"127.0.0.1""#, "behind-nat.invalid"),
            ])
        func commandsFindTheNode(host: String, announced: String) async throws {
            let cluster = try ProcessCluster(nodes: 1, settings: #","partitions":1,"security":{"peer_tls":"off"}"#)
            defer { cluster.remove() }
            let file = try String(contentsOfFile: cluster.configPath, encoding: .utf8)
            try cluster.write("\u{feff}" + file.replacing(#""127.0.0.1""#, with: host))
            try await cluster.startAll()
            let node = try cluster.child(0)
            try await eventually("the node says that it is ready") { node.output.hasSuffix("\n") }
            #expect(node.output.contains(" client=http://\(announced):\(cluster.nodes[0].clientPort) "))
            for command in [["status"], ["backup", "--to", "\(cluster.directory)/backup"]] {
                let child = try await RoostProgram.run(
                    command + ["--config", cluster.configPath], in: cluster.directory)
                #expect(child.status == .code(0), "\(child.errors)")
            }
            let doctor = try await RoostProgram.run(["doctor", "--config", cluster.configPath], in: cluster.directory)
            #expect(doctor.output.contains("\nnode-1\n"), "\(doctor.errors)")
        }
    }
}
