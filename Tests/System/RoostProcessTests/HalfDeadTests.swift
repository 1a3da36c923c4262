import Foundation
import RoostCore
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    /// The simulator holds these faults to 2 s. Here they meet real threads and sockets, on a machine that may be busy.
    @Suite("Machines that are half dead")
    struct HalfDeadTests {
        /// Returns a group that each node leads and will keep. In a new cluster, some leaders have yet to hand over.
        private static func groups(of owner: Account, with member: Account, _ cluster: ProcessCluster) async throws
            -> [String]
        {
            let partitions = try await cluster.admin(0, "/admin/partitions").json.array.count
            let layout = Placement.layout(partitions: partitions, among: cluster.nodes.map { NodeID($0.id) }, count: 3)
            var byLeader: [Int: String] = [:]
            try await eventually("each node leads a group", within: .seconds(60)) {
                let group = try await cluster.conversation("group", owner, with: [member], name: "группа")
                let place = try await cluster.admin(0, "/admin/conversations/\(group)").json
                let preferred = layout[try #require(place["partition"].int)].first?.name
                let leader = place["leader"].string
                if leader == preferred, let node = cluster.index(of: leader) { byLeader[node] = group }
                return byLeader.count == 3
            }
            return byLeader.sorted { $0.key < $1.key }.map(\.value)
        }

        private static func expectAccepted(_ groups: [String], _ sessions: [WireSession]) async throws {
            let sends = try sessions.flatMap { session in try groups.map { (session, try session.send("hi", to: $0)) } }
            for (session, id) in sends { #expect(try await session.answer(to: id)["op"].string == "accepted") }
        }

        @Test(
            "A disk hangs, answers again, and hangs when its node is stopped", .needs(.ptrace), .timeLimit(.minutes(6)))
        func hungDisk() async throws {
            try await ProcessCluster.run { cluster in
                let (alice, bob) = (try await cluster.account("alice"), try await cluster.account("bob"))
                let groups = try await Self.groups(of: alice, with: bob, cluster)
                let senders = [
                    try await cluster.live(alice, "near", at: 0), try await cluster.live(alice, "far", at: 1),
                ]
                let disk = try await HungDisk(of: cluster.child(0).pid)
                defer { disk.end() }
                try await Self.expectAccepted(groups, senders)
                try await eventually("it is not ready") { try await cluster.admin(0, "/readyz").status == 503 }
                try await eventually("health names it") {
                    try await "\(cluster.admin(1, "/admin/health").json)".contains("The disk of node-1 hangs")
                }
                try await eventually("so does the status of another node") {
                    let admin = "http://127.0.0.1:\(cluster.nodes[1].adminPort)"
                    let arguments = ["status", "--config", cluster.configPath, "--admin", admin]
                    return try await RoostProgram.run(arguments, in: cluster.directory).output
                        .contains("PROBLEM: The disk of node-1 hangs")
                }
                let reader = try await cluster.live(bob, "phone", at: 0)
                #expect(reader.messages.count == groups.count * senders.count)
                let upload = try await cluster.announce(4, by: alice).url
                let target = String(upload.trimmingPrefix(/http:..[^\/]+/))
                let refusal = try await HTTP.call(
                    port: cluster.nodes[0].clientPort, "PUT", target, body: "file", timeout: 90)
                #expect(refusal.status == 503)
                #expect(try await cluster.transfer(1, "PUT", upload, body: "file").status == 200)

                disk.end()
                try await cluster.ready()
                let again = try await HungDisk(of: cluster.child(0).pid)
                defer { again.end() }
                try await Self.expectAccepted(groups, senders)
                #expect(try await cluster.terminate(0) == .code(74))
                #expect(try cluster.child(0).errors.contains("Nothing is lost. Check the disk"))
            }
        }

        @Test("Clients are turned away while a read holds up the event loop", .needs(.ptrace), .timeLimit(.minutes(6)))
        func hungRead() async throws {
            try await ProcessCluster.run { cluster in
                let (alice, bob) = (try await cluster.account("alice"), try await cluster.account("bob"))
                let groups = try await Self.groups(of: alice, with: bob, cluster)
                let (near, far) = (
                    try await cluster.live(alice, "near", at: 0), try await cluster.live(alice, "far", at: 1)
                )
                let disk = try await HungDisk(of: cluster.child(0).pid, on: .read)
                defer { disk.end() }
                // Every replica looks up the id of a conversation's first message.
                try await Self.expectAccepted(groups, [far])
                try await eventually("its client is disconnected", within: .seconds(20)) { near.isEnded }
                #expect(try await onThread { try Wire(port: cluster.nodes[0].clientPort).read() }.isEmpty)

                disk.end()
                try await cluster.ready()
                #expect(try cluster.child(0).errors.contains("the disk hangs on a read"))
                let reader = try await cluster.live(bob, "phone", at: 0)
                #expect(reader.messages.count == groups.count)
            }
        }

        @Test("A silent link is bypassed before its connections time out", .timeLimit(.minutes(6)))
        func silentLink() async throws {
            try await ProcessCluster.run(proxied: true) { cluster in
                let (alice, bob) = (try await cluster.account("alice"), try await cluster.account("bob"))
                let groups = try await Self.groups(of: alice, with: bob, cluster)
                let senders = [
                    try await cluster.live(alice, "one", at: 0), try await cluster.live(alice, "two", at: 1),
                ]
                cluster.links.set(.stalled, between: .init(0, 1))
                try await Self.expectAccepted(groups, senders)
                for node in 0...1 {
                    let log = try cluster.child(node).errors.split(separator: "\n")
                    let first = log.first { $0.contains("frames go through node-3") || $0.contains("nothing heard") }
                    #expect(first?.contains("frames go through node-3") == true, "\(log)")
                }
            }
        }

        @Test("A restarted peer links although both ports are flooded", .needs(.prlimit), .timeLimit(.minutes(6)))
        func flood() async throws {
            try await ProcessCluster.run { cluster in
                let limited = cluster.directory + "/limited"
                let script = "#!/bin/sh\nexec prlimit --nofile=256 '\(try RoostProgram.path())' \"$@\"\n"
                #expect(FileManager.default.createFile(atPath: limited, contents: Data(script.utf8)))
                chmod(limited, 0o700)
                try await cluster.kill(0)
                cluster.local.install(limited, on: 0)
                try cluster.start(0)
                try await cluster.ready()
                try await cluster.kill(1)
                let ports = [cluster.nodes[0].adminPort, cluster.nodes[0].clientPort]
                let flood = try ports.flatMap { port in try (0..<300).map { _ in try Wire(port: port) } }
                defer { withExtendedLifetime(flood) {} }
                try cluster.start(1)
                try await cluster.ready([1])
                let files = try FileManager.default.contentsOfDirectory(atPath: "/proc/\(cluster.child(0).pid)/fd")
                // The node closes silent connections after 10 s. The link must not have waited for that.
                #expect((100..<224).contains(files.count))
            }
        }
    }
}
