import Foundation
import RoostClient
import RoostModel
import Testing

@testable import RoostLab

extension ProcessSuite {
    @Suite("The Swift client after a snapshot was put back") @MainActor struct SwiftRewindTests {
        @Test("Shows exactly what the node has", .timeLimit(.minutes(3)))
        func snapshot() async throws {
            try await ProcessCluster.run(nodes: 1) { cluster in try await Self.play(cluster) }
        }

        private static func play(_ cluster: ProcessCluster) async throws {
            let servers: [String] = ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"]
            let data: String = cluster.data(of: 0)
            let snapshot: String = cluster.directory + "/snapshot"
            let alice = try await Messenger(servers: servers, store: nil)
            let bob = try await Messenger(servers: servers, store: cluster.directory + "/bob.db")
            for (messenger, name) in [(alice, "alice"), (bob, "bob")] {
                try await messenger.client.register(username: name, password: "battery staple")
                try await messenger.logIn(username: name, password: "battery staple")
            }
            let hers: LiveChat = try await alice.open(with: "bob")
            let his: LiveChat = try await bob.open(with: "alice")

            func restart(after change: () throws -> Void) async throws {
                for messenger in [alice, bob] { await messenger.suspend() }
                _ = try await cluster.terminate(0)
                try change()
                try await cluster.startAll()
                await alice.resume()
            }
            func say(_ texts: [String], andShow shown: [String]) async throws {
                for text in texts { try hers.send(text) }
                try await eventually("Alice's messages are accepted") { alice.pending == 0 }
                await bob.resume()
                try await eventually("Bob sees \(shown)") { his.messages.map(\.text) == shown }
            }

            try await say(["kept"], andShow: ["kept"])
            try await restart { try FileManager.default.copyItem(atPath: data, toPath: snapshot) }
            try await say(["lost 1", "lost 2"], andShow: ["kept", "lost 1", "lost 2"])
            try await restart {
                try FileManager.default.removeItem(atPath: data)
                try FileManager.default.moveItem(atPath: snapshot, toPath: data)
            }
            try await say(["new"], andShow: ["kept", "new"])
            for messenger in [alice, bob] { await messenger.suspend() }
        }
    }
}
