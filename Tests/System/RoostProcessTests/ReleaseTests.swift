import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

private let releases = URL(fileURLWithPath: #filePath).appending(path: "../../Releases").standardized
private let newRelease = ProcessInfo.processInfo.environment["ROOST_KEEP_RELEASE"]

extension ProcessSuite {
    /// See `Tests/System/Releases/README.md`.
    @Suite("Data of released versions") struct ReleaseTests {
        enum Source { case tables, log, backup, compacted }

        @Test(
            "It opens, reads as it did, and takes new messages", .timeLimit(.minutes(10)),
            arguments: ["1.0", "1.1", "1.2", "1.3", "1.4", "1.5", "2.0"])
        func opens(release: String) async throws {
            let folder = releases.appending(path: release)
            if release == newRelease { try await KeptNode.record(into: folder) }
            var answers = try String(contentsOf: folder.appending(path: "answers.json"), encoding: .utf8)
            // A wrong result of 1.0: it counted the deleted message among Bob's unread ones.
            if release == "1.0" { answers = answers.replacingOccurrences(of: #""unread":4"#, with: #""unread":3"#) }
            // It also kept the username of a deleted account. Later releases have one whose erasure is still due.
            answers = answers.replacingOccurrences(of: #""username":"dan""#, with: #""username":"deleted user""#)
            let kept = try JSON(Array(answers.utf8))
            try #require(kept["answers"].array.count > 15)

            // Each node waits ten seconds before it erases that account, so all are started before any is checked.
            let sources: [Source] = [.tables, .log, .backup] + (release.isAtLeast("1.1") ? [.compacted] : [])
            var nodes: [KeptNode] = []
            defer { for node in nodes { node.cluster.remove() } }
            for source in sources {
                let node: KeptNode = try await KeptNode(key: #require(kept["api_key"].string))
                nodes.append(node)
                print("Starting a node on the data of \(release): \(source)")
                try await start(node.cluster, on: source, in: folder)
                if release.isAtLeast("1.1") { try await node.continueAnswer(kept["more"]) }
            }
            for (source, node) in zip(sources, nodes) {
                print("Checking the node on the data of \(release): \(source)")
                try await compareAnswers(of: node, with: kept, isRestored: source == .backup)
                try await node.carryOn(group: #require(kept["group"].string), file: #require(kept["file"].string))
                if release.isAtLeast("1.1") { try await node.joinByInvite(kept["more"]) }
                if release.isAtLeast("1.2") {
                    try await node.carryOnWithThreadsAndCalls(kept["threads_and_calls"], isRestored: source == .backup)
                }
                if release.isAtLeast("1.3") { try await node.carryOnWithPrograms(kept["programs"]) }
                if release.isAtLeast("1.4") { try await node.carryOnWithTeam(kept["team"]) }
                if release.isAtLeast("1.5") { try await node.carryOnWithRemovalsAndLinks(kept["removals_and_links"]) }
                if release.isAtLeast("2.0") { try await node.carryOnWithCompany(kept["company"]) }
                let isMigrated = source != .backup && !release.isAtLeast("2.0")
                #expect(node.cluster.local.child(0)?.errors.contains("migrated from format \(release)") == isMigrated)
                #expect(node.cluster.logs.contains("damaged") == (source == .log), "\(node.cluster.logs)")
            }
            try await backUpAndRestore(nodes[0], kept)
        }

        private func start(_ cluster: ProcessCluster, on source: Source, in folder: URL) async throws {
            try await cluster.tar("-xzf", folder.appending(path: "data.tar.gz").path)
            let data = URL(fileURLWithPath: cluster.data(of: 0))
            if source == .backup {
                try FileManager.default.removeItem(at: data)
                try await cluster.useBackup("restore", "--take-over", "--from")
            } else if source == .compacted {
                try FileManager.default.removeItem(at: data)
                try FileManager.default.moveItem(atPath: cluster.directory + "/compacted", toPath: data.path)
            } else if source == .log {
                // What a new replica does: it derives all state from the old entries.
                for partition in 0..<2 { try Data().write(to: data.appending(path: "rebuild-\(partition)")) }
                try FileManager.default.removeItem(at: data.appending(path: "search.db"))
            }
            try await cluster.startAll()
        }

        private func compareAnswers(of node: KeptNode, with kept: JSON, isRestored: Bool) async throws {
            try await eventually("the deleted account is erased") {
                try await !String(decoding: node.call("GET", "/admin/users").body, as: UTF8.self).contains(#""dan""#)
            }
            for old in kept["answers"].array {
                let path = try #require(old["path"].string)
                let now = try await node.call("GET", path, as: old["as"].string).json
                if isRestored, path == "/admin/invites" {
                    #expect(now["invites"].array.isEmpty)
                    continue
                }
                let corrected = try await correctedFields(of: old, at: path, node)
                #expect(
                    old["answer"].losses(in: now, at: path).filter { !corrected.contains(where: $0.hasPrefix) } == [])
            }
        }

        /// A release may have listed a conversation with a reply in a thread that the user does not follow.
        private func correctedFields(of old: JSON, at path: String, _ node: KeptNode) async throws -> [String] {
            var fields: [String] = []
            for (place, listed) in old["answer"]["conversations"].array.enumerated() {
                guard let root = listed["last_message"]["thread"].int, let id = listed["id"].string else { continue }
                let thread = try await node.call(
                    "GET", "/api/conversations/\(id)/threads/\(root)", as: old["as"].string)
                guard thread.json["following"] == .bool(false) else { continue }
                fields += ["last_message", "active_at"].map { "\(path).conversations[\(place)].\($0)" }
            }
            return fields
        }

        /// Into the place that has the release's backup.
        private func backUpAndRestore(_ node: KeptNode, _ kept: JSON) async throws {
            func answers() async throws -> [JSON] {
                var all: [JSON] = []
                // A restore ends the invites to sign up.
                for old in kept["answers"].array where old["path"].string != "/admin/invites" {
                    all.append(try await node.call("GET", #require(old["path"].string), as: old["as"].string).json)
                }
                return all
            }
            let group = "/api/conversations/\(try #require(kept["group"].string))"
            try await eventually("Bob's last acknowledgement is committed") {
                let now = try await node.call("GET", group, as: "bob").json
                return now["members"].array.contains {
                    $0["username"].string == "bob" && $0["delivered_seq"] == now["last_seq"]
                }
            }
            let before = try await answers()
            try await node.cluster.useBackup("backup", "--to")
            try await node.cluster.useBackup("restore", "--check", "--backup", "1", "--from")
            try await node.cluster.kill(0)
            try FileManager.default.removeItem(atPath: node.cluster.data(of: 0))
            try await node.cluster.useBackup("restore", "--take-over", "--from")
            try await node.cluster.startAll()
            try await eventually("the restored cluster speaks the newest version again") {
                try await node.call("GET", group, as: "bob").json["active_at"] != .null
            }
            for (old, new) in zip(before, try await answers()) { #expect(old.losses(in: new, at: "") == []) }
        }
    }
}

/// A node with a little data of every feature.
struct KeptNode {
    let cluster: ProcessCluster
    /// Unlike a token, an API key does not expire.
    let key: String
    let receiver: PushReceiver

    /// Devices expire ten years after the recording, which is the longest allowed.
    static func settings(pushingTo receiver: PushReceiver) -> String {
        let common: String = #""allow_private":true,"secret":"whsec_b25seS1mb3ItdGhpcy10ZXN0LW5ldmVyLXVzZS1pdA==""#
        return """
            ,"partitions":2,"security":{"scrypt_log_n":10},"files":{"min_free_bytes":0},
            "limits":{"device_expiry_seconds":315360000},"auth":{"list_people":true,"issuers":[{"name":"acme",
            "issuer":"https://id.acme.example/","audience":"roost","secret":"only-for-this-test-never-use-it!"}]},
            "hooks":[{"name":"shop","url":"http://127.0.0.1:9/","events":["message.*"],\(common)},
            {"name":"pushes","url":"\(receiver.url)","events":["push.*"],\(common)}]
            """
    }

    private static let firstMessage = #""id":"00000000-0000-4000-8000-000000000001","content":"apple Ünïcödé 🐓""#

    @discardableResult
    func call(_ method: String, _ path: String, _ body: String? = nil, as user: String? = nil) async throws
        -> HTTPResult
    {
        let isAdmin = path.hasPrefix("/admin/")
        let answer = try await cluster.served {
            try await HTTP.call(
                port: isAdmin ? cluster.nodes[0].adminPort : cluster.nodes[0].clientPort, method,
                String(path.trimmingPrefix(/http:..[^\/]+/)), body: body,
                token: isAdmin ? cluster.local.adminEndpoint(0).token : key,
                headers: user.map { ["roost-as": $0] } ?? [:])
        }
        guard answer.status < 400 else { throw HarnessError("\(method) \(path): \(answer.json)") }
        return answer
    }

    @discardableResult
    private func post(_ fields: String, to group: String, as user: String) async throws -> Int? {
        let body = #"{"conversation_id":"\#(group)",\#(fields)}"#
        return try await call("POST", "/api/server/messages", body, as: user).json["seq"].int
    }

    @discardableResult
    func logIn(_ name: String) async throws -> Account {
        let login: JSON = try await call("POST", "/api/login", ProcessCluster.credentials(name)).json
        return Account(name: name, id: login["user_id"].string ?? "", token: login["access_token"].string ?? "")
    }

    /// Checks what no recorded answer shows: the file, the password, the device's cursor and the message ids.
    func carryOn(group: String, file: String) async throws {
        let address = try #require(try await call("GET", "/api/files/\(file)", as: "bob").headers["location"])
        #expect(try await call("GET", address).body == Array("recipe".utf8))
        let bob = try await logIn("bob")
        // The indexes of 1.0 have neither emoji, nor the names of files, nor the parts of a username.
        for path in ["search?q=%F0%9F%90%93", "search?q=a.txt", "users?q=1%20shop"] {
            try await eventually("\(path) finds one") {
                let found = try await call("GET", "/api/" + path, as: "bob").json
                return found.array.count + found["messages"].array.count == 1
            }
        }
        // Before 1.2, accounts had no place in the list of people.
        try await eventually("Bob is listed") {
            try await call("GET", "/api/people", as: "ada").json["users"].array.contains {
                $0["username"].string == "bob"
            }
        }
        let phone = try await cluster.live(bob, "phone", at: 0)
        #expect(try await post(Self.firstMessage, to: group, as: "ada") == 1)
        try await post(#""content":"new""#, to: group, as: "ada")
        try await eventually("the new message") { phone.frames("message").last?["content"].string == "new" }
        #expect(phone.frames("message").map { $0["content"].string } == ["unread", "new"])
    }

    // MARK: Recording

    static func record(into folder: URL) async throws {
        let receiver: PushReceiver = try await PushReceiver()
        try await ProcessCluster.run(nodes: 1, settings: recordingSettings(pushingTo: receiver)) { cluster in
            let key = try await cluster.admin(0, "/admin/apikeys", post: #"{"name":"kept"}"#).json["key"].string
            let node = KeptNode(cluster: cluster, key: try #require(key), receiver: receiver)
            let programs = try await node.fillPrograms()
            let team = try await node.fillTeam()
            let removals = try await node.fillRemovalsAndLinks()
            let company = try await node.fillCompany()
            // This is slow, so it comes before what must still be under way when the node stops.
            let (fields, questions): (String, [Question]) = try await node.fillThreadsAndCalls()
            let (ada, bob) = (try await cluster.account("ada"), try await cluster.account("bob"))
            let group = try await cluster.conversation("group", ada, with: [bob])
            try await node.fillAccounts()
            let file = try await node.fill(group, ada, bob)
            let (more, calls) = try await node.fillAccessAndAnswers()
            let activeCall: String = try await node.beginCall()
            let asked = calls + questions + programs.questions + team.questions + removals.questions + company.questions
            let answers = """
                {"api_key":"\(node.key)","group":"\(group)","file":"\(file)","more":\(more),"programs":\(programs.kept),
                "team":\(team.kept),"removals_and_links":\(removals.kept),"company":\(company.kept),
                "threads_and_calls":{\(fields),"call":\(activeCall)},"answers":[
                \(try await node.answers(group, and: asked).joined(separator: ",\n"))
                ]}

                """
            try await cluster.useBackup("backup", "--to")
            try #require(try await cluster.terminate(0) == .code(0))
            try await node.keepCompactedCopy()
            try FileManager.default.createDirectory(at: folder, withIntermediateDirectories: true)
            try Data(answers.utf8).write(to: folder.appending(path: "answers.json"))
            // Certificates expire, and the node issues new ones.
            try await cluster.tar(
                "-czf", folder.appending(path: "data.tar.gz").path, "--exclude=tls", "data/node-1", "backup",
                "compacted")
        }
    }

    private func fillAccounts() async throws {
        let cyd = try await cluster.account("cyd")
        for name in ["dan", "shop:1"] { try await call("PUT", "/api/server/users/\(name)", "{}") }
        let changes = [
            ("ada", "PUT", "me", #"{"name":"Countess","avatar":"a.png","meta":{"theme":"dark"},"hide_receipts":true}"#),
            ("ada", "PUT", "blocks/cyd", "{}"),
            ("ada", "POST", "conversations", #"{"type":"channel","name":"News","user_ids":["bob"]}"#),
            ("ada", "POST", "server/messages", #"{"to_user":"bob","type":"order","content":{"number":7}}"#),
            ("ada", "PUT", "settings", #"{"hide_last_seen":true,"reachable_by":"contacts"}"#),
            ("bob", "PUT", "devices/tablet/push", #"{"provider":"webhook","token":"abc"}"#),
            ("cyd", "POST", "server/messages", #"{"to_user":"cyd","content":"gone in an hour","ttl":3600}"#),
            ("dan", "DELETE", "me", "{}"),
        ]
        for (user, method, path, body) in changes { try await call(method, "/api/" + path, body, as: user) }
        for path in ["users/\(cyd.id)/disable", "keys/rotate", "hooks/shop/pause"] {
            try await call("POST", "/admin/" + path, "{}")
        }
    }

    /// Returns the id of the attached file.
    private func fill(_ group: String, _ ada: Account, _ bob: Account) async throws -> String {
        let upload = try await call("POST", "/api/files", #"{"name":"a.txt","type":"text/plain","size":6}"#, as: "ada")
        let file = try #require(upload.json["file_id"].string)
        try await call("PUT", try #require(upload.json["upload"]["url"].string), "recipe")
        try await post(Self.firstMessage, to: group, as: "ada")
        let (desk, phone) = (try await cluster.live(ada, "desk", at: 0), try await cluster.live(bob, "phone", at: 0))
        let frames = [
            #""content":"appel pie","reply_to":1,"mentions":["bob"],"silent":true,"meta":{"a":1}"#,
            #""content":"","attachments":[{"file_id":"\#(file)"}]"#, #""content":"oops""#, #""content":"boring""#,
            #""op":"edit","seq":2,"content":"apple pie""#, #""op":"delete","seq":4"#, #""op":"pin","seq":1"#,
            #""op":"react","seq":1,"emoji":["👍"]"#,
        ]
        try phone.text(#"{"op":"read","conversation_id":"\#(group)","seq":1}"#)
        for fields in frames {
            let id = newID()
            try desk.text(#"{"id":"\#(id)","conversation_id":"\#(group)",\#(fields)}"#)
            try #require(try await desk.answer(to: id)["op"].string == "accepted")
        }
        let path = "/api/conversations/\(group)"
        try await call("PUT", path, #"{"name":"Tea","avatar":"cup"}"#, as: "ada")
        try await call("POST", path + "/members", #"{"action":"add","user_ids":["shop:1"]}"#, as: "ada")
        try await call("POST", path + "/members", #"{"action":"promote","user_ids":["bob"]}"#, as: "ada")
        try await call("PUT", path + "/me", #"{"archived":true,"pinned":true}"#, as: "bob")
        try await call("PUT", path + "/me", #"{"muted_until":4000000000}"#, as: "ada")
        try await call("DELETE", path + "/messages/5?for=me", as: "bob")
        try await call("POST", "/api/reports", #"{"conversation_id":"\#(group)","seq":1,"reason":"sour"}"#, as: "bob")
        // Acknowledgements are committed about a second late. If this is too short, the check that follows fails.
        try await pause(for: .seconds(4))
        for session in [desk, phone] { session.drop() }
        try await post(#""content":"unread""#, to: group, as: "ada")
        return file
    }

    /// Only answers that do not change with time.
    private func answers(_ group: String, and more: [(String, String)]) async throws -> [String] {
        let parts = ["", "/members", "/messages", "/messages/1/reactions"].map { "conversations/\(group)\($0)" }
        let own = ["me", "settings", "blocks", "push", "conversations", "users?q=coun", "search?q=appl"] + parts
        let calls =
            ["ada", "bob"].flatMap { user in own.map { (user, "/api/\($0)") } }
            + ["users", "reports"].map { ("", "/admin/\($0)") } + more
        var answers: [String] = []
        for (user, path) in calls {
            let body = String(decoding: try await call("GET", path, as: user).body, as: UTF8.self)
            answers.append(#"{"as":"\#(user)","path":"\#(path)","answer":\#(body)}"#)
        }
        return answers
    }
}

extension KeptNode {
    /// Makes a node that has no data yet and is not started.
    fileprivate init(key: String) async throws {
        let receiver: PushReceiver = try await PushReceiver()
        // An account is erased after twice this time.
        let timing: String = #","timing":{"proposal_timeout_ms":5000}"#
        let cluster: ProcessCluster = try ProcessCluster(
            nodes: 1, settings: Self.settings(pushingTo: receiver) + timing)
        self.init(cluster: cluster, key: key, receiver: receiver)
    }
}

extension String {
    fileprivate func isAtLeast(_ release: String) -> Bool { compare(release, options: .numeric) != .orderedAscending }
}

extension ProcessCluster {
    fileprivate func useBackup(_ words: String...) async throws {
        let arguments = words + [directory + "/backup", "--config", configPath]
        let child = try await RoostProgram.run(arguments, in: directory)
        guard child.status == .code(0) else { throw HarnessError(child.errors) }
    }

    fileprivate func tar(_ arguments: String...) async throws {
        let tar = try ChildProcess("tar", ["-C", directory] + arguments, log: directory + "/tar")
        guard try await tar.exited() == .code(0) else { throw HarnessError(tar.errors) }
    }
}

extension JSON {
    /// What is missing or different in a newer answer. New fields are allowed, and so is a new `state` of a list, which
    /// a restored cluster must not share with the former one. A conversation's revision rises with each new leader, and a
    /// user's with a restore.
    /// Whether a user with quiet hours is `quiet` depends on the time of day, so `checkQuietHours` checks that.
    fileprivate func losses(in newer: JSON, at path: String) -> [String] {
        switch (self, newer) {
        case (.object(let fields), .object):
            fields.filter { $0.key != "state" || fields["conversations"] == nil }
                .filter {
                    $0 != "revision" || fields["last_seq"] ?? fields["user_id"] == nil
                        || newer[$0].int ?? 0 < $1.int ?? 0
                }
                .filter { $0.key != "quiet" || self["quiet_hours"] == .null }
                .flatMap { $1.losses(in: newer[$0], at: "\(path).\($0)") }
        case (.array(let old), .array(let new)) where old.count == new.count:
            old.indices.flatMap { old[$0].losses(in: new[$0], at: "\(path)[\($0)]") }
        default: self == newer ? [] : ["\(path) was \(self), and is \(newer)"]
        }
    }
}
