import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Looking after people") struct PeopleTests {
        private func users(_ cluster: ProcessCluster, _ words: String...) async throws -> ChildProcess {
            try await RoostProgram.run(["users"] + words + ["--config", cluster.configPath], in: cluster.directory)
        }

        private func login(_ cluster: ProcessCluster, _ name: String, _ password: String) async throws -> HTTPResult {
            try await cluster.api(0, "POST", "login", body: #"{"username":"\#(name)","password":"\#(password)"}"#)
        }

        @Test("users search, promote, demote and reset-password", .timeLimit(.minutes(6)))
        func accounts() async throws {
            try await ProcessCluster.run(settings: ProcessCluster.defaults + #","partitions":4"#) { cluster in
                let (ada, bob) = (try await cluster.account("ada"), try await cluster.account("bob"))
                for (account, name) in [(ada, "田中 花子"), (bob, "محمد علي")] {
                    let body = #"{"name":"\#(name)"}"#
                    #expect(try await cluster.api(0, "PUT", "me", body: body, token: account.token).status == 200)
                }
                let hiding = #"{"reachable_by":"nobody"}"#
                #expect(try await cluster.api(0, "PUT", "settings", body: hiding, token: ada.token).status == 200)
                #expect(try await users(cluster, "disable", "--username", "bob").status == .code(0))
                for (query, row) in [("花子", "active  \(ada.id)  田中 花子"), ("علي", "disabled  \(bob.id)  محمد علي")] {
                    try await eventually("\(query) is found") {
                        let lines = try await users(cluster, "search", query).output.split(separator: "\n")
                        return lines.count == 2 && lines[1].hasSuffix(row)
                    }
                }

                #expect(try await users(cluster, "mark-bot", "--username", "bob").output == "marked bob\n")
                #expect(try await users(cluster, "list").output.contains(#/bob +user, bot +disabled/#))

                #expect(try await users(cluster, "promote", "--username", "ada").output == "promoted ada\n")
                let token = try await login(cluster, "ada", ProcessCluster.password).json["access_token"].string
                func look() async throws -> Int {
                    try await cluster.api(2, "GET", "presence/nodes?user_ids=bob", token: token).status
                }
                #expect(try await look() == 200)
                #expect(try await users(cluster, "demote", "--user-id", ada.id).status == .code(0))
                try await eventually("the token is refused") { try await look() == 401 }

                let short = try await users(cluster, "reset-password", "--username", "ada", "--password", "short")
                #expect(short.status == .code(1) && short.errors.contains("at least 8 characters"))
                let reset = try await users(cluster, "reset-password", "--username", "ada", "--password", "a new one")
                #expect(reset.output == "reset the password of ada\n")
                #expect(try await login(cluster, "ada", "a new one").status == 200)
                #expect(try await cluster.admin(1, "/admin/history").json["nodes"].array.count == 3)
            }
        }

        @Test("users invite prints a link that lets one person sign up", .timeLimit(.minutes(6)))
        func invites() async throws {
            let settings = ProcessCluster.defaults + #","partitions":2,"auth":{"registration":"closed"}"#
            let cluster = try ProcessCluster(nodes: 1, replication: 1, settings: settings)
            defer { cluster.remove() }
            try await cluster.startAll()
            func invite(_ output: String) throws -> (code: Substring, id: String) {
                let match = try #require(output.firstMatch(of: /link +(\S+)\ncode +(\S+)\nid +(\S+)\n/), "\(output)")
                #expect(match.1 == "http://127.0.0.1:\(cluster.nodes[0].clientPort)/#invite=\(match.2)")
                return (match.2, String(match.3))
            }
            func register(_ name: String, _ code: Substring) async throws -> Int {
                let body = #"{"username":"\#(name)","password":"long enough","invite":"\#(code)"}"#
                return try await cluster.api(0, "POST", "register", body: body).status
            }
            let single = try invite(await users(cluster, "invite", "--max-uses", "1", "--expires-in", "7d").output)
            let lasting = try invite(await users(cluster, "invite").output)
            #expect(try await [register("ada", single.code), register("bob", single.code)] == [200, 404])
            #expect(try await register("bob", lasting.code) == 200)
            let list = try await users(cluster, "invite", "list").output
            #expect(list.contains(/Z +1 of 1 +0\n.*Z +never +1 of any number +0\n/), "\(list)")
            #expect(try await users(cluster, "invite", "revoke", lasting.id).output == "revoked \(lasting.id)\n")
            #expect(try await register("eve", lasting.code) == 404)
            #expect(try await users(cluster, "invite", "revoke", lasting.id).status == .code(1))
            #expect(try await users(cluster, "invite", "revoke", "a-code").status == .code(64))
            for lifetime in ["0", "367d", "soon", "1w"] {
                #expect(try await users(cluster, "invite", "--expires-in", lifetime).status == .code(64))
            }
        }

        @Test("An operator deletes a reported message with its file", .timeLimit(.minutes(6)))
        func deletion() async throws {
            let settings = ProcessCluster.defaults + #","partitions":2,"files":{"sweep_seconds":1,"min_free_bytes":0}"#
            let cluster = try ProcessCluster(nodes: 1, replication: 1, settings: settings)
            defer { cluster.remove() }
            try await cluster.startAll()
            let (ada, bob) = (try await cluster.account("ada"), try await cluster.account("bob"))
            let (file, upload) = try await cluster.announce(4, by: ada)
            #expect(try await cluster.transfer(0, "PUT", upload, body: "spam").status == 200)
            let talk = try await cluster.conversation("group", ada, with: [bob])
            try await cluster.say(#""content":"buy","attachments":[{"file_id":"\#(file)"}]"#, in: talk, by: ada)
            let report = #"{"conversation_id":"\#(talk)","seq":1}"#
            #expect(try await cluster.api(0, "POST", "reports", body: report, token: bob.token).status == 200)
            let clearing = try await cluster.api(
                0, "PUT", "conversations/\(talk)/me", body: #"{"cleared_to":1}"#, token: bob.token)
            #expect(clearing.status == 200)
            #expect(
                try await cluster.admin(0, "/admin/reports").json["reports"][0]["message"]["content"].string == "buy")
            func delete(_ seq: Int, in conversation: String) async throws -> Int {
                let path = "/admin/conversations/\(conversation)/messages/\(seq)"
                return try await cluster.admin(0, "DELETE", path).status
            }
            #expect(try await delete(1, in: talk) == 200)
            let history = try await cluster.api(0, "GET", "conversations/\(talk)/messages", token: ada.token).json
            #expect(history.array.map { $0["deleted"].bool } == [true])
            #expect(try await cluster.admin(0, "/admin/reports").json["count"].int == 0)
            try await eventually("the bytes are gone") { cluster.copy(of: file, at: 0) == nil }
            // The second seq is the deletion itself.
            for seq in 1...3 { #expect(try await delete(seq, in: talk) == 404) }
            #expect(try await delete(1, in: newID()) == 404)
        }
    }
}
