import Foundation
import RoostClient
import RoostModel
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Files") struct FileTests {
        /// Five blocks, no two alike.
        private let text = (0..<60_000).map(String.init).joined()

        private func settings(_ files: String) -> String {
            ProcessCluster.defaults + #","partitions":2,"files":{"sweep_seconds":1,\#(files)}"#
        }

        @Test("A file outlives a lost disk and damage, and goes with its message", .timeLimit(.minutes(6)))
        func onDisks() async throws {
            try await ProcessCluster.run(settings: settings(#""min_free_bytes":0"#)) { cluster in
                let (ada, bob) = (try await cluster.account("ada"), try await cluster.account("bob"))
                let talk = try await cluster.conversation("group", ada, with: [bob])
                let (id, upload) = try await cluster.announce(text.utf8.count, by: ada)
                #expect(try await cluster.transfer(0, "PUT", upload, body: "short").status == 400)
                #expect(try await cluster.transfer(0, "PUT", upload, body: text).status == 200)
                #expect((0..<3).count { cluster.copy(of: id, at: $0) != nil } >= 2)
                #expect(try await cluster.transfer(1, "PUT", upload, body: String(text.reversed())).status == 409)
                #expect(try await cluster.transfer(0, "GET", upload).status == 403)
                #expect(try await cluster.locate(id, for: bob).status == 404)
                try await cluster.say(
                    #""op":"send","content":"","attachments":[{"file_id":"\#(id)"}]"#, in: talk, by: ada)
                let address = try #require(try await cluster.locate(id, for: bob).headers["location"])
                #expect(try await cluster.transfer(0, "GET", address.replacing("exp=", with: "exp=1")).status == 403)

                try await cluster.kill(0)
                try FileManager.default.removeItem(atPath: cluster.data(of: 0))
                #expect(try await cluster.transfer(2, "GET", address).body == Array(text.utf8))
                try cluster.start(0)
                try await cluster.ready()
                try await eventually("all have a copy") { (0..<3).allSatisfy { cluster.copy(of: id, at: $0) != nil } }

                // A download finds the damage at one node, and the scrub at another.
                let paths = try (1...2).map { try #require(cluster.copy(of: id, at: $0)) }
                let whole = try Data(contentsOf: paths[0])
                var damaged = whole
                damaged[140_000] ^= 1
                for path in paths { try damaged.write(to: path, options: .atomic) }
                try FileManager.default.setAttributes(
                    [.modificationDate: Date(timeIntervalSince1970: 1)], ofItemAtPath: paths[1].path)
                let part = try await cluster.transfer(1, "GET", address, headers: ["range": "bytes=131000-270000"])
                #expect(part.status == 206 && part.body == Array(Array(text.utf8)[131_000...270_000]))
                try await eventually("both are repaired") { paths.allSatisfy { (try? Data(contentsOf: $0)) == whole } }

                try await cluster.say(#""op":"delete","seq":1"#, in: talk, by: ada)
                #expect(try await cluster.transfer(2, "GET", address).status == 404)
                try await eventually("the bytes are gone") {
                    (0..<3).allSatisfy { cluster.copy(of: id, at: $0) == nil }
                }
            }
        }

        @Test("A node that leaves hands over the only copy", .timeLimit(.minutes(6)))
        func leaving() async throws {
            let cluster = try ProcessCluster(nodes: 2, replication: 1, settings: settings(#""min_free_bytes":0"#))
            defer { cluster.remove() }
            try await cluster.startAll()
            let ada = try await cluster.account("ada")
            let client = try RoostClient(servers: cluster.nodes.map { "http://127.0.0.1:\($0.clientPort)" })
            let file = try await client.upload(Array(text.utf8), name: "digits", token: ada.token)
            let holders = { @Sendable in (0..<2).filter { cluster.copy(of: "\(file.file)", at: $0) != nil } }
            try await eventually("one copy is left") { holders().count == 1 }
            let holder = try #require(holders().first)
            #expect(
                try await cluster.served {
                    try await cluster.admin(
                        holder, "/admin/leave", post: #"{"node_id":"\#(cluster.nodes[holder].id)"}"#)
                }.status < 300)
            _ = try await cluster.child(holder).exited(within: .seconds(60))
            #expect(try await client.download(file, token: ada.token) == Array(text.utf8))
            await client.shutdown()
        }

        @Test("A node stops quietly in the middle of uploads", .timeLimit(.minutes(6)))
        func stopping() async throws {
            try await ProcessCluster.run(nodes: 1, settings: settings(#""min_free_bytes":0"#)) { cluster in
                let (ada, child) = (try await cluster.account("ada"), try cluster.child(0))
                let wires = try (0..<4).map { _ in try Wire(port: cluster.nodes[0].clientPort) }
                for wire in wires {
                    let target = try await cluster.announce(9, by: ada).url.trimmingPrefix(/http:..[^\/]+/)
                    try wire.write("PUT \(target) HTTP/1.1\r\nHost: a\r\nContent-Length: 9\r\n")
                    try wire.write("Expect: 100-continue\r\n\r\n")
                    let answer = try await onThread { try wire.read() }
                    #expect(answer.starts(with: "HTTP/1.1 100".utf8))
                }
                #expect(try await cluster.terminate(0) == .code(0))
                #expect(!child.errors.contains("Cannot schedule"))
                for wire in wires { wire.shut() }
            }
        }

        @Test("/save writes neither elsewhere nor a hidden file") func names() {
            #expect(["../x", ".profile", "a b.png"].map(TerminalFiles.localName) == ["_.._x", "_.profile", "a b.png"])
        }

        @Test("Limits", .timeLimit(.minutes(6)))
        func limits() async throws {
            let files = #""max_file_bytes":4,"bytes_per_day_user":6,"min_free_bytes":1125899906842624"#
            try await ProcessCluster.run(nodes: 1, settings: settings(files)) { cluster in
                let ada = try await cluster.account("ada")
                let (_, upload) = try await cluster.announce(4, by: ada)
                #expect(try await cluster.transfer(0, "PUT", upload, body: "full").status == 507)
                for (size, type, status) in [(5, "a/b", 413), (3, "a/b", 429), (1, "image/png;a=b,text/html", 400)] {
                    let body = #"{"name":"n","type":"\#(type)","size":\#(size)}"#
                    #expect(try await cluster.api(0, "POST", "files", body: body, token: ada.token).status == status)
                }
            }
        }

        @Test("The lone survivor of a recovery takes files, and passes them on", .timeLimit(.minutes(6)))
        func afterARecovery() async throws {
            try await ProcessCluster.run(settings: settings(#""min_free_bytes":0"#)) { cluster in
                let ada = try await cluster.account("ada")
                func upload() async throws -> String {
                    let (id, upload) = try await cluster.announce(text.utf8.count, by: ada)
                    try #require(try await cluster.transfer(0, "PUT", upload, body: text).status == 200)
                    return id
                }
                let earlier = try await upload()
                try await eventually("the survivor has the file and all of the log") {
                    var logs: Set<[Int?]> = []
                    for node in 0..<3 {
                        logs.insert(
                            try await cluster.admin(node, "/admin/partitions").json.array.map {
                                $0["applied_index"].int
                            })
                    }
                    return logs.count == 1 && cluster.copy(of: earlier, at: 0) != nil
                }
                try await cluster.kill([0, 1, 2])
                for node in 1...2 { try FileManager.default.removeItem(atPath: cluster.data(of: node)) }
                let recovery = try await RoostProgram.run(
                    ["recover", "--config", cluster.configPath, "--from", "node-1", "--unsafe"], in: cluster.directory)
                try #require(recovery.status == .code(0), "\(recovery.errors)")
                try cluster.start(0)
                try await cluster.ready([0])

                let files = [earlier, try await upload()]
                for file in files {
                    let address = try #require(try await cluster.locate(file, for: ada).headers["location"])
                    #expect(try await cluster.transfer(0, "GET", address).body == Array(text.utf8))
                }
                try cluster.start(1)
                try await eventually("the next node has both", within: .seconds(60)) {
                    files.allSatisfy { cluster.copy(of: $0, at: 1) != nil }
                }
            }
        }

        @Test("In an S3 bucket, with temporary keys", .needs(.minio), .timeLimit(.minutes(6)))
        func inABucket() async throws {
            try await MinIO.run { minio in
                let keys = try await minio.temporaryKeys()
                let files = """
                    "min_free_bytes":0,"s3":{"endpoint":"\(minio.endpoint)","region":"\(MinIO.region)","bucket":"chat",
                    "access_key":"\(keys.id)","secret_key":"\(keys.secret)","session_token":"\(keys.token)"}
                    """
                let versions = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
                try await minio.call("/chat?versioning=", "-X", "PUT", "-H", "content-type: text/xml", "-d", versions)
                try await ProcessCluster.run(nodes: 1, settings: settings(files)) { cluster in
                    let ada = try await cluster.account("ada")
                    // In one request, and in two parts.
                    for body in [text, String(repeating: text, count: 19)] {
                        try await share(body, by: ada, in: cluster, minio)
                    }
                    let warning = "bucket chat: keeps versions, so deleted files stay in it"
                    try await eventually("the node warns") { try cluster.child(0).errors.contains(warning) }
                    let doctor = try await RoostProgram.run(
                        ["doctor", "--config", cluster.configPath], in: cluster.directory)
                    #expect(doctor.output.contains("WARN  " + warning))
                }
            }
        }

        /// Uploads, downloads, sends and deletes a file.
        private func share(_ body: String, by ada: Account, in cluster: ProcessCluster, _ minio: MinIO) async throws {
            let (id, upload) = try await cluster.announce(body.utf8.count, by: ada)
            #expect(try await cluster.transfer(0, "PUT", upload, body: body).status == 200)
            let isStored = try await minio.call("/chat/\(id)") == body
            #expect(isStored && cluster.copy(of: id, at: 0) == nil)
            let address = try #require(try await cluster.locate(id, for: ada).headers["location"])
            let end = try await cluster.transfer(0, "GET", address, headers: ["range": "bytes=-900000"])
            #expect(end.body == Array(body.utf8.suffix(900_000)))
            let talk = try await cluster.conversation("group", ada, with: [])
            try await cluster.say(#""content":"","attachments":[{"file_id":"\#(id)"}]"#, in: talk, by: ada)
            try await cluster.say(#""op":"delete","seq":1"#, in: talk, by: ada)
            try await eventually("it is gone") { try await !minio.call("/chat").contains(id) }
        }
    }
}
