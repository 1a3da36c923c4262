import Foundation
import NIOCore
import RoostChat
import RoostModel
import RoostProtocol
import Testing

@testable import RoostBackup
@testable import RoostSystem

private func id(_ number: Int) -> String { "00000000-0000-4000-8000-" + "\(1_000_000_000_000 + number)".dropFirst() }
private func user(_ name: String, _ fields: String = "") -> String {
    #"{"record":"user","username":"\#(name)"\#(fields)}"#
}
private func conversation(_ type: String, _ number: Int = 0, _ fields: String = "") -> String {
    #"{"record":"conversation","id":"\#(id(number))","type":"\#(type)"\#(fields)}"#
}
private func member(_ name: String, _ fields: String = "", of number: Int = 0) -> String {
    #"{"record":"member","conversation_id":"\#(id(number))","user_id":"\#(name)"\#(fields)}"#
}
private func message(_ number: Int, seq: String?, at time: String? = nil, _ fields: String = "") -> String {
    #"{"record":"message","id":"\#(id(number))","conversation_id":"\#(id(0))","sender_id":"ada","content":"é}\"😀","#
        + #""sent_at":\#(time ?? "\(number)")\#(seq.map { #","seq":\#($0)"# } ?? "")\#(fields)}"#
}
private func file(_ lines: [String], listsAll: Bool = false) throws -> ImportFile {
    try ImportFile(Data(lines.joined(separator: "\n").utf8), listsAll: listsAll)
}
private let group = [conversation("group"), member("ada", #","role":"owner""#)]
private let direct = [conversation("direct"), member("ada"), member("bob")]

@Suite("Files to import") struct ImportFileTests {
    private func plan(_ lines: [String]) throws -> ConversationPlan {
        try #require(try file(lines).conversations.first)
    }

    @Test("A direct conversation gets the id that follows from its members")
    func directID() throws {
        let id = ConversationID(direct: UserID(foldedUsername: "ada"), UserID(foldedUsername: "bob"))
        #expect(try plan(direct).head.id == id)
    }

    @Test(
        "Whatever the seqs, all messages are readable and in order",
        arguments: [
            ["0", "1", "2"], ["-2", "-1", "0"], ["5", "70", "18446744073709551615"], ["1", "1", "1"],
            [nil, nil, nil], ["0", nil, "1"], [nil, "7", nil],
        ] as [[String?]])
    func seqs(_ seqs: [String?]) throws {
        let messages: [String] = seqs.enumerated().reversed().map { message($0.offset + 1, seq: $0.element) }
        let plan = try self.plan(group + [member("bob", #","memberships":[{"after":0}]"#)] + messages)
        #expect(plan.messages.map(\.id.description) == [id(1), id(2), id(3)])
        #expect(plan.events.map(\.time) == [1_000_000, 2_000_000, 3_000_000])
        for member in plan.members.map(\.member) {
            #expect(member.memberships == [.init(after: 0, through: nil)] && member.readSeq == 3)
        }
    }

    @Test("Replies and marks follow their messages")
    func references() throws {
        let marks = #","memberships":[{"after":-5,"through":0},{"after":9}],"read_seq":4,"cleared_to":-1,"hidden":[0]"#
        let plan = try self.plan(
            group + [
                member("bob", marks), message(1, seq: "-5"), message(2, seq: "0", #","reply_to":-5"#),
                message(3, seq: "9", #","reply_to":0"#), message(4, seq: "10"),
            ])
        #expect(plan.messages.map(\.original) == [nil, 1, 2, nil])
        let bob = plan.members[1].member
        #expect(bob.memberships == [.init(after: 1, through: 2), .init(after: 3, through: nil)])
        #expect(bob.readSeq == 2 && bob.settings.clearedTo == 1 && bob.settings.hidden == [2])
    }

    @Test("A file that is taken as it is has no report")
    func nothingToReport() throws {
        let lines = [user("Ada", #","name":"Ada L.""#)] + group + [message(1, seq: "1", #","meta":{},"number":1"#)]
        #expect(try file(lines).report.lines == [])
    }

    @Test("A user's about and bot are imported and exported")
    func aboutAndBot() throws {
        let imported: ImportFile = try file([user("ada", #","about":"天気","bot":true"#)])
        let account: AccountRecord = try #require(imported.accounts.values.first?.record)
        #expect(account.profile == UserProfile(about: "天気", isBot: true))
        #expect(imported.report.lines == [])
        #expect(try UserLine(account, withPassword: true).account() == account)
    }

    private static let attachment =
        #","attachments":[{"file_id":"\#(id(9))","name":"a\u202egnp.exe","type":"a/b","size":1,"tint":1}]"#
    private static let changes: [([String], String)] = [
        ([message(1, seq: "1", at: "9"), message(2, seq: "2")], "line 4: sent_at 2 becomes 9.000001: times must rise"),
        ([message(1, seq: "1"), message(2, seq: "2", at: "1")], "line 4: sent_at 1 becomes 1.000001: no two times"),
        ([message(5, seq: "1", #","edited_at":4.5"#)], "line 3: edited_at 4.500000 becomes 5.000001"),
        ([message(1, seq: "1"), message(2, seq: "1")], "line 4: message \(id(2)) has the seq 1 of line 3"),
        ([message(1, seq: nil)], "line 3: message \(id(1)) has no seq"),
        ([message(1, seq: "1"), message(1, seq: "1")], "line 4: message \(id(1)) is merged with that in line 3"),
        ([message(1, seq: "1", #","reply_to":2"#), message(2, seq: "2")], "line 3: reply_to 2 is left out"),
        ([message(1, seq: "1", #","deleted":true"#)], "line 3: message \(id(1)) is left out: it is deleted"),
        ([message(1, seq: "1", #","expires_at":60"#)], "line 3: message \(id(1)) is left out: it has expired"),
        ([message(1, seq: "1", #","reactions":{"👍":1}"#)], #"line 3: field "reactions" of a message is left out"#),
        (
            [message(1, seq: "1", #","reactions_by_user":[{"user_id":"ada","emoji":["❤","❤️"]}]"#)],
            "line 3: a user's repeated reactions"
        ),
        ([message(1, seq: "1", attachment)], #"line 3: field "tint" of attachments is left out"#),
        ([message(1, seq: "1", attachment)], #"becomes "agnp.exe""#),
        ([message(1, seq: "1", attachment)], "is left out: --files must name"),
        (
            [user("a", #","mail":1"#), user("b", #","mail":2"#)],
            #"line 3: field "mail" of a user is left out (2 times)"#
        ),
        ([user("Ｂｏｂ")], #"line 3: username "Ｂｏｂ" becomes "Bob""#),
        ([user("Straße"), user("STRASSE")], #"line 4: user "STRASSE" is merged with "Straße" in line 3"#),
        ([user("bob", #","name":" Bob\nB""#)], #"line 3: name " Bob\nB" becomes "Bob B""#),
        ([user("bob", #","name":"\#(String(repeating: "a", count: 1_025))""#)], #"a…" becomes "a"#),
        ([conversation("group", 1, #","name":" ""#), member("ada", of: 1)], #"line 3: name " " is left out"#),
        ([conversation("group", 1), member("Bob", of: 1)], #"line 4: member "Bob" becomes owner"#),
        ([conversation("self", 1), member("ada", of: 1)], "line 3: conversation \(id(1)) gets the id"),
        ([conversation("group")], "line 3: conversation \(id(0)) is merged with that in line 1"),
        ([member("Bob", #","role":"owner""#)], #"line 3: member "Bob" becomes admin"#),
        ([member("bob"), member("BOB")], #"line 4: member "BOB" is merged with member "bob" in line 3"#),
        ([member("bob", #","hidden":[7]"#)], #"line 3: member "bob": hidden 7 is left out"#),
        ([member("bob", #","memberships":[{"after":5},{"after":1}]"#)], "memberships overlap"),
        ([member("bob", #","muted_until":1700000000000"#)], "mutes for good"),
    ]

    @Test("Every change is reported with its line", arguments: changes)
    func reported(_ lines: [String], _ note: String) throws {
        let report = try file(group + lines).report.lines
        #expect(report.contains { $0.contains(note) }, "\(report)")
    }

    @Test("A message outside all memberships is reported")
    func unreadable() throws {
        let owner = member("ada", #","role":"owner","memberships":[{"after":1}]"#)
        let report = try file([conversation("group"), owner, message(1, seq: "1"), message(2, seq: "2")]).report
        #expect(report.lines == ["line 3: nobody can read message \(id(1)): no membership covers it"])
    }

    @Test("The report counts what it does not list")
    func bounded() throws {
        let lines = group + (1...101).map { message($0, seq: "\($0)", at: "\(200 - $0)") } + [user("Ｂ")]
        let report = try file(lines).report.lines
        #expect(report.count == 22 && report[0].hasPrefix("line 104:") && report[1].hasPrefix("line 4:"))
        #expect(report.last == "and 80 more times that are moved because they fall")
        #expect(try file(lines, listsAll: true).report.lines.count == 101)
    }

    private static let flaws: [([String], String)] = [
        ([String(message(1, seq: "1").dropLast()), user("bob")], "line 4: not a JSON object"),
        ([message(1, seq: "1").replacing("sender_id", with: "sender")], "sender_id is missing"),
        ([message(1, seq: "1", at: "1700000000000")], "1700000000000 looks like milliseconds"),
        ([message(1, seq: "1", at: "9000000000")], "9000000000 is in the future"),
        ([message(1, seq: "1", at: #""2020-01-02""#)], #"sent_at has the wrong type: "2020-01-02""#),
        ([message(1, seq: "1.5")], "not whole"),
        (
            [#"{"record":"poll"}"#],
            #"line 4: record must be user, conversation, member, message, team or sign_up_invite, not "poll""#
        ),
        ([#"{"record":"sign_up_invite","id":"code"}"#], #"line 4: an invite's id must be a UUID, not "code""#),
        ([conversation("room", 1)], #"or self, not "room""#),
        ([user("a☃"), user("b☃")], "client-protocol.md\nline 5: username \"b☃\" is not allowed"),
        ([user("ada", #","user_id":"\#(id(1))""#)], "user_id is not that of the username"),
        ([user("ada", #","meta":"1,\"role\":2""#)], "meta is not valid"),
        ([user("ada", #","password_hash":"$2b$12$abc""#)], "password_hash"),
        ([user("ada", #","avatar":"\#(String(repeating: "a", count: 1_025))""#)], "too long"),
        ([member("eve")], "line 1: conversation \(id(0)) needs 2 members"),
        ([member("bob", #","pinned":true"#)], #"a member twice: member "bob" in line 3"#),
        ([member("eve", #","memberships":[]"#)], "must not be empty"),
        ([conversation("direct", 1), member("bob", of: 1), member("ada", of: 1)], "same users as that in line 1"),
        ([message(1, seq: "1", #","reactions_by_user":[{"user_id":"bob","emoji":["a b"]}]"#)], "reactions_by_user"),
        ([message(1, seq: "1"), message(1, seq: "2")], "a message id twice"),
    ]

    @Test(arguments: flaws)
    func refusals(_ lines: [String], _ complaint: String) {
        let error = #expect(throws: NodeRunError.self) { try file(direct + lines) }
        #expect(error?.message.contains(complaint) == true, "\(error?.message ?? "")")
    }
}

@Suite("Message extensions in files to import") struct ImportedExtensionTests {
    private static let poll: String = #","poll":{"options":["a","b"]}"#

    private func votes(_ fields: String) throws -> (changes: [PollChange?], report: [String]) {
        let found: ImportFile = try file(group + [message(1, seq: "1", fields)])
        let item: ImportedMessage = try found.message(at: #require(found.conversations.first?.messages.first))
        return (
            item.markings.map { if case .extended(let change) = $0.kind { change.poll } else { nil } },
            found.report.lines
        )
    }

    @Test func aRootThatIsGoneGetsAPlaceholder() throws {
        let found: ImportFile = try file(
            group + [
                message(1, seq: "1", #","deleted":true"#), message(2, seq: "2", #","deleted":true"#),
                message(3, seq: "3", #","expires_at":63"#), message(5, seq: "5", #","thread":2,"reply_to":2"#),
                message(6, seq: "6", #","thread":3"#), message(7, seq: "7", #","thread":4"#),
                message(8, seq: "8", #","thread":5"#), message(9, seq: "9", #","thread":9"#),
            ])
        let plan: ConversationPlan = try #require(found.conversations.first)
        #expect(plan.messages.compactMap(\.end) == [.deleted, .expired(ttl: 60), .expired(ttl: 5)])
        #expect(plan.messages.map(\.rootNumber) == [nil, nil, nil, 1, 2, 3, 1, nil] && found.counts.messages == 5)
        #expect(plan.events.map(\.time).prefix(4) == [2_000_000, 3_000_000, 4_999_998, 5_000_000])
        #expect(try String(buffer: found.message(at: plan.messages[1]).message.content) == "null")
        #expect(
            found.report.lines == [
                "line 3: message \(id(1)) is left out: it is deleted",
                "line 8: thread 4 is not in the file, and begins at an expired message",
                "line 10: message \(id(9)) goes into the main line: no earlier message has the seq 9",
            ])
    }

    @Test func votesAreCountedAgainUnlessAClosedPollHasNoVoters() throws {
        let (counted, ada): (String, UserID) = (
            #","poll":{"options":["a","b"],"counts":[3,4]"#, UserID(foldedUsername: "ada")
        )
        let named = try votes(counted + #"},"votes_by_user":[{"user_id":"ada","options":[1]}]"#)
        #expect(named.changes == [PollChange(users: [UserVotes(user: ada, options: [1])], counts: [0, 1])])
        #expect(named.report == ["line 3: poll.counts becomes [0, 1], since only votes_by_user is counted"])
        #expect(try votes(counted + "}").changes.isEmpty)
        let closed = try votes(counted + #","closed":true},"my_votes":[]"#)
        #expect(closed.changes == [PollChange(counts: [3, 4], isClosed: true)] && closed.report.isEmpty)
    }

    private static let preview: String =
        #","preview":{"url":"https://a.example","site":"b.example","file_id":"\#(id(7))"}"#
    private static let picture: String =
        #","preview_file":{"file_id":"\#(id(7))","name":"a","type":"image/png","size":1}"#

    @Test(arguments: ["", picture]) func aPreviewKeepsItsRealHostAndLosesAPictureThatIsMissing(fields: String) throws {
        let found: ImportFile = try file(group + [message(1, seq: "1", Self.preview + fields)])
        let item: ImportedMessage = try found.message(at: #require(found.conversations.first?.messages.first))
        #expect(item.details.preview == LinkPreview(url: "https://a.example") && found.report.losses.count == 1)
    }

    private static let flaws: [(fields: String, complaint: String)] = [
        (#","thread":"1""#, "thread has the wrong type"),
        (#","preview":{"url":"javascript:1"}"#, "preview.url must be an http:// or https:// URL of at most 2048"),
        (picture, "preview_file.file_id must be preview.file_id"),
        (preview + picture.replacing("image/png", with: "text/html"), "preview_file.type must begin with image/"),
        (#","also_in_main":true"#, "also_in_main needs thread"),
        (#","poll":{"options":["a"]}"#, "poll.options must be an array of 2 to 12 texts"),
        (#","poll":{"options":["a","b"],"counts":[1]}"#, "poll.counts must have 2 numbers"),
        (#","votes_by_user":[]"#, "votes_by_user needs a poll"),
        (poll + #","votes_by_user":[{"user_id":"ada"}]"#, "votes_by_user.options is missing"),
        (
            poll + #","votes_by_user":[{"user_id":"ada","options":[2]}]"#,
            "votes_by_user.options must be different indexes from 0 to 1"
        ),
        (poll + #","votes_by_user":[{"user_id":"ada","options":[0,1]}]"#, "votes_by_user.options must have at most 1"),
        (
            poll + #","votes_by_user":[{"user_id":"ada","options":[]},{"user_id":"Ada","options":[]}]"#,
            "votes_by_user has the user"
        ),
    ]

    @Test(arguments: flaws) func refusals(fields: String, complaint: String) {
        let error = #expect(throws: NodeRunError.self) { try file(group + [message(1, seq: "1", fields)]) }
        #expect(error?.message.hasPrefix("line 3: " + complaint) == true, "\(error?.message ?? "")")
    }

    @Test func aMembersThreadsAreChecked() {
        let error = #expect(throws: NodeRunError.self) { try file(group + [member("bob", #","threads":[{}]"#)]) }
        #expect(error?.message.hasPrefix("line 3: threads.seq is missing") == true, "\(error?.message ?? "")")
    }
}

@Suite("However a file to import was saved") struct ImportTextTests {
    private static let lines = group + [message(1, seq: "1"), user("Ｂ")]
    private static func text(_ separator: String) -> String { lines.joined(separator: separator) }
    private static func utf16(_ text: String, isBig: Bool) -> [UInt8] {
        text.utf16.map { isBig ? $0.byteSwapped : $0 }.flatMap { [UInt8($0 & 0xff), UInt8($0 >> 8)] }
    }

    private func load(_ bytes: [UInt8]) throws -> ImportFile {
        let path = NSTemporaryDirectory() + "roost-import-\(UUID())"
        try Data(bytes).write(to: URL(fileURLWithPath: path))
        defer { unlink(path) }
        return try ImportFile(path: path)
    }

    private func expectTheSame(_ file: ImportFile, lastLine: Int) throws {
        let place = try #require(file.conversations.first?.messages.first)
        #expect(try Array(file.message(at: place).message.content.readableBytesView) == Array(#""é}\"😀""#.utf8))
        #expect(file.report.lines == [#"line \#(lastLine): username "Ｂ" becomes "B""#])
    }

    private static let forms: [([UInt8], Int)] = [
        (Array(("\u{feff}" + text("\r\n") + "\r\n").utf8), 4), (Array(text("\r").utf8), 4),
        (Array(text("\n \t\n").utf8), 7), (Array(text("\n\u{feff}").utf8), 4),
        (utf16("\u{feff}" + text("\r\n"), isBig: false), 4), (utf16("\u{feff}" + text("\n"), isBig: true), 4),
    ]

    @Test(arguments: forms.indices)
    func readsTheSame(_ form: Int) throws { try expectTheSame(load(Self.forms[form].0), lastLine: Self.forms[form].1) }

    @Test func fromAPipe() throws {
        let pipe = Pipe()
        try pipe.fileHandleForWriting.write(contentsOf: Data(Self.text("\n").utf8))
        try pipe.fileHandleForWriting.close()
        try expectTheSame(ImportFile(path: "/dev/fd/\(pipe.fileHandleForReading.fileDescriptor)"), lastLine: 4)
        try pipe.fileHandleForReading.close()
    }

    private static let others: [([UInt8], String)] = [
        (user("Jürgen").unicodeScalars.map { UInt8($0.value) }, "Latin-1"),
        (Array("[\n  \(text(",\n  "))\n]".utf8), "line 1: the file is a JSON array"),
        ([0x1f, 0x8b, 0x08, 0, 0, 0], "compressed"),
        (Array((user("a") + "\n").utf8) + utf16("\u{feff}" + user("b"), isBig: false), "line 2: not text in UTF-8"),
        (utf16(text("\n"), isBig: false), "UTF-16"), (utf16(text("\n"), isBig: true), "UTF-16"),
        ([0xff, 0xfe, 0x3d, 0xd8, 0x41, 0], "UTF-16 that is damaged"),
        (Array(text("").utf8), "line 1: not a JSON object"),
        (Array(text("\n").replacing(#"{"record""#, with: "{\n  \"record\"").utf8), "line 1: an object spans"),
    ]

    @Test(arguments: others.indices)
    func namesTheCause(_ other: Int) {
        let error = #expect(throws: NodeRunError.self) { try load(Self.others[other].0) }
        #expect(error?.message.contains(Self.others[other].1) == true, "\(error?.message ?? "")")
    }
}
