import Foundation
import RoostModel
import Testing

@testable import RoostImport

@Suite("An import keeps what it can, and reports the rest")
struct FidelityTests {
    /// A channel with one message for each of these lists of fields.
    private func slack(
        _ messages: String..., files: [String: String] = [:], _ change: (inout History.Options) -> Void = { _ in }
    ) throws -> Converted {
        let day = messages.enumerated().map { #"{"ts":"\#(1_577_836_800 + $0)",\#($1)}"# }.joined(separator: ",")
        let own = ["channels.json": #"[{"id":"C1","name":"a","members":["U1"]}]"#, "a/2020-01-01.json": "[\(day)]"]
        return try Converted(.slack, own.merging(files) { $1 }, change)
    }

    private func telegram(_ messages: String...) throws -> Converted {
        let list = messages.enumerated().map { #"{"id":\#($0 + 1),"date_unixtime":\#($0 + 1),\#($1)}"# }
        return try Converted(.telegram, ["result.json": #"{"id":1,"messages":[\#(list.joined(separator: ","))]}"#])
    }

    // MARK: Slack

    @Test func aPastedTableIsText() throws {
        let table = #"""
            {"type":"table","rows":[[{"type":"raw_text","text":"<tea>"},null,{"type":"raw_number","value":3}],
            [{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[{"type":"text","text":"a\nb"}]}]}]]}
            """#
        let found = try slack(
            #""text":"prices:","attachments":[{"fallback":"[no preview available]","blocks":[\#(table)]}]"#,
            #""text":"prices:","blocks":[\#(table)]"#)
        #expect(found.texts == ["prices:\n> <tea> |  | 3\n> a b", "prices:\n<tea> |  | 3\na b"])
    }

    @Test func theTextBesideATableComesOnce() throws {
        func rich(_ elements: String) -> String {
            #"{"type":"rich_text","elements":[{"type":"rich_text_section","elements":[\#(elements)]}]}"#
        }
        let before = rich(#"{"type":"text","text":"a > b "},{"type":"link","url":"https://a.example"}"#)
        let (table, after) = (#"{"type":"table","rows":[["1"]]}"#, rich(#"{"type":"text","text":"end"}"#))
        let found = try slack(
            #""text":"a &gt; b <https://a.example>","blocks":[\#(before),\#(table)]"#,
            #""text":"a &gt; b <https://a.example> end","blocks":[\#(before),\#(table),\#(after)]"#)
        #expect(found.texts == ["a > b https://a.example\n1", "a > b https://a.example\n1\nend"])
    }

    @Test(arguments: [
        ("<https://a.example/docs>abc", "https://a.example/docs abc"),
        ("(*<https://a.example>*), `<https://a.example>/b`", "(*https://a.example*), `https://a.example/b`"),
        ("it`s :tada:", "it`s 🎉"), (#"a`\n:tada: `:tada:` :tada:"#, "a`\n🎉 `:tada:` 🎉"),
        (#"```\n`:tada:\n``` :tada:"#, "```\n`:tada:\n``` 🎉"),
    ])
    func addressesAndCodeEndWhereTheyDidInSlack(text: String, expected: String) throws {
        #expect(try slack(#""text":"\#(text)""#).texts == [expected])
    }

    @Test func somebodyWhoIsOnlyInTheListOfUsersMayBeChosen() throws {
        let users = ["users.json": #"[{"id":"U9","name":"idle"}]"#]
        let found = try slack(#""text":"a""#, files: users) { $0.accounts = ["idle": "a", "U9": "a"] }
        #expect(found.history.unknownUser == nil && found.notes("--user"))
    }

    @Test func picturesButtonsAndCardsAreText() throws {
        let found = try slack(
            #""blocks":[{"type":"image","alt_text":"a cat","image_url":"https://a.example/c"}]"#,
            #""blocks":[{"type":"section","text":{"text":"a"},"accessory":{"type":"button","text":{"text":"go"},"url":"https://a.example"}}]"#,
            #""attachments":[{"author_name":"Bo","text":"b","footer":"c"}]"#)
        #expect(found.texts == ["a cat (https://a.example/c)", "a\ngo (https://a.example)", "> Bo\n> b\n> c"])
    }

    @Test(arguments: [
        (#""text":"a","blocks":[{"type":"call","call_id":"R1"}]"#, "parts of messages"),
        (#""text":"a","attachments":[{"from_url":"https://a.example","text":"b"}]"#, "previews of links"),
        (#""text":"a","reactions":[{"name":"tada","users":["U1"],"count":60}]"#, "reactions of people"),
        (#""subtype":"tabbed_canvas","text":"""#, "messages of an unknown kind"),
        (#""text":"xoxb-1234-5678-abc""#, "secret tokens"),
        (#""text":"a","edited":{"ts":"1577936800"}"#, "edits after"),
    ])
    func whatASlackMessageLosesIsReported(fields: String, note: String) throws {
        #expect(try slack(fields).notes(note))
    }

    @Test func aHuddleAndASharedMessageSayWhatTheyAre() throws {
        let shared = #"{"is_share":true,"from_url":"https://a.example","author_name":"Бо","text":"b"}"#
        let found = try slack(#""subtype":"huddle_thread","text":"""#, #""text":"a","attachments":[\#(shared)]"#)
        #expect(found.texts == ["🎧 Huddle", "a\n> Бо\n> b"])
    }

    @Test func aSharedMessageMentionsNobody() throws {
        let shared = #""attachments":[{"is_share":true,"text":"<!channel> <@U1>"}]"#
        let found = try slack(#""text":"a",\#(shared)"#, #""text":"<!here>",\#(shared)"#)
        #expect(found.messages[0]["mentions"].items.isEmpty)
        #expect(found.messages[1]["mentions"] == .array([.string("all")]))
    }

    @Test func whatAWorkspaceLosesIsReported() throws {
        let found = try slack(
            #""text":"a""#,
            files: [
                "channels.json":
                    #"[{"id":"C1","name":"a","is_archived":true,"topic":{"value":"t"},"pins":[{"id":"F1"},{"id":"5.1"}]}]"#,
                "users.json": #"[{"id":"U9","name":"idle"}]"#, "canvases.json": #"[{"id":"F2"}]"#, "lists.json": "[]",
            ])
        let starts = ["files other", "people who", "pins of files", "pins whose", "topics"]
        #expect(starts.allSatisfy(found.notes) && !found.history.notes.joined().contains("lists.json"))
    }

    @Test func aChannelKeepsItsPurposeAndStaysArchived() throws {
        let channel = #"{"id":"C1","name":"a","members":["U1"],"is_archived":true,"purpose":{"value":"x &amp; y"}}"#
        let group = try slack(#""user":"U1","text":"a""#, files: ["channels.json": "[\(channel)]"]).records[0]
        #expect(group["description"].text == "x & y" && group["closed"].isTrue && group["members_add"].isTrue)
    }

    @Test func aChannelThatIsAlsoListedAsPrivateIsPrivate() throws {
        let found = try slack(#""text":"a""#, files: ["groups.json": #"[{"id":"C1","name":"a","members":["U2"]}]"#])
        #expect(found.records[0]["visibility"] == .null && found.records[1]["user_id"].text == "slack-u2")
    }

    @Test func guestsAndPeopleOfOtherOrganisationsBecomeGuests() throws {
        let users = """
            [{"id":"U1","is_restricted":false},{"id":"U2","is_restricted":true},{"id":"U3","is_ultra_restricted":true},
            {"id":"U4","is_stranger":true}]
            """
        let found = try slack(
            #""user":"U1","user_profile":{"is_restricted":true},"text":"a""#, #""user":"USLACKBOT","text":"b""#,
            #""bot_id":"B1","text":"c""#,
            files: [
                "users.json": users, "channels.json": #"[{"id":"C1","name":"a","members":["U1","U2","U3","U4","U5"]}]"#,
            ])
        let guests: [String] = found.history.people.filter(\.isGuest).map(\.key)
        #expect(guests == ["U2", "U3", "U4", "U5"] && found.notes("guests and people"))
        let lines = String(decoding: found.history.users(), as: UTF8.self).split(separator: "\n")
        let marked = lines.filter { $0.contains(#""guest":true"#) }
        #expect(marked.count == 4)
    }

    @Test func withoutAListOfUsersAMessageSaysWhoIsAGuest() throws {
        let found = try slack(
            #""user":"U2","text":"a""#, #""user":"U2","user_profile":{"is_restricted":true},"text":"b""#)
        let guests: [String] = found.history.people.filter(\.isGuest).map(\.key)
        #expect(guests == ["U2"])
    }

    @Test func eachNameOfAWebhookIsAPerson() throws {
        let (carol, dave) = (
            #""bot_id":"B1","username":"Carol","text":"a""#, #""bot_id":"B1","username":"Dave","text":"b""#
        )
        let found = try slack(carol, dave, carol)
        let senders = found.messages.map { $0["sender_id"].text }
        #expect(senders[0] == senders[2] && senders[0] != senders[1])
        #expect(found.history.people.map(\.name).prefix(2) == ["Carol", "Dave"])
        #expect(try slack(dave).messages[0]["sender_id"].text == senders[1])
        #expect(found.history.formerUsernames(of: found.history.people[1]) == ["slack-b1"])
        let chosen = try slack(carol, dave) { $0.accounts = ["B1": "hook"] }
        #expect(chosen.messages.map { $0["sender_id"].text } == ["hook", "hook"])
    }

    @Test(arguments: [
        "https://example.org/xoxo-festival", "xoxo-2024-12-31", "https://example.org/?t=xoxo-gossip-girl&a=1",
        "xoxa-tour-2019", "boxoxb-12", "xoxb-your-token-here",
    ])
    func wordsThatResembleTokensStay(_ text: String) { #expect(SlackExport.withoutTokens(text) == text) }

    @Test(arguments: [
        ("a xoxb-1234-5678-aBc b", "a  b"), ("xoxe.xoxp-1-Mi0yLT", ""), ("f?t=xoxe-SECRET&x=1", "f?x=1"),
        ("f?x=1&token=xoxp-1-2", "f?x=1"), ("t%3Dxoxe%2D123%2D4", "t%3D"), ("xoxo-1-2-3-abcdef01", ""),
        ("鍵はxoxd-aB3dE5fG7hI9jK1lM%2F", "鍵は"),
    ])
    func tokensAreRemoved(text: String, rest: String) { #expect(SlackExport.withoutTokens(text) == rest) }

    @Test(arguments: [
        (":upside_down_face:", "🙃"), (":nerd_face::money_mouth_face:", "🤓🤑"), (":hash:", "#️⃣"),
        (":melting_face:", "🫠"), (":spiral_calendar_pad:", "🗓️"), (":male-technologist:", "👨‍💻"), (":flag-se:", "🇸🇪"),
        (":v::skin-tone-3:", "✌🏼"), (":woman-shrugging::skin-tone-6:", "🤷🏿‍♀️"), (":pencil:", "📝"), (":raising_hand:", "🙋"),
        ("top 3:tada:", "top 3🎉"), ("0f:ab:cd:10 :own:", "0f:ab:cd:10 :own:"),
        ("std::thread::spawn Foo::new::x :own::tada::tada:", "std::thread::spawn Foo::new::x :own:🎉🎉"),
        ("nice:100:", "nice💯"), (":phoenix::lime:", "🐦\u{200d}🔥🍋\u{200d}🟩"),
        (":head_shaking_horizontally:", "🙂\u{200d}↔\u{fe0f}"),
    ])
    func namesOfEmoji(text: String, expected: String) {
        #expect(Array(SlackEmoji.replaced(in: text).unicodeScalars) == Array(expected.unicodeScalars))
    }

    @Test func aReactionWithAnyOfThoseNamesIsKept() throws {
        let found = try slack(#""text":"a","reactions":[{"name":"upside_down_face","users":["U1"]}]"#)
        #expect(found.messages[0]["reactions_by_user"].items.map { $0["emoji"] } == [.array([.string("🙃")])])
    }

    // MARK: Telegram

    @Test func theTitlesOfTopicsAreMessages() throws {
        let found = try telegram(
            #""type":"service","action":"topic_created","actor":"A","actor_id":"user1","title":"Trips""#,
            #""from_id":"user2","reply_to_message_id":1,"text":"a""#,
            #""type":"service","action":"topic_edit","actor":"A","actor_id":"user1","new_title":"Hikes""#)
        #expect(found.texts == ["🧵 Trips", "a", "🧵 Hikes"] && found.messages[1]["reply_to"].integer == 1)
        #expect(found.messages[0]["sender_id"].text == "telegram-user1" && found.history.notes.isEmpty)
    }

    @Test(arguments: [
        (#""text":"a","forwarded_from":"Bo""#, "sources of forwarded"), (#""text":"a","author":"Bo""#, "signatures"),
        (#""text":"a","inline_bot_buttons":[[]]"#, "buttons"), (#""text":"a","novelty":1"#, "fields of an unknown"),
        (#""text":"a","reply_to_message_id":1,"reply_to_peer_id":"channel2""#, "links to originals"),
        (#""text":[{"type":"underline","text":"a"}]"#, "underlining"),
    ])
    func whatATelegramMessageLosesIsReported(fields: String, note: String) throws {
        #expect(try telegram(fields).notes(note))
    }

    // MARK: WhatsApp

    @Test(arguments: [
        #"Cy 27" Monitor"#, "Cy 27” Monitor", #"Cy "Monitor"#, #"Dr. Jo "Joe" Meier of the rowing club"#,
        "Jo the man who came to mend the roof in May last year",
    ])
    func namesThatResembleNotices(_ name: String) throws {
        let file = """
            20/02/2023, 10:00 - A changed the subject to "Plan: B"
            20/02/2023, 10:01 - \(name): say "when"
            20/02/2023, 10:02 - \(name): now
            20/02/2023, 10:03 - A changed the subject to "Plan: C"
            """
        let found = try Converted(.whatsapp, ["_chat.txt": file])
        #expect(found.texts == [#"say "when""#, "now"] && found.history.people.map(\.name) == [name])
    }

    @Test(arguments: ["WhatsApp Chat mit", "WhatsApp-Chat mit", "Chat de WhatsApp con", "WhatsApp Chat with"])
    func noticesAndFilesThatNameTheGroup(prefix: String) throws {
        let file = """
            20/02/2023, 10:00 - Ann changed the subject to Plan: B
            20/02/2023, 10:01 - Ann: I changed the subject to Plan: B
            20/02/2023, 10:03 - Ann changed the subject to Plan: C
            """
        let history = try Converted(.whatsapp, ["\(prefix) 家族.txt": file]).history
        #expect(history.people.map(\.name) == ["Ann"] && history.messageCount == 1 && history.chats[0].name == "家族")
    }

    // MARK: Zips

    private static func number(_ value: Int, _ width: Int) -> [UInt8] {
        (0..<width).map { UInt8(value >> (8 * $0) & 255) }
    }

    /// Reads the list of a zip that has `gap` bytes more before that list than its offsets say.
    private func paths(_ entries: [(name: [UInt8], extra: [UInt8])], gap: Int = 0) throws -> [String] {
        let list = entries.enumerated().flatMap { index, entry in
            let sizes = [(0x0201_4b50, 16), (index, 12), (entry.name.count, 2), (entry.extra.count, 16)]
            return sizes.flatMap(Self.number) + entry.name + entry.extra
        }
        let bytes = list + Self.number(0x0605_4b50, 12) + Self.number(list.count, 10)
        let directory = try ZipDirectory("a", size: gap + bytes.count) { offset, count in
            (offset..<min(offset + count, gap + bytes.count)).map { $0 < gap ? 0 : bytes[$0 - gap] }
        }
        return directory.entries.keys.sorted()
    }

    @Test func namesInZips() throws {
        let dos = Array("Vertr".utf8) + [0x84] + Array("ge.pdf".utf8)
        func unicode(crc: Int) -> [UInt8] {
            [(0x7075, 2), (18, 2), (1, 1), (crc, 4)].flatMap(Self.number) + Array("Verträge.pdf".utf8)
        }
        #expect(Array("123456789".utf8).crc == 0xcbf4_3926)
        #expect(try paths([(dos, unicode(crc: Int(dos.crc))), ([0x2f], [])]) == ["Verträge.pdf"])
        #expect(try paths([(Array("./a//b".utf8), [])]) == ["a/b"])
        for entries in [[(dos, [])], [(dos, unicode(crc: 1))], [([0x61], []), ([0x61], [])]] as [[([UInt8], [UInt8])]] {
            let flaw = #expect(throws: InputFlaw.self) { try paths(entries) }
            #expect(flaw?.message.contains("unpack it") == true)
        }
    }

    @Test func aLargeZipWithoutZip64MustBeUnpacked() {
        let flaw = #expect(throws: InputFlaw.self) { try paths([([0x61], [])], gap: 1 << 32) }
        #expect(flaw?.message.contains("4 GB") == true && flaw?.message.contains("unpack it") == true)
    }
}
