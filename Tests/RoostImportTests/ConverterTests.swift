import Foundation
import RoostModel
import Testing

@testable import RoostFuzzing
@testable import RoostImport

@Suite("Moving in from Telegram and Slack")
struct ConverterTests {
    private static let telegram = #"""
        {"personal_information":{"user_id":1,"first_name":"Anna"},"chats":{"list":[{"name":"Lake","type":"private_group",
        "id":7,"messages":[{"id":-5,"type":"message","date":"2020-01-01T01:00:00","from":"Anna","from_id":1,
        "edited_unixtime":"1577836900","text":[{"type":"bold","text":"a "},{"type":"mention_name","text":"Bo","user_id":2}]},
        {"id":3,"type":"service","action":"pin_message","message_id":-5},
        {"id":4,"type":"message","date_unixtime":"1577836860","from":"Bo","from_id":"user2","photo":"a.jpg","text":"\ud83d\ude42",
        "reactions":[{"emoji":"❤","count":2,"recent":[{"from":"Anna","from_id":"user1"}]}]},
        {"id":9,"type":"message","date_unixtime":"1577836990","from":"Bo","from_id":"user3","reply_to_message_id":-5,"text":"c"}]}]}}
        """#
    private static let slack = #"""
        [{"ts":"1577836800.000001","user":"U1","text":"<@U2> <!here> <#C1> &amp;lt; :tada: 1:100:2 <https://a.example/f?t=xoxe-1-2|f>",
        "reactions":[{"name":"+1::skin-tone-3","users":["U2"]},{"name":"own","users":["U2"]}]},
        {"ts":"1577836801.5","bot_id":"B1","thread_ts":"1577836800.000001","text":"",
        "files":[{"name":"a.png","url_private":"https://a.example/a.png?t=xoxe-3"}]}]
        """#

    @Test func aTelegramAccount() throws {
        let found = try Converted(.telegram, ["result.json": Self.telegram, "a.jpg": "x"]) {
            ($0.zone, $0.accounts) = (TimeZone(identifier: "Europe/Berlin"), ["Anna": "anna"])
        }
        #expect(found.texts == ["*a* @Bo", "🙂", "c"] && found.times == [1_577_836_800, 1_577_836_860, 1_577_836_990])
        #expect(found.messages.map { $0["sender_id"].text } == ["anna", "telegram-user2", "telegram-user3"])
        #expect(found.messages[0]["pinned"].isTrue && found.messages[2]["reply_to"].integer == 1)
        #expect(found.messages[1]["reactions_by_user"].items.map { $0["emoji"] } == [.array([.string("❤️")])])
        #expect(found.history.fileCount == 1 && found.history.notes.count == 2)
    }

    @Test func laterPartsRepeatWhatTheyAnswerOrEdit() throws {
        let found = try Converted(.telegram, ["result.json": Self.telegram], partSize: 1) {
            $0.zone = TimeZone(identifier: "Europe/Berlin")
        }
        #expect(found.messages.map { $0["seq"].integer } == [1, 2, 1, 3])
        #expect(found.messages.map { $0["edited_at"] != .null } == [false, false, true, false])
    }

    @Test func anEditInALaterPartKeepsReplyAndAttachment() throws {
        let file = #"""
            {"id":1,"messages":[{"id":1,"date_unixtime":1,"text":"a"},
            {"id":2,"date_unixtime":2,"edited_unixtime":9,"reply_to_message_id":1,"photo":"a.jpg","text":"b"},
            {"id":3,"date_unixtime":3,"text":"c"}]}
            """#
        let found = try Converted(.telegram, ["result.json": file, "a.jpg": "x"], partSize: 2)
        #expect(found.texts == ["a", "b", "a", "b", "c"] && found.messages[3]["edited_at"] != .null)
        #expect(found.messages[3]["reply_to"].integer == 1 && found.messages[3]["attachments"].items.count == 1)
    }

    @Test func anEditInALaterPartDoesNotRepeatReactions() throws {
        let file = #"""
            {"id":1,"messages":[{"id":1,"date_unixtime":1,"edited_unixtime":9,"text":"a",
            "reactions":[{"emoji":"👍","count":1,"recent":[{"from":"Bo","from_id":"user2"}]}]},
            {"id":2,"date_unixtime":3,"text":"b"}]}
            """#
        let found = try Converted(.telegram, ["result.json": file], partSize: 1)
        #expect(found.texts == ["a", "a", "b"])
        #expect(found.messages.map { $0["reactions_by_user"].items.count } == [1, 0, 0])
    }

    @Test(arguments: [(0, 1), (1, 0)]) func filesThatAnEarlierImportLackedAreCounted(stored: Int, late: Int) throws {
        let file = #"{"id":1,"messages":[{"id":1,"date_unixtime":1,"photo":"a.jpg","text":"a"}]}"#
        let found = try Converted(.telegram, ["result.json": file, "a.jpg": "x"])
        let earlier = try Converted(.telegram, ["result.json": file, stored == 1 ? "a.jpg" : "b.jpg": "x"])
        let overlap = try found.overlap(with: earlier)
        #expect(overlap.known == 1 && overlap.late.attachments == late)
    }

    @Test func aNameThatFitsTwoPeopleIsRefused() {
        let refusal = Converted.refusal(.telegram, ["result.json": Self.telegram]) { $0.accounts = ["Bo": "bo"] }
        #expect(refusal.contains("user2 or user3"))
        #expect(Converted.refusal(.telegram, ["result.json": String(Self.telegram.prefix(300))]).contains("line 3"))
    }

    @Test func aMentionDoesNotDecideWhoSomebodyIs() throws {
        let file = #"""
            {"id":1,"messages":[{"id":1,"date_unixtime":1,"from":"A","from_id":1,"text":[
            {"type":"mention_name","text":"Bo","user_id":3},{"type":"mention_name","text":"you","user_id":2}]},
            {"id":2,"date_unixtime":2,"from":"Bo","from_id":2,"text":"x"},
            {"id":3,"date_unixtime":3,"from":"Bo Lind","from_id":3,"text":"y"}]}
            """#
        let found = try Converted(.telegram, ["result.json": file]) { $0.accounts = ["Bo": "bo"] }
        #expect(found.messages.map { $0["sender_id"].text } == ["telegram-user1", "bo", "telegram-user3"])
        #expect(found.texts[0] == "@Bo@bo" && found.history.people.map(\.name) == ["A", "Bo Lind", "Bo"])
    }

    @Test func telegramsListsAndItsPathsWithoutQuotes() throws {
        let file = #"""
            {"id":1,"messages":[{"id":1,"date_unixtime":1,"text":[{"type":"custom_emoji","text":"😁",
            "document_id": video_files/sticker (1).webm
            }]},
            {"id":2,"date_unixtime":2,"poll":{"question":["a ",{"type":"bold","text":"b"}],"answers":[{"text":["c"],"voters":2}]}},
            {"id":3,"date_unixtime":3,"todo_list":{"title":"d","answers":[{"text":"e","id":1}]}}]}
            """#
        #expect(try Converted(.telegram, ["result.json": file]).texts == ["😁", "📊 a *b*\n- c (2)", "☑️ d\n- e"])
    }

    @Test func telegramsSilentPeopleAndStyles() throws {
        let file = #"""
            {"id":2,"type":"personal_chat","name":"Bo","messages":[{"id":1,"type":"service","actor":"Cy","actor_id":"user3"},
            {"id":2,"date_unixtime":2,"from":"A","from_id":1,"text":["un",{"type":"bold","text":"even"},{"type":"spoiler","text":"!"}]}]}
            """#
        let found = try Converted(.telegram, ["result.json": file]) { $0.accounts = ["Bo": "bo", "Cy": "cy"] }
        #expect(found.records.compactMap { $0["user_id"].text } == ["cy", "bo", "telegram-user1"])
        #expect(found.texts == ["uneven!"] && found.history.notes[1].hasPrefix("spoilers"))
        #expect(Converted.refusal(.telegram, ["messages.html": "<html>"]).contains("JSON, not HTML"))
    }

    @Test func aSlackWorkspace() throws {
        let found = try Converted(
            .slack,
            [
                "x/users.json": #"[{"id":"U2","real_name":"Bo"}]"#, "x/café/2020-01-01.json": Self.slack,
                "x/channels.json": #"[{"id":"C1","name":"café","members":["U2"]}]"#,
                "x/dms.json": #"[{"id":"D1","members":["U1","U2"]}]"#,
            ])
        #expect(found.texts == ["@Bo @all #café &lt; 🎉 1:100:2 f (https://a.example/f)", "📎 a.png"])
        #expect(found.records[0]["visibility"].text == "open" && found.records[0]["history"].text == "all")
        #expect(found.records.compactMap { $0["type"].text } == ["group", "direct"])
        #expect(found.messages[0]["mentions"] == .array([.string("all"), .string("slack-u2")]))
        #expect(found.messages[0]["reactions_by_user"].items.map { $0["emoji"] } == [.array([.string("👍🏼")])])
        #expect(found.messages[1]["reply_to"].integer == 1 && !"\(found.records)".contains("xox"))
    }

    @Test func longTextsAreSplit() throws {
        let text = String(repeating: "\"ü", count: 20_000)
        let found = try Converted(.whatsapp, ["_chat.txt": "20/02/2023, 10:00 - A: \(text)"])
        #expect(found.texts.count == 2 && found.texts.joined() == text)
    }

    /// Its list of files, and nothing else.
    private static func zip(_ entries: [(name: String, size: Int)]) -> [UInt8] {
        func number(_ value: Int, _ width: Int) -> [UInt8] { (0..<width).map { UInt8(value >> (8 * $0) & 255) } }
        let list = entries.flatMap { name, size in
            [number(0x0201_4b50, 24), number(size, 4), number(name.utf8.count, 18), Array(name.utf8)].joined()
        }
        return list + number(0x0605_4b50, 12) + number(list.count, 10)
    }

    @Test func archivesStayInBounds() throws {
        func read(_ entries: (String, Int)...) throws -> [String] {
            let bytes = Self.zip(entries)
            return try ZipDirectory("a", size: bytes.count) { Array(bytes.dropFirst($0).prefix($1)) }.entries.keys
                .sorted()
        }
        #expect(try read(("é/a.txt", 1 << 30), ("__MACOSX/a.txt", 0), ("b/", 0)) == ["é/a.txt"])
        #expect(throws: InputFlaw.self) { try read(("a", 1 << 30), ("b", 1)) }
        for name in ["../a", "/a", #"b\..\..\a"#] { #expect(throws: InputFlaw.self) { try read((name, 1)) } }
    }

    @Test func filesOutsideTheFolderAreNotAttached() throws {
        let root = NSTemporaryDirectory() + "/roost-test-\(UUID())"
        try FileManager.default.createDirectory(atPath: root + "/export", withIntermediateDirectories: true)
        defer { try? FileManager.default.removeItem(atPath: root) }
        for name in ["secret", "export/own"] { try Data([1]).write(to: URL(fileURLWithPath: "\(root)/\(name)")) }
        try FileManager.default.createSymbolicLink(atPath: root + "/export/link", withDestinationPath: "../secret")
        let folder = FolderArchive(root + "/export", isFolder: true)
        #expect(["own", "../secret", "link", root + "/secret"].map(folder.size) == [1, nil, nil, nil])
    }

    @Test("Damaged exports are converted whole, or refused", arguments: 0..<UInt64(4))
    func damaged(_ seed: UInt64) {
        let chat = "[20.02.23, 3:00:00 PM] A: <attached: a.jpg>\n[21.02.23, 3:00:00 AM] B: x"
        let whole = ([chat, Self.telegram, Self.slack].map { Array($0.utf8) } + [Self.zip([("a/b", 5)])])[Int(seed)]
        var random = SeededGenerator(seed: seed)
        for _ in 0..<150 {
            var bytes = whole
            for _ in 0..<Int.random(in: 1...3, using: &random) {
                bytes[Int.random(in: bytes.indices, using: &random)] = whole.randomElement(using: &random) ?? 0
            }
            #expect(FuzzedExport.flaw(in: [UInt8(seed)] + bytes) == nil, "\(bytes)")
        }
    }
}
