import Foundation
import RoostTesting
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Backup and export") struct BackupTests {
        private let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#
        /// More than one object of a backup.
        private let bytes = String(repeating: (0..<30_000).map(String.init).joined(), count: 8)

        @Test("An incremental backup becomes a larger cluster, without deleted text", .timeLimit(.minutes(6)))
        func restoring() async throws {
            let new = try ProcessCluster(nodes: 3, settings: settings)
            defer { new.remove() }
            let place = new.directory + "/backup"
            let (ada, talk, file, history) = try await ProcessCluster.run(nodes: 1, settings: settings) { old in
                let ada = try await old.account("ada")
                let talk = try await old.conversation("group", ada, with: [])
                try await old.say(#""content":"a regrettable remark""#, in: talk, by: ada)
                let file = try await old.share(bytes, in: talk, by: ada)
                #expect(try await old.roost("backup", "--to", place).contains("full: 1.1"))
                try await old.say(#""op":"delete","seq":1"#, in: talk, by: ada)
                #expect(try await old.roost("backup", "--to", place, "--keep", "0", exit: 64).contains("at least 1"))
                let summary = try await old.roost("backup", "--to", place, "--keep", "1")
                #expect(summary.contains(#/incremental: \d{1,4} bytes/#) && summary.contains("removed: 1"))
                let stored = try FileManager.default.subpathsOfDirectory(atPath: place)
                    .compactMap { FileManager.default.contents(atPath: "\(place)/\($0)") }
                #expect(stored.contains { $0.range(of: Data("digits.txt".utf8)) != nil })
                #expect(!stored.contains { $0.range(of: Data("regrettable".utf8)) != nil })
                let metrics = String(decoding: try await old.admin(0, "/metrics").body, as: UTF8.self)
                #expect(metrics.contains("roost_last_backup") && !metrics.contains("backup_timestamp_seconds 0"))
                #expect(try await old.admin(0, "/admin/data/read").status == 405)
                try await eventually("reads are audited") {
                    try (old.child(0).errors + old.child(0).output).contains("/admin/data/read")
                }
                return (ada, talk, file, try await old.history(of: talk, for: ada))
            }
            try await new.roost("restore", "--from", place)
            // As if it had been killed.
            try Data("roost restore did not finish".utf8).write(
                to: URL(fileURLWithPath: new.data(of: 0) + "/set-aside"))
            #expect(try await new.roost("node", "--id", new.nodes[0].id, exit: 78).contains("run it again"))
            try await new.roost("restore", "--from", place)
            #expect(try await new.roost("restore", "--from", place, exit: 73).contains("is not empty"))
            let config = new.directory + "/cluster.json"
            #expect(try await new.roost("restore", "--from", config, exit: 74).contains("give --from the directory"))
            let database = try #require(FileManager.default.contents(atPath: new.data(of: 0) + "/roost.db"))
            #expect(database.range(of: Data("digits.txt".utf8)) != nil)
            #expect(database.range(of: Data("regrettable".utf8)) == nil)

            var isFilled = false
            defer { if !isFilled { print(new.logs) } }
            try await new.startAll()
            #expect(try await new.served { try await new.api(1, "GET", "me", token: ada.token) }.status == 401)
            let again = try await new.logIn(ada)
            let welcome = try await new.live(again, "desk", at: 0).frames("welcome")
            #expect(welcome.first?["cluster_id"].string?.count == 36)
            #expect(try await new.history(of: talk, for: again) == history)
            try await new.say(#""content":"back again""#, in: talk, by: again)
            let address = try #require(try await new.locate(file, for: again).headers["location"])
            for node in 1...2 {
                try await eventually("it is filled", within: .seconds(60)) {
                    try await new.admin(node, "/admin/cluster").json["unfilled_replicas"].int == 0
                        && new.copy(of: file, at: node) != nil
                }
            }
            isFilled = true
            let joins = try new.child(0).errors.split(separator: "\n").filter { $0.contains("joins as a learner") }
            #expect(!joins.isEmpty && joins.allSatisfy { $0.contains("after the restore") && !$0.contains("WARN") })
            try await new.kill(0)
            #expect(try await new.transfer(1, "GET", address).body == Array(bytes.utf8))
            try await new.roost("take-over", "--yes")
            #expect(try await new.roost("backup", "--to", place).contains("full"))
        }

        @Test("An import says what becomes of another system's history", .timeLimit(.minutes(6)))
        func fromAnotherSystem() async throws {
            try await ProcessCluster.run(nodes: 1, settings: settings + #","limits":{"max_members":2}"#) { cluster in
                let (ada, talk, path) = (try await cluster.account("ada"), newID(), cluster.directory + "/in.jsonl")
                func message(_ id: String, _ seq: Int, _ fields: String) -> String {
                    #"{"record":"message","conversation_id":"\#(talk)","id":"\#(id)","seq":\#(seq),"#
                        + #""sender_id":"bob","sent_at":\#(100 + seq),\#(fields)}"#
                }
                let names = ["Ada", "bob", "eve"]
                var lines = names.map { #"{"record":"user","username":"\#($0)"}"# }
                lines.append(#"{"record":"conversation","id":"\#(talk)","type":"group","name":"Trip"}"#)
                lines += names.map { #"{"record":"member","conversation_id":"\#(talk)","user_id":"\#($0)"}"# }
                lines += [message(newID(), 0, #""content":"one""#), message(newID(), 1, #""content":2,"reply_to":0"#)]
                let text = lines.joined(separator: "\r\n")
                try #require(text.data(using: .utf16)).write(to: URL(fileURLWithPath: path))
                try await cluster.roost("import", path, "--user", "Ada=ada")
                let history = try await cluster.history(of: talk, for: ada)
                try #require(history.map { $0["seq"].int } == [1, 2])
                #expect(history[0]["content"].string == "one" && history[1]["reply_to"].int == 1)

                let changed = text.replacing("Trip", with: "Tour").replacing(#""one""#, with: "1")
                try (changed + "\r\n" + message(newID(), -1, #""content":0"#)).write(
                    toFile: path, atomically: false, encoding: .utf8)
                let report = try await cluster.roost("import", path, exit: 1)
                for note in [
                    #"line 1: user "Ada" is merged with the cluster's "ada""#, "line 8: seq 0 becomes 1",
                    #"line 4: conversation "Tour" has 3 members, more than max_members (2)"#, "keeps the name",
                    "keeps the content", "is left out: the cluster has later ones",
                ] { #expect(report.contains(note), "\(report)") }

                try text.replacing(#""sender_id":"bob""#, with: #""sender_id":"Zed""#)
                    .write(toFile: path, atomically: false, encoding: .utf8)
                #expect(try await cluster.roost("import", path, exit: 65).contains(#"line 8: user "Zed" is neither"#))
            }
        }

        @Test("After an import everybody reads what they could read before", .timeLimit(.minutes(6)))
        func moving() async throws {
            try await ProcessCluster.run(nodes: 1, settings: settings) { old in
                let (ada, bob, eve) = (
                    try await old.account("ada"), try await old.account("bob"), try await old.account("eve")
                )
                let talk = try await old.conversation("group", ada, with: [eve])
                for fields in [
                    #""content":"regrettable""#, #""op":"delete","seq":1"#, #""content":"regrettable too""#,
                    #""op":"edit","seq":3,"type":"text","content":"early""#, #""op":"react","seq":3,"emoji":["👍"]"#,
                    "\"content\":{\n\"n\":1.50},\"reply_to\":3",
                    #""op":"edit","seq":3,"type":"text","content":"early, and edited last""#,
                ] { try await old.say(fields, in: talk, by: eve) }
                for (action, user) in [("remove", eve), ("add", bob)] {
                    let body = #"{"action":"\#(action)","user_ids":["\#(user.id)"]}"#
                    let answer = try await old.api(
                        0, "POST", "conversations/\(talk)/members", body: body, token: ada.token)
                    try #require(answer.status == 200)
                }
                let file = try await old.share("some bytes", in: talk, by: ada)

                let (path, files) = (old.directory + "/export.jsonl", old.directory + "/files")
                let export = try await old.roost("export", "--passwords", "--files", files)
                #expect(export.contains(#""n":1.50"#) && !export.contains("regrettable"))
                let own = try await old.roost("export", "--user", "bob")
                #expect(
                    own.contains(file) && !own.contains("early") && !own.contains("scrypt") && !own.contains(eve.id))
                #expect(try await old.roost("export", "--conversation", talk).contains("early"))
                try Data(export.utf8).write(to: URL(fileURLWithPath: path))

                try await ProcessCluster.run(nodes: 1, settings: settings.replacing(":2,", with: ":3,")) { new in
                    #expect(try await new.roost("import", path, "--files", files).contains("messages: 3"))
                    for user in [ada, bob, eve] {
                        let before = try await old.history(of: talk, for: user).filter { $0["deleted"].isNull }
                        let after = try await new.history(of: talk, for: new.logIn(user))
                        for field in ["id", "sender_id", "sent_at", "edited_at", "content", "attachments"] {
                            #expect(!after.isEmpty && after.map { $0[field] } == before.map { $0[field] })
                        }
                    }
                    let owner = try await new.logIn(ada)
                    let history = try await new.history(of: talk, for: owner)
                    try #require(history.count == 3)
                    #expect(history[0]["reactions"]["👍"].int == 1 && history[1]["reply_to"] == history[0]["seq"])
                    let address = try #require(try await new.locate(file, for: owner).headers["location"])
                    #expect(try await new.transfer(0, "GET", address).body == Array("some bytes".utf8))

                    try await new.say(#""op":"delete","seq":1"#, in: talk, by: owner)
                    _ = try await new.terminate(0)
                    try await new.startAll()
                    let once = try await new.roost("export")
                    try await new.roost("import", path, "--files", files)
                    #expect(try await new.roost("export") == once && !once.contains("early"))
                }
            }
        }

        @Test("A backup in a bucket, with temporary keys", .needs(.minio), .timeLimit(.minutes(6)))
        func inABucket() async throws {
            try await MinIO.run { minio in
                let keys = try await minio.temporaryKeys()
                let environment = [
                    "AWS_ACCESS_KEY_ID=\(keys.id)", "AWS_SECRET_ACCESS_KEY=\(keys.secret)",
                    "AWS_SESSION_TOKEN=\(keys.token)", "AWS_ENDPOINT_URL_S3=\(minio.endpoint)", "AWS_REGION=",
                    "AWS_DEFAULT_REGION=\(MinIO.region)",
                ]
                try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                    let ada = try await cluster.account("ada")
                    _ = try await cluster.share(bytes, in: cluster.conversation("group", ada, with: []), by: ada)
                    let refusal = try await cluster.roost(
                        "backup", "--to", "s3://chat/a", environment: environment + ["AWS_REGION=us-west-2"], exit: 74)
                    #expect(refusal.contains("set the region to \(MinIO.region)"))
                    for kind in ["full", "incremental"] {
                        let summary = try await cluster.roost("backup", "--to", "s3://chat/a", environment: environment)
                        #expect(summary.contains(kind))
                    }
                    let limited = try await minio.temporaryKeys(allowing: ["GetObject", "PutObject", "ListBucket"])
                    let withoutDeleting = [
                        "AWS_ACCESS_KEY_ID=\(limited.id)", "AWS_SECRET_ACCESS_KEY=\(limited.secret)",
                        "AWS_SESSION_TOKEN=\(limited.token)",
                    ]
                    let denial = try await cluster.roost(
                        "backup", "--to", "s3://chat/a", "--keep", "1", environment: environment + withoutDeleting,
                        exit: 74)
                    #expect(denial.contains("backup 3 counts") && denial.contains("AccessDenied"))
                    let summary = try await cluster.roost(
                        "backup", "--to", "s3://chat/a", "--keep", "1", environment: environment)
                    #expect(summary.contains("removed: 3"))
                    #expect(try await !minio.call("/chat").contains("a/claims/"))
                    try await cluster.kill(0)
                    try FileManager.default.removeItem(atPath: cluster.data(of: 0))
                    try await cluster.roost("restore", "--from", "s3://chat/a", environment: environment)
                    try await cluster.startAll()
                    _ = try await cluster.logIn(ada)
                }
            }
        }

        @Test("A rehearsal leaves the bucket alone", .needs(.minio), .timeLimit(.minutes(6)), arguments: [1, 3])
        func rehearsalWithABucket(nodes: Int) async throws {
            try await MinIO.run { minio in
                let keys = try await minio.temporaryKeys()
                let settings = """
                    \(ProcessCluster.defaults),"partitions":2,"files":{"min_free_bytes":0,"s3":{"bucket":"chat",
                    "endpoint":"\(minio.endpoint)","region":"\(MinIO.region)","access_key":"\(keys.id)",
                    "secret_key":"\(keys.secret)","session_token":"\(keys.token)"}}
                    """
                let copy = try ProcessCluster(nodes: nodes, settings: settings)
                defer { copy.remove() }
                let place = copy.directory + "/backup"
                let (account, talk, kept, erased) = try await ProcessCluster.run(nodes: 1, settings: settings) { live in
                    let ada = try await live.account("ada")
                    let talk = try await live.conversation("group", ada, with: [])
                    let kept = try await live.share("kept", in: talk, by: ada)
                    let erased = try await live.share("erased", in: talk, by: ada)
                    try await live.roost("backup", "--to", place)
                    try await live.say(#""op":"delete","seq":2"#, in: talk, by: ada)
                    try await eventually("the live cluster erases it") {
                        try await !minio.call("/chat").contains(erased)
                    }
                    return (ada, talk, kept, erased)
                }
                let before = try await minio.call("/chat")
                try await copy.roost("restore", "--from", place)
                try await copy.startAll()
                let ada = try await copy.logIn(account)
                let added = try await copy.share("added", in: talk, by: ada)
                let marker = try await copy.share("marker", in: talk, by: ada)
                // The round that deletes the second copy begins after all work on the first file has ended.
                for (seq, file) in [(1, kept), (4, marker)] {
                    try await copy.say(#""op":"delete","seq":\#(seq)"#, in: talk, by: ada)
                    try await eventually("the copies on the disks are deleted", within: .seconds(60)) {
                        (0..<nodes).allSatisfy { copy.copy(of: file, at: $0) == nil }
                    }
                }
                for (file, text) in [(erased, "erased"), (added, "added")] {
                    let address = try #require(try await copy.locate(file, for: ada).headers["location"])
                    #expect(try await copy.transfer(0, "GET", address).body == Array(text.utf8))
                }
                #expect(try await minio.call("/chat") == before && before.contains(kept))

                try await copy.roost("take-over", "--yes")
                try await eventually("the bucket follows the restored cluster", within: .seconds(60)) {
                    let listing = try await minio.call("/chat")
                    return [kept, erased, added].map { listing.contains($0) } == [false, true, true]
                }
            }
        }

        @Test("No command takes another machine for a local folder")
        func elsewhere() async throws {
            let cluster = try ProcessCluster(nodes: 1, settings: settings)
            defer { cluster.remove() }
            for command in [
                "backup --to", "restore --check --from", "export --files", "recover --from node-1 --save",
                "certs init --ca", "certs issue --id a --out", "node --id node-1 --data-dir",
            ] {
                let words =
                    command.split(separator: " ").map(String.init) + ["ada@host:/a", "--config", cluster.configPath]
                let child = try await RoostProgram.run(words, in: cluster.directory)
                #expect(child.status == .code(64) && child.errors.contains("write ./ada@host:/a"), "\(command)")
            }
        }
    }
}

extension ProcessCluster {
    fileprivate func history(of conversation: String, for account: Account) async throws -> [JSON] {
        let path = "conversations/\(conversation)/messages?after=0"
        let answer = try await served { try await api(0, "GET", path, token: account.token) }
        try #require(answer.status == 200)
        return answer.json.array
    }

    /// Returns the id of the file.
    fileprivate func share(_ bytes: String, in conversation: String, by account: Account) async throws -> String {
        let (id, upload) = try await announce(bytes.utf8.count, by: account)
        #expect(try await transfer(0, "PUT", upload, body: bytes).status == 200)
        try await say(#""content":"","attachments":[{"file_id":"\#(id)"}]"#, in: conversation, by: account)
        return id
    }
}
