import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Invites, open groups and moderation") struct AccessTests {
        private let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#

        @Test("A group's life, through the death of a node and an export", .timeLimit(.minutes(6)))
        func aGroup() async throws {
            let (export, id, code, signUp) = try await ProcessCluster.run(settings: settings) { cluster in
                let club = try await Club(cluster)
                try await club.race()
                try await cluster.kill(2)
                try await club.history()
                try await club.directory()
                try await club.moderation()
                try await club.media()
                let code = try await club.call("POST", "~/invites", by: club.ada).json["code"].string
                let limits = #"{"max_uses":2,"expires_in":3600}"#
                let signUp = try await cluster.served { try await cluster.admin(0, "/admin/invites", post: limits) }
                    .json
                #expect(try await !cluster.roost("export", "--user", "ada").contains("sign_up_invite"))
                return (try await cluster.roost("export", "--passwords"), club.id, try #require(code), signUp)
            }
            try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                let path = cluster.directory + "/export.jsonl"
                let used = export.replacing(#""max_uses":2,"uses":0"#, with: #""max_uses":2,"uses":1"#)
                try Data(used.utf8).write(to: URL(fileURLWithPath: path))
                try await cluster.roost("import", path)
                let (bob, new) = (try await cluster.logIn(Account(name: "bob", id: "", token: "")), "newcomer")
                #expect(try await cluster.api(0, "POST", "conversations/\(id)/join", token: bob.token).status == 403)
                let token = try await cluster.account(new).token
                let joined = try await cluster.api(0, "POST", "invites/\(code)/join", token: token).json
                #expect(joined["history"].string == "all" && joined["slow_seconds"].int == 3_600)
                #expect(
                    try await cluster.api(0, "GET", "directory", token: token).json["conversations"].array.count == 1)

                let imported = try await cluster.admin(0, "/admin/invites").json["invites"][0]
                for field in ["id", "created_at", "expires_at", "max_uses"] {
                    #expect(imported[field] == signUp[field])
                }
                #expect(imported["uses"].int == 1)
                let link = "invites/\(try #require(signUp["code"].string))"
                #expect(try await cluster.api(0, "GET", link).status == 200)
                let revocation = "/admin/invites/\(try #require(signUp["id"].string))"
                #expect(
                    try await cluster.admin(0, "DELETE", revocation, body: nil).status == 200
                )
                try await cluster.roost("import", path)
                #expect(try await cluster.api(0, "GET", link).json["code"].string == "unknown_invite")
                #expect(try await !cluster.roost("export").contains("sign_up_invite"))
            }
        }

        @Test("A closed cluster admits the invited, and limits guesses", .timeLimit(.minutes(6)))
        func aClosedCluster() async throws {
            let closed = #","auth":{"registration":"closed"},"limits":{"failed_logins_per_minute":3}"#
            try await ProcessCluster.run(nodes: 1, settings: settings + closed) { cluster in
                func register(_ name: String, _ code: String?) async throws -> String? {
                    let body =
                        #"{"username":"\#(name)","password":"long enough","invite":\#(code.map(JSON.quoted) ?? "null")}"#
                    let answer = try await cluster.api(0, "POST", "register", body: body)
                    return answer.status == 200 ? "ok" : answer.json["code"].string
                }
                let made = try await cluster.served {
                    try await cluster.admin(0, "/admin/invites", post: #"{"max_uses":2}"#)
                }
                let code = try #require(made.json["code"].string)
                #expect(try await cluster.api(0, "GET", "invites/\(code)").json == .object(["conversation": .null]))
                #expect(try await register("ada", nil) == "registration_closed")
                #expect(try await register("ada", String(repeating: "A", count: 43)) == "registration_closed")
                var answers: [String?] = []
                for name in ["ada", "ada", "no:name", "花子", "cyd"] { answers.append(try await register(name, code)) }
                #expect(answers == ["ok", "username_taken", "invalid_field", "ok", "unknown_invite"])
                #expect(try await cluster.admin(0, "/admin/invites").json["invites"][0]["uses"].int == 2)
                var statuses: [Int] = []
                for _ in 0..<6 { statuses.append(try await cluster.api(0, "GET", "invites/wrong").status) }
                #expect(statuses.prefix(3) == [404, 404, 404] && statuses.contains(429))
            }
        }
    }
}

/// Ada owns it. All calls go to the first two nodes.
private struct Club {
    let cluster: ProcessCluster
    let ada: Account, bob: Account, cyd: Account
    let id: String

    init(_ cluster: ProcessCluster) async throws {
        self.cluster = cluster
        (ada, bob, cyd) = try await (cluster.account("ada"), cluster.account("bob"), cluster.account("cyd"))
        id = try await cluster.conversation("group", ada, with: [], name: "Café 東京タワー")
        try await cluster.say(#""content":"before anybody came""#, in: id, by: ada)
    }

    /// `~` stands for the group's path.
    @discardableResult
    func call(_ method: String, _ path: String, _ body: String? = nil, by account: Account, status: Int? = 200)
        async throws -> HTTPResult
    {
        let path = path.replacing("~", with: "conversations/\(id)")
        let answer = try await cluster.served {
            try await cluster.api(1, method, path, body: body, token: account.token)
        }
        #expect(answer.status == status ?? answer.status, "\(method) \(path): \(answer.json)")
        return answer
    }

    private func list(_ query: String, for account: Account) async throws -> [JSON] {
        try await call("GET", "~/messages?\(query)", by: account).json.array
    }

    func race() async throws {
        try await call("POST", "~/invites", #"{"max_uses":0}"#, by: ada, status: 400)
        try await call("POST", "~/invites", by: bob, status: 403)
        let invite = try await call("POST", "~/invites", #"{"max_uses":2,"expires_in":3600}"#, by: ada).json
        let code = try #require(invite["code"].string)
        #expect(try await cluster.api(2, "GET", "invites/\(code)").json["conversation"]["member_count"].int == 1)
        try await call("POST", "invites/\(code)/join", by: bob)
        let others = try await [cluster.account("dan"), cluster.account("eve"), cluster.account("fay")]
        let statuses = try await withThrowingTaskGroup { [cluster] group in
            for (node, other) in others.enumerated() {
                group.addTask {
                    try await cluster.served {
                        try await cluster.api(node, "POST", "invites/\(code)/join", token: other.token)
                    }.status
                }
            }
            return try await group.reduce(into: []) { $0.append($1) }
        }
        #expect(statuses.sorted() == [200, 404, 404])
        let listed = try await call("GET", "~/invites", by: ada).json["invites"][0]
        #expect(listed["uses"].int == 2 && listed["code"].isNull && listed["id"] == invite["id"])
        try await call("DELETE", "~/invites/\(invite["id"].string ?? "")", by: ada)
        #expect(
            try await call("POST", "invites/\(code)/join", by: bob, status: 404).json["code"].string == "unknown_invite"
        )
    }

    func history() async throws {
        #expect(try await list("", for: bob).isEmpty)
        try await call("PUT", "~", #"{"history":"all","ttl":86400}"#, by: ada)
        #expect(try await list("", for: bob).map { $0["seq"].int } == [1])
        #expect(try await call("GET", "~", by: bob).json["unread"].int == 0)
        #expect(try await call("GET", "search?q=anybody", by: bob).json["messages"].array.count == 1)
        let session = try await cluster.live(bob, "desk", at: 1, options: .init(query: "&start=all"))
        #expect(session.frames("message").isEmpty)
        session.drop()
        try await cluster.say(#""content":"hello""#, in: id, by: bob)
        let receipts = try await call("GET", "~/messages/1/receipts", by: ada).json["receipts"].array
        #expect(receipts.map { $0["username"].string } == ["ada"])
        let events = try await list("events=true&after=0", for: bob)
        #expect(events.map { $0["kind"].string } == [nil, "members", "members", "conversation", nil])
        #expect(events.dropLast().last?["changed"] == .array([.string("ttl"), .string("history")]))
        try await call("GET", "~/messages?events=true&files=true", by: bob, status: 400)
    }

    func directory() async throws {
        func found(_ text: String) async throws -> [String?] {
            let query = text.addingPercentEncoding(withAllowedCharacters: .urlUserAllowed) ?? ""
            return try await call("GET", "directory?q=\(query)", by: cyd).json["conversations"].array.map {
                $0["id"].string
            }
        }
        try await call("POST", "~/join", by: cyd, status: 404)
        #expect(try await found("").isEmpty)
        let small = try await cluster.conversation("channel", ada, with: [], name: "Cafeteria")
        for path in ["~", "conversations/\(small)"] { try await call("PUT", path, #"{"visibility":"open"}"#, by: ada) }
        #expect(try await found("cafe") == [id, small])
        #expect(try await found("タワー") == [id])
        let cursor = try await call("GET", "directory?limit=1", by: cyd).json["next_cursor"].string ?? ""
        #expect(
            try await call("GET", "directory?cursor=\(cursor)", by: cyd).json["conversations"][0]["id"].string == small)
        try await call("PUT", "conversations/\(small)", #"{"visibility":"private"}"#, by: ada)
        #expect(try await found("") == [id])
        #expect(try await call("POST", "~/join", by: cyd).json["member_count"].int == 4)
    }

    func moderation() async throws {
        try await call("PUT", "~", #"{"slow_seconds":3600}"#, by: ada)
        try await cluster.say(#""content":"one","forwarded":true"#, in: id, by: bob)
        #expect(try await list("size=1", for: cyd).first?["forwarded"].bool == true)
        try await call("POST", "~/members", #"{"user_ids":["cyd"],"action":"silence"}"#, by: ada)
        let (slowed, silenced) = try await (cluster.live(bob, "desk", at: 1), cluster.live(cyd, "desk", at: 1))
        let wait = try await slowed.say("two", to: id)
        #expect(wait["code"].string == "rate_limited" && wait["retry_after_ms"].int ?? 0 > 3_000_000)
        #expect(try await silenced.say("psst", to: id)["code"].string == "not_allowed")
        try await call("POST", "~/members", #"{"user_ids":["nobody"],"action":"ban"}"#, by: ada, status: 404)
        try await call("POST", "~/members", #"{"user_ids":["bob"],"action":"ban"}"#, by: ada)
        try await call("POST", "~/join", by: bob, status: 403)
        let listed = try await call("GET", "~/restrictions", by: ada).json["restrictions"].array
        #expect(
            listed.count == 2 && listed.filter { $0["banned"].bool == true }.map { $0["username"].string } == ["bob"])
        try await call("GET", "~/restrictions", by: cyd, status: 403)
    }

    func media() async throws {
        func upload(_ fields: String) async throws -> String {
            let json = try await call("POST", "files", #"{"name":"a","size":3,\#(fields)}"#, by: ada).json
            #expect(try await cluster.transfer(0, "PUT", json["upload"]["url"].string ?? "", body: "abc").status == 200)
            return try #require(json["file_id"].string)
        }
        let note = try await upload(#""type":"audio/webm","duration":1.25,"waveform":[0,255,7]"#)
        try await cluster.say(#""content":"","attachments":[{"file_id":"\#(note)"}]"#, in: id, by: ada)
        let sent = try await list("files=true", for: cyd)
        #expect(sent.map { $0["attachments"][0]["duration"].number } == [1.25])
        #expect(sent.first?["attachments"][0]["waveform"].array.map(\.int) == [0, 255, 7])
        try await cluster.say(#""op":"delete","seq":\#(sent.first?["seq"].int ?? 0)"#, in: id, by: ada)
        try await cluster.say(#""op":"pin","seq":1"#, in: id, by: ada)
        #expect(try await list("pinned=true", for: cyd).map { $0["seq"].int } == [1])

        for path in ["me", "~"] {
            let photo = try await upload(#""type":"image/png""#)
            try await call("PUT", path, #"{"avatar":"upload:\#(newID())"}"#, by: ada, status: 404)
            try await call("GET", "files/\(photo)", by: bob, status: 404)
            try await call("PUT", path, #"{"avatar":"upload:\#(photo)"}"#, by: ada)
            try await call("GET", "files/\(photo)", by: bob, status: 302)
            try await call("PUT", "me", #"{"avatar":"upload:\#(photo)"}"#, by: bob, status: 400)
            try await call("PUT", path, #"{"avatar":null}"#, by: ada)
            try await call("GET", "files/\(photo)", by: ada, status: 404)
        }
    }
}
