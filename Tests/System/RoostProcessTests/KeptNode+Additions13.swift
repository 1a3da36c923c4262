import Foundation
import Testing

@testable import RoostCLI
@testable import RoostLab

/// The kinds of data that came with 1.3.
extension KeptNode {
    /// Checks what no recorded answer shows: the hook, the buttons, the link and the chat that it has closed.
    func carryOnWithPrograms(_ kept: JSON) async throws {
        let group = try #require(kept["group"].string)
        try await call("POST", #require(kept["hook"].string), #"{"text":"years later"}"#)
        let messages = try await call("GET", "/api/conversations/\(group)/messages", as: "sam").json.array
        #expect(messages.first?["content"].string == "years later")
        let sam = try await device(of: logIn("sam"))
        try await sam.submit(#""op":"press","seq":\#(#require(kept["question"].int)),"button":"yes""#, in: group)

        #expect(try await call("GET", "/api/me", as: "acme:una").json["username"].string == "ria")
        let accounts = try await call("GET", "/admin/users").json.array
        let replaced = try #require(accounts.first { $0["username"].string == "acme:una" }?["user_id"].string)
        await #expect(throws: HarnessError.self) { try await greet(replaced) }
        try await call("DELETE", "/admin/users/ria/link")
        try await greet(replaced)
        try await checkQuietHours()
    }

    /// Sam is quiet from Monday 18:00 to Tuesday 08:00 in Tokyo, which is from 09:00 to 23:00 on Monday in UTC.
    private func checkQuietHours() async throws {
        let before = Date.now
        let quiet = try await call("GET", "/api/me", as: "sam").json["quiet"]
        let expected: [JSON] = [before, .now].map {
            let time = Calendar(identifier: .gregorian).dateComponents(in: .gmt, from: $0)
            return .bool(time.weekday == 2 && (9..<23).contains(time.hour ?? 0))
        }
        #expect(expected.contains(quiet))
    }

    /// Returns what `carryOnWithPrograms` needs, as JSON.
    func fillPrograms() async throws -> (kept: String, questions: [Question]) {
        let (ria, sam) = (try await device(of: cluster.account("ria")), try await device(of: cluster.account("sam")))
        let group = try await cluster.conversation("group", ria.account, with: [sam.account])
        let path = "/api/conversations/\(group)"
        try await call("PUT", path, #"{"members_add":true}"#, as: "ria")
        let hook = try await fillHooks(at: path + "/incoming-hooks")
        let question = try await fillChanges(in: group, ria, sam)
        try await fillAgent(in: group, of: sam.account)
        let failed = try await ria.ring("sam", video: false)
        try await sam.act("answer", on: failed, until: "active")
        try await ria.act("end", #","failed":true"#, on: failed, until: "ended")
        let hours = #"{"zone":"Asia/Tokyo","ranges":[{"days":["mon"],"from":"18:00","to":"08:00"}]}"#
        try await call("PUT", "/api/me", #"{"status":{"emoji":"🌴","text":"休暇"},"quiet_hours":\#(hours)}"#, as: "sam")
        try await call("PUT", "/api/server/users/acme:una", "{}")
        try await greet("acme:una")
        try await call("PUT", "/admin/users/ria/link", #"{"to":"acme:una"}"#)
        try await fillInheritance()
        for device in [ria, sam] { device.session.drop() }

        let paths = [
            "/api/me", "/api/conversations", path + "/messages", path + "/messages?events=true",
            "/api/conversations/\(failed.conversation)/messages", "/api/search?q=deploy",
        ]
        return (
            #"{"group":"\#(group)","hook":"\#(hook)","question":\#(question)}"#,
            paths.map { ("sam", $0) } + [("", "/admin/incoming-hooks")]
        )
    }

    private func greet(_ user: String) async throws {
        try await call("POST", "/api/server/messages", #"{"to_user":"\#(user)","content":"hello"}"#, as: "sam")
    }

    /// Makes a revoked hook, and one that has posted. Returns the address of the latter.
    private func fillHooks(at path: String) async throws -> String {
        let old = try await call("POST", path, #"{"name":"Old"}"#, as: "ria").json
        try await call("DELETE", "\(path)/\(#require(old["id"].string))", as: "ria")
        let hook = try #require(try await call("POST", path, #"{"name":"Alerts"}"#, as: "ria").json["url"].string)
        try await call("POST", hook, #"{"attachments":[{"color":"danger","text":"*Disk* full"}]}"#)
        return hook
    }

    /// Adds a late preview, a vote that names its question, and buttons. Returns the message that awaits a press.
    private func fillChanges(in group: String, _ ria: KeptDevice, _ sam: KeptDevice) async throws -> Int {
        let link = #""content":"https://ci.example/""#
        let shared = try await ria.submit(link, in: group)
        let preview = #""preview":{"url":"https://ci.example/","title":"Builds"}"#
        try await ria.submit(#""op":"edit","seq":\#(shared),\#(link),\#(preview)"#, in: group)
        let poll = try await ria.submit(#""content":"When?","poll":{"options":["Deploy now","Never"]}"#, in: group)
        for option in 0...1 {
            try await sam.submit(#""op":"vote","seq":\#(poll),"options":[\#(option)],"question":"When?""#, in: group)
        }
        let buttons = #""buttons":{"once":true,"for":["sam"],"items":[{"id":"yes","label":"Да","style":"primary"}]}"#
        let decided = try await ria.submit(#""content":"Test?",\#(buttons)"#, in: group)
        try await sam.submit(#""op":"press","seq":\#(decided),"button":"yes""#, in: group)
        return try await ria.submit(#""content":"Deploy?",\#(buttons)"#, in: group)
    }

    /// The token expires, so only the agent's message is in a kept answer.
    private func fillAgent(in group: String, of user: Account) async throws {
        let port = cluster.nodes[0].clientPort
        let made = try await HTTP.call(
            port: port, "POST", "/api/me/tokens", body: #"{"name":"Scout","scope":"write"}"#, token: user.token)
        let tool = #"{"name":"send_message","arguments":{"conversation":"\#(group)","text":"On it"}}"#
        let sent = try await HTTP.call(
            port: port, "POST", "/mcp", body: #"{"jsonrpc":"2.0","id":1,"method":"tools/call","params":\#(tool)}"#,
            token: made.json["token"].string)
        try #require(sent.json["result"]["isError"] == .bool(false))
    }

    /// Sam inherits a group, although a bot has been in it for longer.
    private func fillInheritance() async throws {
        try await call("PUT", "/api/server/users/clerk", #"{"bot":true}"#)
        let setup = #"{"type":"group","name":"Estate","user_ids":["clerk"]}"#
        let group = try #require(try await call("POST", "/api/conversations", setup, as: "ria").json["id"].string)
        for change in [#"{"action":"add","user_ids":["sam"]}"#, #"{"action":"remove","user_ids":["ria"]}"#] {
            try await call("POST", "/api/conversations/\(group)/members", change, as: "ria")
        }
    }
}
