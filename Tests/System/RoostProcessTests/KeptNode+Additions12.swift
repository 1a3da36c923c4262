import Foundation
import Testing

/// The kinds of data that came with 1.2.
extension KeptNode {
    /// A call whose answer is to be kept: who makes it, and its path.
    typealias Question = (user: String, path: String)

    private static let withCalls: WireSession.Options = WireSession.Options(query: "&features=changes,polls,calls")
    private static let picture: String = "GIF89aA\0B\0 and the pixels"

    // MARK: Carrying on

    /// Checks what no recorded answer shows, and that the old thread, poll, call and invite can still be used.
    /// - Parameter isRestored: a restore has ended the invite.
    func carryOnWithThreadsAndCalls(_ kept: JSON, isRestored: Bool) async throws {
        let group: String = try #require(kept["group"].string)
        let lee: KeptDevice = try await device(of: logIn("lee"))
        try await continueThread(#require(kept["root"].int), in: group, lee)

        let poll: Int = try #require(kept["poll"].int)
        try await lee.submit(#""op":"vote","seq":\#(poll),"options":[0]"#, in: group)
        let page: JSON = try await call("GET", "/api/conversations/\(group)/messages?around=\(poll)", as: "lee").json
        let counts: JSON? = page.array.first { $0["seq"].int == poll }?["poll"]["counts"]
        #expect(counts?.array.map(\.int) == [2, 1])

        let file: String = try #require(kept["picture"].string)
        let address: String = try #require(try await call("GET", "/api/files/\(file)", as: "lee").headers["location"])
        #expect(try await call("GET", address).body == Array(Self.picture.utf8))

        let code: String = try #require(kept["code"].string)
        if isRestored {
            await #expect(throws: HarnessError.self) { _ = try await call("GET", "/api/invites/\(code)") }
        } else {
            _ = try await cluster.account("zoe", invite: code)
            try await eventually("the newcomer is in the invite's groups") {
                try await call("GET", "/api/conversations", as: "zoe").json["conversations"].array.count == 2
            }
        }
        try await endCallAndCallAgain(kept["call"])
    }

    /// Lee's tablet still shows a notification of the thread. His reply marks the thread as read, which takes that back.
    private func continueThread(_ root: Int, in group: String, _ lee: KeptDevice) async throws {
        let path: String = "/api/conversations/\(group)/threads/\(root)"
        let before: JSON = try await call("GET", path, as: "kim").json
        let seq: Int = try await lee.submit(#""content":"years later","thread":\#(root)"#, in: group)
        let after: JSON = try await call("GET", path, as: "kim").json
        #expect(after["root"]["replies"]["last_seq"].int == seq)
        #expect(after["unread"].int == before["unread"].int.map { $0 + 1 })
        try await eventually("the notification is taken back") {
            receiver.pushes("push.read").contains { $0["thread"].int == root }
        }
    }

    /// The node ends the old call by itself after 25 seconds, which leaves the same message as hanging up.
    private func endCallAndCallAgain(_ old: JSON) async throws {
        let oli: KeptDevice = try await device(of: logIn("oli"))
        let direct: String = try #require(old["conversation_id"].string)
        func outcomes() async throws -> [String?] {
            try await call("GET", "/api/conversations/\(direct)/messages", as: "pam").json.array
                .map { $0["call"]["outcome"].string }
        }
        try await oli.act("end", on: KeptCall(id: #require(old["id"].string), conversation: direct), until: "ended")
        // The conversation exists only once that message is stored.
        try await eventually("the old call's message") { (try? await outcomes()) == ["answered"] }
        try await oli.act("end", on: oli.ring("pam", video: false), until: "ended")
        try await eventually("the new call's message") { try await outcomes() == ["missed", "answered"] }
    }

    // MARK: Recording

    /// It takes half a minute. Returns the fields that `carryOnWithThreadsAndCalls` needs, except for `call`.
    func fillThreadsAndCalls() async throws -> (fields: String, questions: [Question]) {
        let kim: KeptDevice = try await device(of: cluster.account("kim"))
        let lee: KeptDevice = try await device(of: cluster.account("lee"))
        let max: KeptDevice = try await device(of: cluster.account("max"))
        let (group, code): (String, String) = try await fillProfilesAndGroups()
        let picture: String = try await fillMessages(in: group, kim)
        let poll: Int = try await fillPolls(in: group, kim, lee, max)
        let root: Int = try await fillThreads(in: group, kim, lee, max)
        let direct: String = try await fillCalls(kim, lee)
        for device in [kim, lee, max] { device.session.drop() }
        let imported: String = try await importSlackChannel()
        try await call("DELETE", "/admin/users/\(max.account.id)")
        // By then the last call has timed out, Max is erased, the first calls are forgotten, and all marks are committed.
        try await pause(for: .seconds(40))
        try #require(receiver.pushes("push.message").contains { $0["thread"].int == root })

        let selections: [String] = [
            "events=true", "main=true", "thread=\(root)", "mentions=true", "pin_changes=true", "pinned=true",
        ]
        let parts: [String] =
            ["", "/threads/\(root)", "/messages/\(poll)/votes"] + selections.map { "/messages?\($0)" }
        let own: [String] =
            ["me", "conversations", "threads", "conversations/\(direct)/messages"]
            + parts.map { "conversations/\(group)\($0)" }
        let others: [Question] = [
            ("kim", "/api/conversations/\(imported)/members"), ("kim", "/api/conversations/\(imported)/messages"),
            ("kim", "/api/people"), ("kim", "/api/users?q=bot"), ("kim", "/api/search?q=tulip"),
            ("ned", "/api/conversations"), ("", "/admin/conversations"),
        ]
        return (
            #""group":"\#(group)","code":"\#(code)","picture":"\#(picture)","poll":\#(poll),"root":\#(root)"#,
            ["kim", "lee"].flatMap { user in own.map { (user, "/api/\($0)") } } + others
        )
    }

    /// Leaves a call active, and returns it as JSON. It ends soon after each start, so no kept answer shows it.
    func beginCall() async throws -> String {
        let oli: KeptDevice = try await device(of: cluster.account("oli"))
        let pam: KeptDevice = try await device(of: cluster.account("pam"))
        let active: KeptCall = try await oli.ring("pam", video: true)
        try await pam.act("answer", on: active, until: "active")
        return #"{"id":"\#(active.id)","conversation_id":"\#(active.conversation)"}"#
    }

    /// Returns a group of Kim, Lee and Max, and an operator's invite into it and into a channel.
    private func fillProfilesAndGroups() async throws -> (group: String, code: String) {
        try await call("PUT", "/api/server/users/weather-bot", #"{"about":"Rain or shine","bot":true}"#)
        try await call("PUT", "/api/me", #"{"name":"Åsa Kim","about":"Gardener 🌷"}"#, as: "kim")
        try await call("PUT", "/admin/users/lee/bot", #"{"bot":true}"#)
        let setups: [String] = [
            #""type":"group","name":"Garden","description":"Beds\n庭","visibility":"open","history":"all""#,
            #""type":"channel","name":"Harvest""#,
        ]
        var ids: [String] = []
        for setup in setups {
            let created: JSON = try await call(
                "POST", "/api/conversations", #"{\#(setup),"user_ids":["lee","max"]}"#, as: "kim"
            ).json
            ids.append(try #require(created["id"].string))
        }
        try await call("PUT", "/api/conversations/\(ids[1])", #"{"description":"What is ripe"}"#, as: "kim")
        let invite: JSON = try await call("POST", "/admin/invites", #"{"conversation_ids":\#(ids)}"#).json
        let code: String = try #require(invite["code"].string)
        _ = try await cluster.account("ned", invite: code)
        return (ids[0], code)
    }

    /// Sends Markdown, a link preview, pins, and a message that gets the group's shorter timer. Returns the preview's file.
    private func fillMessages(in group: String, _ kim: KeptDevice) async throws -> String {
        let announcement: String = #"{"name":"a.gif","type":"image/gif","size":\#(Self.picture.utf8.count)}"#
        let upload: JSON = try await call("POST", "/api/files", announcement, as: "kim").json
        try await call("PUT", #require(upload["upload"]["url"].string), Self.picture)
        let file: String = try #require(upload["file_id"].string)
        let link: String = "https://seeds.example/"
        let preview: String = #"{"url":"\#(link)","title":"Seeds","description":"By post","file_id":"\#(file)"}"#
        let shared: Int = try await kim.submit(#""content":"\#(link)","preview":\#(preview)"#, in: group)
        let markdown: Int = try await kim.submit(
            #""type":"markdown","content":"**Tulips** first","mentions":["lee"]"#, in: group)
        for (seq, isPinned) in [(shared, true), (markdown, true), (shared, false)] {
            try await kim.submit(#""op":"pin","seq":\#(seq),"pinned":\#(isPinned)"#, in: group)
        }
        try await call("PUT", "/api/conversations/\(group)", #"{"ttl":5}"#, as: "kim")
        try await kim.submit(#""content":"written offline","ttl":3600,"ttl_is_max":true"#, in: group)
        try await call("PUT", "/api/conversations/\(group)", #"{"ttl":null}"#, as: "kim")
        return file
    }

    /// Makes a closed poll and an open one, and returns the open one.
    private func fillPolls(in group: String, _ kim: KeptDevice, _ lee: KeptDevice, _ max: KeptDevice) async throws
        -> Int
    {
        let closed: Int = try await kim.submit(
            #""content":"Which days?","poll":{"options":["Fri","Sat","Sun"],"multiple":true}"#, in: group)
        let open: Int = try await kim.submit(#""content":"Where?","poll":{"options":["Lake","丘"]}"#, in: group)
        let votes: [(voter: KeptDevice, poll: Int, options: [Int])] = [
            (kim, closed, [1]), (lee, closed, [0, 2]), (kim, closed, []),
            (kim, open, [0]), (lee, open, [1]), (max, open, [1]),
        ]
        for vote in votes {
            try await vote.voter.submit(#""op":"vote","seq":\#(vote.poll),"options":\#(vote.options)"#, in: group)
        }
        try await kim.submit(#""op":"close_poll","seq":\#(closed)"#, in: group)
        return open
    }

    /// Makes a thread whose root is deleted, and one that Lee has read in part. Returns the root of the latter.
    private func fillThreads(in group: String, _ kim: KeptDevice, _ lee: KeptDevice, _ max: KeptDevice) async throws
        -> Int
    {
        let gone: Int = try await kim.submit(#""content":"Weeds""#, in: group)
        try await lee.submit(#""content":"Many","thread":\#(gone)"#, in: group)
        try await kim.submit(#""op":"delete","seq":\#(gone)"#, in: group)
        try await call("POST", "/api/threads/read", "{}", as: "kim")
        try await call("PUT", "/api/conversations/\(group)/threads/\(gone)/me", #"{"following":false}"#, as: "kim")

        let root: Int = try await kim.submit(#""content":"Roses""#, in: group)
        let thread: String = #""thread":\#(root)"#
        let read: Int = try await kim.submit(#""content":"Red?","mentions":["lee"],\#(thread)"#, in: group)
        try lee.session.text(#"{"op":"read","conversation_id":"\#(group)",\#(thread),"seq":\#(read)}"#)
        try await max.submit(#""content":"White","also_in_main":true,\#(thread)"#, in: group)
        let mistake: Int = try await max.submit(#""content":"Blue",\#(thread)"#, in: group)
        try await max.submit(#""op":"delete","seq":\#(mistake)"#, in: group)
        try await call("PUT", "/api/devices/tablet/push", #"{"provider":"webhook","token":"def"}"#, as: "lee")
        let last: Int = try await max.submit(#""content":"Yelow","reply_to":\#(read),\#(thread)"#, in: group)
        try await max.submit(#""op":"edit","seq":\#(last),"content":"Yellow","mentions":["lee"]"#, in: group)
        return root
    }

    /// Kim calls Lee with each outcome, and deletes one call's message. Returns their conversation.
    private func fillCalls(_ kim: KeptDevice, _ lee: KeptDevice) async throws -> String {
        let answered: KeptCall = try await kim.ring("lee", video: true)
        try await lee.act("answer", on: answered, until: "active")
        try await pause(for: .seconds(2))
        try await kim.act("end", on: answered, until: "ended")
        try await lee.act("decline", on: kim.ring("lee", video: false), until: "ended")
        try await lee.act("decline", #","busy":true"#, on: kim.ring("lee", video: true), until: "ended")
        let mistake: KeptCall = try await kim.ring("lee", video: false)
        try await kim.act("end", on: mistake, until: "ended")
        var seq: Int?
        try await eventually("the call's message") {
            seq = kim.session.messages.first { $0["id"].string == mistake.id }?["seq"].int
            return seq != nil
        }
        try await kim.submit(#""op":"delete","seq":\#(seq ?? 0)"#, in: mistake.conversation)
        // This one rings until the node ends it.
        return try await kim.ring("lee", video: false).conversation
    }

    /// Imports a channel with a thread, and then a newer export in which it is private and lacks Lee. Returns its id.
    private func importSlackChannel() async throws -> String {
        let folder: String = cluster.directory + "/slack"
        try FileManager.default.createDirectory(atPath: folder + "/shed", withIntermediateDirectories: true)
        let messages: [String] = [
            #"{"ts":"1600000000","user":"U1","text":"Spades"}"#,
            #"{"ts":"1600000060","user":"U2","text":"Two","thread_ts":"1600000000"}"#,
            #"{"ts":"1600000120","user":"U1","text":"Locked"}"#,
        ]
        let exports: [(fields: String, messages: Int)] = [
            (#""is_private":false,"members":["U1","U2"]"#, 2), (#""is_private":true,"members":["U1"]"#, 3),
        ]
        var summary: String = ""
        for export in exports {
            let day: String = "[\(messages.prefix(export.messages).joined(separator: ","))]"
            let channels: String = #"[{"id":"C1","name":"shed",\#(export.fields)}]"#
            try Data(day.utf8).write(to: URL(fileURLWithPath: folder + "/shed/2020-09-13.json"))
            try Data(channels.utf8).write(to: URL(fileURLWithPath: folder + "/channels.json"))
            summary += try await cluster.roost("import", "--from=slack", folder, "--user=U1=kim", "--user=U2=lee")
        }
        return String(try #require(summary.firstMatch(of: /#([0-9a-f-]{36})/)?.1))
    }

    func device(of account: Account) async throws -> KeptDevice {
        KeptDevice(account: account, session: try await cluster.live(account, "desk", at: 0, options: Self.withCalls))
    }
}
