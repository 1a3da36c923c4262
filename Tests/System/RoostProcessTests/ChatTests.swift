import Foundation
import RoostClient
import RoostModel
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Chat")
    struct ChatTests {
        @Test("Every frame and call, at each node and after one has died", .timeLimit(.minutes(6)))
        func everything() async throws {
            try await ProcessCluster.run(settings: ProcessCluster.defaults + #","partitions":4"#) { cluster in
                let bob = try await cluster.account("bob")
                // The third visit ends with the death of its node, right after the account is deleted there.
                for (number, node) in [0, 1, 2, 0].enumerated() {
                    let ada = try await cluster.account("ada\(number)", at: node)
                    let visit = try await Visit(cluster, ada, at: node, bob, at: node == 0 ? 1 : 0)
                    do {
                        try await visit.conversation()
                        try await visit.messages()
                        try await visit.signals()
                        try await visit.deletions()
                        try await visit.people()
                        try await visit.farewell(killsNode: number == 2)
                    } catch {
                        Issue.record(error, "visit \(number)")
                    }
                    await visit.client.shutdown()
                }
            }
        }
    }
}

/// Ada does everything at one node. Bob watches at another, with a new client and with one that knows no changes.
private struct Visit {
    let cluster: ProcessCluster
    let client: RoostClient
    let node: Int
    let ada: Account, bob: Account
    let own: WireSession, other: WireSession, old: WireSession
    let group: ConversationID

    init(_ cluster: ProcessCluster, _ ada: Account, at node: Int, _ bob: Account, at far: Int) async throws {
        (self.cluster, self.node, self.ada, self.bob) = (cluster, node, ada, bob)
        let options = WireSession.Options(query: "&features=changes,signals")
        own = try await cluster.live(ada, "phone", at: node, options: options)
        other = try await cluster.live(bob, "phone", at: far, options: options)
        old = try await cluster.live(bob, "old", at: far)
        group = try ConversationID(await cluster.conversation("group", ada, with: [], at: node)).orThrow("no id")
        client = try RoostClient(servers: ["http://127.0.0.1:\(cluster.nodes[node].clientPort)"])
    }

    func call(_ method: String, _ path: String, _ body: String? = nil, as user: Account? = nil) async throws
        -> HTTPResult
    {
        try await cluster.served { try await cluster.api(node, method, path, body: body, token: (user ?? ada).token) }
    }

    /// Tries again while the answer allows it, as a client would.
    @discardableResult
    func served<Value>(_ call: () async throws -> Value) async throws -> Value {
        var value: Value?
        try await eventually("the call is served") {
            do { value = try await call() } catch let error as RoostError where error.retryable {}
            return value != nil
        }
        return try value.orThrow("no answer")
    }

    func tell(_ session: WireSession, _ op: String, _ fields: String) throws {
        try session.text(#"{"op":"\#(op)","conversation_id":"\#(group)",\#(fields)}"#)
    }

    /// The seq that the frame got, or the code of its error.
    func ask(_ session: WireSession, _ op: String, _ fields: String, id: String = newID()) async throws -> String {
        func answers() -> [JSON] { session.all.map(\.frame).filter { $0["id"].string == id && $0["n"].isNull } }
        while true {
            let count = answers().count
            try tell(session, op, #""id":"\#(id)",\#(fields)"#)
            try await eventually("an answer to \(op)") { answers().count > count }
            let answer = answers()[count]
            if answer["retryable"].bool != true { return answer["code"].string ?? "\(answer["seq"].int ?? 0)" }
            try await pause(for: .milliseconds(500))
        }
    }

    func frames(_ session: WireSession, _ op: String) -> [JSON] {
        session.frames(op).filter { ($0["conversation_id"].string ?? $0["conversation"]["id"].string) == "\(group)" }
    }

    /// - Parameter cause: repeated meanwhile, because signals may get lost.
    func gets(
        _ session: WireSession, _ op: String, line: Int = #line, after cause: () async throws -> Void = {},
        where isIt: (JSON) -> Bool
    ) async throws {
        var turn = 0
        try await eventually("line \(line): \(op) among \(frames(session, op))") {
            if turn % 50 == 0 { try await cause() }
            turn += 1
            return frames(session, op).contains(where: isIt)
        }
    }

    func conversation() async throws {
        #expect(own.frames("welcome").first?["nodes"].array.count == 3)
        #expect(own.frames("welcome").allSatisfy { $0["nodes"].array.map(\.string).contains($0["node_url"].string) })
        _ = try await call("POST", "conversations/\(group)/members", #"{"action":"add","user_ids":["bob"]}"#)
        try await gets(other, "changed", where: { $0["added"] == .array([.string(bob.id)]) && $0["target"].isNull })
        try await served { try await client.changeConversation(group, name: "Tea", avatar: "cup", token: ada.token) }
        try await gets(other, "changed", where: { $0["kind"].string == "conversation" && $0["name"].string == "Tea" })
        #expect(try await call("PUT", "conversations/\(group)", #"{"name":"x"}"#, as: bob).status == 403)
        let mine = try await served {
            try await client.changeSettings(
                of: group, mutedUntil: 4e9, isArchived: true, isPinned: true, token: bob.token)
        }
        #expect(mine.isArchived && mine.isPinned && mine.mutedUntil == 4e9 && mine.unread == 0 && mine.avatar == "cup")
        #expect(try await call("GET", "conversations/\(group)/members").json["members"].array.count == 2)
    }

    func messages() async throws {
        #expect(try await ask(own, "send", #""content":"appel""#) == "3")
        let rich = #""content":"apple pie","reply_to":3,"mentions":["bob"],"silent":true,"ttl":3600,"meta":{"a":1}"#
        #expect(try await ask(own, "send", rich) == "4")
        try await gets(old, "message", where: { $0["number"].int == 2 && $0["mentions"][0].string == bob.id })
        #expect(try await ask(other, "edit", #""seq":3,"content":"mine""#) == "not_allowed")
        #expect(try await ask(own, "delete", #""seq":1"#) == "unknown_message")
        #expect(try await ask(own, "edit", #""seq":3,"content":"apple""#) == "5")
        #expect(try await ask(own, "react", #""seq":3,"emoji":["word"]"#) == "invalid_field")
        let id = newID()
        #expect(try await ask(own, "react", #""seq":3,"emoji":["👍"]"#, id: id) == "6")
        #expect(try await ask(own, "react", #""seq":4,"emoji":["🎉"]"#, id: id) == "id_reused")
        #expect(try await ask(own, "pin", #""seq":3"#) == "7")
        try await gets(other, "changed", where: { $0["pinned"].bool == true && $0["target"].int == 3 })
        #expect(frames(other, "changed").suffix(3).map { $0["kind"].string } == ["edit", "reactions", "pin"])

        let page = try await served { try await client.history(of: group, around: 3, token: bob.token) }
        #expect(page.first?.replyTo == 3 && page.first?.expiresAt != nil && page.first?.meta?["a"] == .integer(1))
        #expect(page.last?.content == .string("apple") && page.last?.reactions == ["👍": 1])
        let reactions = try await served { try await client.reactions(to: 3, in: group, token: bob.token) }
        #expect(reactions.map(\.user.username) == [ada.name])
        let listed = try await served { try await client.conversations(limit: 1, token: bob.token) }.conversations
        #expect(listed.map { [$0.unread, $0.mentions] } == [[2, 1]] && listed.first?.lastMessage?.seq == 4)
        try await served { try await client.report(3, in: group, reason: "sour", token: bob.token) }
    }

    func signals() async throws {
        try own.text(#"{"op":"focus","conversation_id":"\#(group)"}"#)
        try own.text(#"{"op":"ping"}"#)
        try await eventually("pong") { !own.frames("pong").isEmpty }
        try await gets(
            other, "typing", after: { try tell(own, "typing", #""on":true"#) }, where: { $0["count"].int == 1 })
        try await gets(
            other, "conversation", after: { try tell(old, "read", #""seq":3"#) },
            where: { $0["conversation"]["read_seq"].int == 3 && $0["conversation"]["unread"].int == 1 })
        try await gets(own, "receipts", where: { $0["marks"].array.contains { $0["read"].int == 3 } })
        let receipts = try await served { try await client.receipts(of: 3, in: group, token: ada.token) }.receipts
        #expect(receipts.map(\.hasRead) == [true, true])
    }

    func deletions() async throws {
        func found() async throws -> [UInt64] {
            try await served { try await client.search("appl", in: group, token: bob.token) }.messages.map(\.seq)
        }
        try await eventually("both are found") { try await found() == [4, 3] }
        #expect(try await call("DELETE", "conversations/\(group)/messages/4").status == 400)
        #expect(try await call("DELETE", "conversations/\(group)/messages/99?for=me").code == "unknown_message")
        try await served { try await client.deleteForMe(4, in: group, token: bob.token) }
        try await gets(other, "changed", where: { $0["for"].string == "me" && $0["target"].int == 4 })
        #expect(try await found() == [3])
        #expect(try await ask(own, "send", #""content":"oops""#) == "9")
        let after = try await served { try await client.conversation(group, token: bob.token) }
        #expect(after.unread == 1 && after.mentions == 0)
        #expect(try await ask(own, "delete", #""seq":9"#) == "10")
        let named = try await served { try await client.messages([4, 9], in: group, token: bob.token) }
        #expect(named.map(\.isDeleted) == [true])
        try await gets(old, "message", where: { $0["seq"].int == 9 })
        #expect(frames(old, "message").count == 3 && old.frames("changed").isEmpty)
        #expect(frames(own, "changed").allSatisfy { $0["for"].isNull })
    }

    func people() async throws {
        let me = try await served {
            try await client.changeProfile(name: "Countess", about: "Числа", meta: .bool(true), token: ada.token)
        }
        #expect(me.user.about == "Числа" && !me.user.isBot)
        #expect(try await served { try await client.profile(token: ada.token) } == me)
        #expect(try await served { try await client.users(startingWith: "coun", token: bob.token) } == [me.user])
        #expect(try await served { try await client.users([me.user.userID], token: bob.token) } == [me.user])
        func status() async throws -> String? {
            try await call("GET", "presence/\(ada.name)", as: bob).json[0]["status"].string
        }
        #expect(try await status() == "online")
        #expect(try await call("PUT", "blocks/bob").status == 200)
        #expect(try await status() == "offline")
        try other.text(#"{"op":"subscribe","presence":["\#(ada.name)"]}"#)
        try await eventually("she seems offline") { other.frames("presence").first?["status"].string == "offline" }
        #expect(other.frames("subscribed").first?["refused"].array == [])
        for user in try await served({ try await client.blockedUsers(token: ada.token) }) {
            try await served { try await client.unblock(user.userID, token: ada.token) }
        }
        #expect(try await status() == "online")
    }

    func farewell(killsNode: Bool) async throws {
        #expect(try await call("DELETE", "me?messages=burn").status == 400)
        let new = try await served {
            try await client.changePassword(from: ProcessCluster.password, to: "another password", token: ada.token)
        }
        #expect(try await own.closed() == 4401)
        try await served {
            try await client.deleteAccount(removingMessages: true, password: "another password", token: new.token)
        }
        if killsNode { try await cluster.kill(node) }
        try await gets(
            other, "changed", where: { $0["removed"][0].string == ada.id && $0["roles"][bob.id].string == "owner" })
        try await gets(other, "changed", where: { $0["kind"].string == "delete" && $0["target"].int == 3 })
    }
}
