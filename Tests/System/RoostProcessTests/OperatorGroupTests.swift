import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("The operator's groups") struct OperatorGroupTests {
        private let settings: String = ProcessCluster.defaults + #","partitions":2"#

        @Test("Groups are listed, described, joined by an invite and exported", .timeLimit(.minutes(6)))
        func fromTheListToAnExport() async throws {
            let (export, code) = try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                let office: Office = try await Office(cluster)
                try await office.list()
                try await office.describe()
                try await office.refuseInvites()
                let code: String = try await office.invite()
                try await office.deleteAnAccount()
                return (try await cluster.roost("export"), code)
            }
            let closed: String = settings + #","auth":{"registration":"closed"}"#
            try await ProcessCluster.run(nodes: 1, settings: closed) { cluster in
                let path: String = cluster.directory + "/export.jsonl"
                try Data(export.utf8).write(to: URL(fileURLWithPath: path))
                try await cluster.roost("import", path)
                let groups: [JSON] = try await cluster.groups(ofNew: "fay", invite: code)
                #expect(groups.map { $0["description"].string } == ["Tea at five\n\nお茶"])
                #expect(try await cluster.groups(ofNew: "gus", invite: code).count == 1)
            }
        }
    }
}

extension ProcessCluster {
    /// Signs up, and returns the user's first list.
    fileprivate func groups(ofNew name: String, invite: String) async throws -> [JSON] {
        let credentials: String = #""username":"\#(name)","password":"long enough""#
        let body: String = #"{\#(credentials),"invite":"\#(invite)"}"#
        #expect(try await api(0, "POST", "register", body: body).status == 200)
        let token: String? = try await api(0, "POST", "login", body: "{\(credentials)}").json["access_token"].string
        return try await api(0, "GET", "conversations", token: token).json["conversations"].array
    }
}

/// Ada owns five groups, and has a direct conversation with Bob. Anybody may register.
private struct Office {
    let cluster: ProcessCluster
    let ada: Account, bob: Account
    let direct: String
    var ids: [String: String] = [:]

    init(_ cluster: ProcessCluster) async throws {
        self.cluster = cluster
        (ada, bob) = try await (cluster.account("ada"), cluster.account("bob"))
        direct = try await cluster.conversation("direct", ada, with: [bob])
        for name in ["Zoo", "Équipe", "東京タワー", "Чай", "alpha"] {
            ids[name] = try await cluster.conversation(name == "Zoo" ? "channel" : "group", ada, with: [], name: name)
        }
    }

    private func call(_ method: String, _ path: String, _ body: String? = nil) async throws -> HTTPResult {
        try await cluster.api(0, method, path, body: body, token: ada.token)
    }

    private func id(_ name: String) throws -> String { try #require(ids[name]) }

    func list() async throws {
        var (names, cursor): ([String?], String?) = ([], "")
        while let next = cursor {
            let page: JSON = try await cluster.admin(0, "/admin/conversations?limit=2&cursor=\(next)").json
            names += page["conversations"].array.map { $0["name"].string }
            cursor = page["next_cursor"].string
        }
        #expect(names == ["alpha", "Équipe", "Zoo", "Чай", "東京タワー"])
        for (text, name) in [("EQU", "Équipe"), ("чА", "Чай"), ("タワー", "東京タワー")] {
            let lines: [Substring] = try await cluster.roost("groups", text).split(separator: "\n")
            #expect(lines.count == 2 && lines.last?.hasSuffix(name) == true)
        }
        #expect(try await cluster.admin(0, "/admin/conversations?cursor=x").status == 400)
    }

    func describe() async throws {
        let path: String = "conversations/\(try id("Чай"))"
        let long: HTTPResult = try await call("PUT", path, #"{"description":"\#(String(repeating: "ü", count: 501))"}"#)
        #expect(long.json["detail"].string == "description must have at most 500 characters")
        _ = try await call("PUT", path, #"{"description":" Tea at\u202e five \r\n\nお茶\n","visibility":"open"}"#)
        let code: String = try #require(try await call("POST", path + "/invites").json["code"].string)
        let shown: [JSON] = try await [
            call("GET", path).json, call("GET", "directory").json["conversations"][0],
            call("GET", "invites/\(code)").json["conversation"], cluster.admin(0, "/admin/" + path).json,
        ]
        #expect(shown.map { $0["description"].string } == Array(repeating: "Tea at five\n\nお茶", count: 4))
        let direct: String = #"{"type":"direct","user_ids":["bob"],"description":"Support"}"#
        #expect(try await call("POST", "conversations", direct).status == 400)
    }

    func refuseInvites() async throws {
        var statuses: [Int] = []
        for ids in [[direct], ["tea"], (0...50).map { _ in newID() }, [try id("Zoo"), newID()]] {
            let body: String = #"{"conversation_ids":[\#(ids.map(JSON.quoted).joined(separator: ","))]}"#
            statuses.append(try await cluster.admin(0, "/admin/invites", post: body).status)
        }
        #expect(statuses == [400, 400, 400, 404])
        let stray: String = #"{"conversation_ids":["\#(try id("Zoo"))"]}"#
        #expect(try await call("POST", "conversations/\(id("alpha"))/invites", stray).status == 400)
        #expect(try await cluster.roost("users", "invite", "--group", "alp", exit: 1).contains("no group is named"))
        #expect(try await cluster.admin(0, "/admin/invites").json["invites"].array.isEmpty)
    }

    /// Returns a code that leads to one group, and to one that everybody has left since.
    func invite() async throws -> String {
        let printed: String = try await cluster.roost("users", "invite", "--group", "чай", "--group", id("alpha"))
        let code: String = String(try #require(printed.firstMatch(of: /#invite=(\S+)/)).1)
        #expect(try await cluster.groups(ofNew: "cyd", invite: code).count == 2)
        #expect(try await cluster.groups(ofNew: "dan", invite: "AAAAAAAAAAAAAAAAAAAAAA").isEmpty)
        let leaving: String = #"{"action":"remove","user_ids":["ada","cyd"]}"#
        #expect(try await call("POST", "conversations/\(id("alpha"))/members", leaving).status == 200)
        #expect(try await cluster.groups(ofNew: "eve", invite: code).map { $0["name"].string } == ["Чай"])
        let listed: JSON = try await cluster.admin(0, "/admin/invites").json["invites"][0]
        #expect(listed["uses"].int == 2 && listed["conversation_ids"].array.count == 2)
        return code
    }

    func deleteAnAccount() async throws {
        try await cluster.roost("users", "delete", "--username", "bob", "--remove-messages")
        #expect(try await cluster.admin(0, "/admin/users/\(bob.id)").json["deleted"].bool == true)
        #expect(try await cluster.api(0, "GET", "me", token: bob.token).status == 401)
        #expect(try await cluster.roost("users", "delete", "--username", "nobody", exit: 1).contains("no such user"))
    }
}
