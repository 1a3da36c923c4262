import Foundation
import Testing

@testable import RoostCLI

extension ProcessSuite {
    /// Texts, names, counts and owners, as a client that is not ours sees them.
    @Suite("Everybody's words, names and devices", .cluster(), .timeLimit(.minutes(6)))
    struct EverybodyTests {
        private let cluster: ProcessCluster
        private static let everything = WireSession.Options(query: "&features=changes,signals")

        init() throws { cluster = try .shared }

        @discardableResult
        private func call(_ account: Account, _ method: String, _ path: String, _ body: String? = nil) async throws
            -> HTTPResult
        {
            try await cluster.served { try await cluster.api(1, method, path, body: body, token: account.token) }
        }

        private func get(_ account: Account, _ path: String, q text: String) async throws -> JSON {
            let query = text.addingPercentEncoding(withAllowedCharacters: .urlUserAllowed) ?? ""
            return try await call(account, "GET", "\(path)?q=\(query)").json
        }

        private func perform(_ session: WireSession, in group: String, _ fields: String) async throws {
            let id = newID()
            try session.text(#"{"id":"\#(id)","conversation_id":"\#(group)",\#(fields)}"#)
            let answer = try await session.answer(to: id)
            try #require(answer["op"].string == "accepted", "\(answer)")
        }

        private func pair(_ tag: String, _ type: String = "group") async throws -> (Account, Account, String) {
            let (ada, bob) = (try await cluster.account("ada-\(tag)"), try await cluster.account("bob-\(tag)"))
            return (ada, bob, try await cluster.conversation(type, ada, with: [bob]))
        }

        @Test func messagesAndPeopleAreFound() async throws {
            let (ada, bob, group) = try await pair("search")
            let desk = try await cluster.live(ada, "desk", at: 0)
            let phrase = "今天下午三点在会议室讨论新产品发布计划"
            for text in ["海上的风很大", "注意\(phrase)", "Łódź ✅"] { _ = try await desk.say(text, to: group) }
            for (query, excerpt) in [(phrase, ["注意", phrase]), ("✅ lodz", ["", "Łódź", " ", "✅"])] {
                try await eventually("\(query) is found") {
                    try await get(bob, "search", q: query)["messages"][0]["excerpt"].array.map(\.string) == excerpt
                }
            }
            #expect(try await get(bob, "search", q: "上海")["messages"] == .array([]))
            try await call(ada, "PUT", "me", #"{"name":"王小明"}"#)
            for query in ["王", "小明", "@ada-search", "search ada"] {
                #expect(
                    try await get(bob, "users", q: query).array.map { $0["user_id"].string } == [ada.id], "\(query)")
            }
        }

        @Test func pastedNamesAreCleanedAndReachOpenChats() async throws {
            let (ada, bob, group) = try await pair("names")
            let phone = try await cluster.live(bob, "phone", at: 2, options: Self.everything)
            let body = #"{"name":"\u202aAda\tL.\u202c\n"}"#
            #expect(try await call(ada, "PUT", "me", body).json["name"].string == "Ada L.")
            try await eventually("the new name") { phone.frames("user").last?["user"]["name"].string == "Ada L." }
            #expect(try await call(ada, "PUT", "conversations/\(group)", body).json["name"].string == "Ada L.")
            let made = try await call(ada, "POST", "conversations", #"{"type":"group","name":"\u200fצוות\n"}"#)
            #expect(made.json["name"].string == "צוות")
            let file = try await call(ada, "POST", "files", #"{"name":"\u200f\u200fמסמך.docx","type":"a/b","size":1}"#)
            #expect(file.json["name"].string == "מסמך.docx", "\(file.json)")
        }

        @Test func countsFollowDeletionsAndEdits() async throws {
            let (ada, bob, group) = try await pair("counts")
            let desk = try await cluster.live(ada, "desk", at: 0)
            let phone = try await cluster.live(bob, "phone", at: 2, options: Self.everything)
            func counts(after fields: String) async throws -> [Int?] {
                try await perform(desk, in: group, fields)
                let conversation = try await call(bob, "GET", "conversations/\(group)").json
                return [conversation["unread"].int, conversation["mentions"].int]
            }
            #expect(try await counts(after: #""content":"plain""#) == [1, 0])
            #expect(try await counts(after: #""content":"hey","mentions":["bob-counts","all"]"#) == [2, 1])
            #expect(try await counts(after: #""op":"edit","seq":2,"content":"keeps them""#) == [2, 1])
            #expect(try await counts(after: #""op":"edit","seq":2,"content":"none","mentions":[]"#) == [2, 0])
            #expect(
                try await counts(after: #""op":"edit","seq":1,"content":"you","mentions":["bob-counts"]"#) == [2, 1])
            try await eventually("the edit") { phone.frames("changed").last?["mentions"] == .array([.string(bob.id)]) }
            #expect(try await counts(after: #""op":"delete","seq":1"#) == [1, 0])
            #expect(try await counts(after: #""op":"delete","seq":2"#) == [0, 0])
        }

        @Test func twoSpellingsAreOneReaction() async throws {
            let (ada, bob, group) = try await pair("hearts")
            let (desk, phone) = (
                try await cluster.live(ada, "desk", at: 0), try await cluster.live(bob, "phone", at: 2)
            )
            _ = try await desk.say("hi", to: group)
            try await perform(desk, in: group, #""op":"react","seq":1,"emoji":["\u2764"]"#)
            try await perform(phone, in: group, #""op":"react","seq":1,"emoji":["\u2764\ufe0f"]"#)
            let message = try await call(ada, "GET", "conversations/\(group)/messages").json[0]
            #expect(message["reactions"] == .object(["❤️": .number(2)]))
        }

        @Test func anOperatorGivesAChannelANewOwner() async throws {
            let (ada, bob, channel) = try await pair("owner", "channel")
            func role() async throws -> String? {
                let members = try await call(bob, "GET", "conversations/\(channel)").json["members"].array
                return members.first { $0["user_id"].string == bob.id }?["role"].string
            }
            func operate(_ action: String, _ name: String, in id: String = channel) async throws -> Int {
                let body = #"{"action":"\#(action)","user_ids":["\#(name)"]}"#
                return try await cluster.served {
                    try await cluster.admin(2, "/admin/conversations/\(id)/members", post: body)
                }.status
            }
            try await call(
                ada, "POST", "conversations/\(channel)/members", #"{"action":"remove","user_ids":["ada-owner"]}"#)
            #expect(try await role() == "member")
            #expect(try await operate("add", "nobody-at-all") == 404)
            #expect(try await operate("promote", "ada-owner") == 403)
            #expect(try await operate("promote", "bob-owner", in: newID()) == 404)
            #expect(try await operate("promote", "bob-owner") == 200)
            #expect(try await role() == "owner")
            #expect(cluster.logs.contains("action=promote users=\(bob.id)"))
        }

        @Test func aFormerMemberClearsOnAllDevices() async throws {
            let (ada, bob, group) = try await pair("former")
            let phone = try await cluster.live(bob, "phone", at: 2, options: Self.everything)
            _ = try await cluster.live(ada, "desk", at: 0).say("hi", to: group)
            let path = "conversations/\(group)"
            #expect(try await call(ada, "PUT", path + "/me", #"{"cleared_to":1}"#).json["cleared_to"].int == 1)
            try await call(ada, "POST", path + "/members", #"{"action":"remove","user_ids":["bob-former"]}"#)
            let set = try await call(bob, "PUT", path + "/me", #"{"archived":true,"cleared_to":99}"#).json
            #expect(set["left"].bool == true && set["archived"].bool == true && set["cleared_to"].int == 2, "\(set)")
            #expect(try await call(bob, "GET", path + "/me").json == set && set["members"].isNull)
            #expect(try await call(bob, "GET", path + "/messages").json == .array([]))
            try await eventually("the other device is told") {
                phone.frames("conversation").last?["conversation"]["cleared_to"].int == 2
            }
            #expect(try await call(cluster.account("eve-former"), "GET", path + "/me").status == 404)
        }

        @Test func aSessionIsToldTheTimeAndWhichFrameFailed() async throws {
            let before = Date().timeIntervalSince1970
            let phone = try await cluster.live(cluster.account("ada-frames"), "phone", at: 0)
            let time = try #require(phone.frames("welcome").first?["time"].number)
            #expect(before <= time && time <= Date().timeIntervalSince1970)
            let id = newID()
            try phone.text(#"{"to_user":"ada-frames","content":"hi \ud83d","id":"\#(id)"}"#)
            #expect(try await phone.answer(to: id)["code"].string == "invalid_json")
        }
    }
}
