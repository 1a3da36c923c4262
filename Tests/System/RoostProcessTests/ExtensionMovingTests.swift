import Foundation
import RoostTesting
import Testing

@testable import RoostCLI

extension ProcessSuite {
    @Suite("Message extensions in exports and backups") struct ExtensionMovingTests {
        private let settings: String = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#

        @Test("Everybody sees the same after an import and after a restore", .timeLimit(.minutes(6)))
        func moving() async throws {
            let restored: ProcessCluster = try ProcessCluster(nodes: 1, settings: settings)
            defer { restored.remove() }
            let (path, files) = (restored.directory + "/export.jsonl", restored.directory + "/files")
            let (scene, views) = try await ProcessCluster.run(nodes: 1, settings: settings) { old in
                let scene: Scene = try await Scene(in: old)
                try await Data(old.roost("export", "--passwords", "--files", files).utf8).write(
                    to: URL(fileURLWithPath: path))
                try await old.roost("backup", "--to", restored.directory + "/backup")
                return (scene, try await scene.views(in: old))
            }
            try await ProcessCluster.run(nodes: 1, settings: settings) { new in
                #expect(try await new.roost("import", path, "--files", files).contains("messages: 7"))
                try await scene.expect(views, in: new)
                let once: String = try await new.roost("export")
                try await new.roost("import", path, "--files", files)
                #expect(try await new.roost("export") == once)
            }
            let manifests: [Data] = try FileManager.default.subpathsOfDirectory(atPath: restored.directory + "/backup")
                .compactMap { FileManager.default.contents(atPath: "\(restored.directory)/backup/\($0)") }
            #expect(manifests.contains { $0.range(of: Data(#""format":7"#.utf8)) != nil })
            try await restored.roost("restore", "--from", restored.directory + "/backup")
            try await restored.startAll()
            try await scene.expect(views, in: restored)

            let (ada, bob) = (try await restored.logIn(scene.users[0]), try await restored.logIn(scene.users[1]))
            let deletion = try await restored.api(
                0, "DELETE", "me?messages=remove", body: ProcessCluster.proof, token: bob.token)
            #expect(deletion.status < 400)
            try await eventually("Bob's replies no longer count") {
                let roots: [JSON] = try await restored.get("conversations/\(scene.talk)/messages?after=0", as: ada)
                    .array
                return roots.compactMap { $0["replies"]["count"].int } == [1, 1]
            }
            #expect(try await restored.get("conversations/\(scene.talk)", as: ada)["thread_unread"].int == 2)
        }
    }
}

/// A group with three threads, one of which has a deleted root, and with an open and a closed poll and a preview.
private struct Scene {
    let users: [Account]
    let talk: String
    private let picture: String

    init(in cluster: ProcessCluster) async throws {
        let (ada, bob, eve) = (
            try await cluster.account("ada"), try await cluster.account("bob"), try await cluster.account("eve")
        )
        (users, talk) = ([ada, bob, eve], try await cluster.conversation("group", ada, with: [bob, eve]))
        // A new cluster takes threads and polls once its nodes have announced their version.
        let mainLine: String = "conversations/\(talk)/messages?main=true"
        _ = try await cluster.get(mainLine, as: ada)
        let body: String = #"{"name":"lake.png","type":"image/png","size":5}"#
        let upload: JSON = try await cluster.api(0, "POST", "files", body: body, token: ada.token).json
        picture = try #require(upload["file_id"].string)
        _ = try await cluster.transfer(0, "PUT", #require(upload["upload"]["url"].string), body: "bytes")
        let preview: String = #""preview":{"url":"https://lake.example","title":"Lake","file_id":"\#(picture)"}"#
        let steps: [(user: Account, fields: String)] = [
            (ada, #""content":"Where to?","poll":{"options":["Lake","Hills"],"multiple":true}"#),
            (bob, #""op":"vote","seq":1,"options":[0,1]"#), (ada, #""content":"regrettable""#),
            (bob, #""content":"first","thread":1,"mentions":["\#(eve.id)"]"#), (eve, #""content":"second","thread":3"#),
            (bob, #""content":"gone","thread":3"#), (bob, #""op":"delete","seq":6"#), (ada, #""op":"delete","seq":3"#),
            (eve, #""content":"When?","thread":1,"reply_to":4,"poll":{"options":["Now","Later"]}"#),
            (eve, #""op":"edit","seq":9,"content":"When then?""#), (eve, #""op":"close_poll","seq":9"#),
            (ada, #""content":"See https://lake.example",\#(preview)"#),
            (bob, #""content":"third","thread":12,"also_in_main":true"#),
            (bob, #""content":"fourth","thread":1"#),
        ]
        for (user, fields) in steps { try await cluster.say(fields, in: talk, by: user) }
        for (user, method, path, body) in [
            (eve, "PUT", "conversations/\(talk)/threads/3/me", #"{"following":false}"#),
            (eve, "POST", "threads/read", "{}"),
        ] { try #require(try await cluster.api(0, method, path, body: body, token: user.token).status == 200) }
    }

    func expect(_ expected: [[JSON]], in cluster: ProcessCluster) async throws {
        let found: [[JSON]] = try await views(in: cluster)
        #expect(found.count == expected.count)
        for (one, other) in zip(found, expected) { #expect(one == other, "\(one) is not \(other)") }
    }

    /// What each member sees, with the ids of messages in place of their seqs.
    func views(in cluster: ProcessCluster) async throws -> [[JSON]] {
        var views: [[JSON]] = []
        for known in users {
            let user: Account = try await cluster.logIn(known)
            try await eventually("the cluster knows threads") {
                try await !cluster.get("threads", as: user)["threads"].array.isEmpty
            }
            let address: String = try #require(try await cluster.locate(picture, for: user).headers["location"])
            #expect(try await cluster.transfer(0, "GET", address).body == Array("bytes".utf8))
            let all: [JSON] = try await cluster.get("conversations/\(talk)/messages?after=0", as: user).array
            func id(at seq: JSON) -> JSON { all.first { $0["seq"] == seq }?["id"] ?? seq }
            for message in all where message["deleted"].isNull || !message["replies"].isNull {
                views.append(
                    ["id", "content", "deleted", "also_in_main", "poll", "my_votes", "preview"].map { message[$0] }
                        + ["count", "last_at", "user_ids"].map { message["replies"][$0] }
                        + [id(at: message["thread"]), id(at: message["reply_to"])])
            }
            for thread in try await cluster.get("threads", as: user)["threads"].array {
                views.append([thread["root"]["id"], thread["unread"], thread["mentions"]])
            }
            views.append([try await cluster.get("conversations/\(talk)", as: user)["thread_unread"]])
            let page: JSON = try await cluster.get("conversations/\(talk)/messages/1/votes", as: user)
            // A restore raises the revisions of profiles.
            let votes: [JSON] = page["votes"].array.map { vote in
                if case .object(let fields) = vote { .object(fields.filter { $0.key != "revision" }) } else { vote }
            }
            views.append([page["next_cursor"]] + votes)
        }
        return views
    }
}

extension ProcessCluster {
    fileprivate func get(_ path: String, as user: Account) async throws -> JSON {
        let answer: HTTPResult = try await served { try await api(0, "GET", path, token: user.token) }
        try #require(answer.status == 200, "\(path)")
        return answer.json
    }
}
