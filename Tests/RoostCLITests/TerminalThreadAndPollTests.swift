import Foundation
import NIOCore
import RoostClient
import RoostModel
import RoostProtocol
import Testing

@testable import RoostCLI

@Suite struct TerminalThreadAndPollTests {
    private let chat: ConversationID = ConversationID(UUID128(high: 2, low: 1))
    private var printer: MessagePrinter { MessagePrinter(user: nil, chat: chat) { _ in "bob" } }

    /// Message 12 as history gives it, with these further fields.
    private func message(_ fields: String) throws -> Message {
        let json: String = """
            {"id":"\(chat)","conversation_id":"\(chat)","seq":12,"sender_id":"\(chat)","origin_device_id":"d",
            "type":"text","content":"hi","sent_at":0,\(fields)}
            """
        return Message(try JSONDecoder().decode(StoredMessage.self, from: Data(json.utf8)))
    }

    @Test func aVoteNamesTheQuestionThatWasPrintedLast() throws {
        var shown = ShownQuestions()
        var edit: Message = try message(#""number":1"#)
        (edit.seq, edit.change) = (13, MessageChange(target: 12, author: edit.sender, kind: .edit))
        edit.content = .init(string: #""どこ?""#)
        shown.note(edit)
        #expect(shown[12] == nil)
        shown.note(try message(#""poll":{"options":["a","b"],"multiple":false,"closed":false,"counts":[0,0]}"#))
        #expect(shown[12] == "hi")
        shown.note(edit)
        #expect(shown[12] == "どこ?")
    }

    @Test(
        arguments: [
            ("/thread 12", .thread(12)), ("/thread #12 so  it is", .threadReply("so  it is", root: 12)),
            ("/threads", .threads), ("/follow 12", .follow(12, true)), ("/unfollow 12", .follow(12, false)),
            ("/poll Where to? | 湖 |Far hills", .poll("Where to?", Poll(options: ["湖", "Far hills"]))),
            ("/multipoll 1|2|3", .poll("1", Poll(options: ["2", "3"], isMultiple: true))),
            ("/vote 12 3, 1 3", .change(12, .vote(for: [0, 2]))), ("/vote 12", .change(12, .vote(for: []))),
            ("/close 12", .change(12, .closePoll)), ("/votes 12", .votes(12)),
            (
                "/link see https://example.org/a now",
                .link("see https://example.org/a now", url: "https://example.org/a")
            ),
        ] as [(String, TerminalLine)])
    func reads(_ line: String, _ expected: TerminalLine) { #expect(TerminalLine(line) == expected) }

    @Test(arguments: [
        "/thread", "/thread hello", "/threads 12", "/follow", "/unfollow 12 13", "/poll", "/poll Where? | Lake",
        "/poll | a | b", "/multipoll Q | a | a", "/poll Q | a | | b", "/vote", "/vote 12 0", "/vote 12 13",
        "/vote 12 Lake",
        "/close", "/votes x", "/link no link",
    ])
    func saysWhatToType(_ line: String) throws {
        guard case .mistake(let said) = TerminalLine(line) else { throw Failure("\(line) was taken") }
        #expect(said.hasPrefix("type \(line.split(separator: " ")[0])"))
    }

    @Test(arguments: [
        (#""thread":7,"reply_to":7"#, "#12 bob [in thread #7] → hi"),
        (#""thread":7,"reply_to":9,"also_in_main":true"#, "#12 bob [in thread #7 and the main line, reply to #9] → hi"),
        (#""call":{"outcome":"answered","video":true,"duration":65}"#, "#12 bob → [Video call (1:05)]"),
        (#""replies":{"count":3,"last_seq":15,"last_at":1,"user_ids":[]}"#, "#12 bob [3 replies] → hi"),
        (
            #""poll":{"options":["a\u001b[2J","b\nc"],"multiple":false,"closed":false,"counts":[0,2]},"my_votes":[1]"#,
            #"#12 bob → hi [poll: 1. a\u001b[2J (0) | 2. b\nc (2, yours)]"#
        ),
        (
            #""preview":{"url":"https://example.org","site":"example.org","title":"\u202eTea","description":null}"#,
            #"#12 bob → hi [link: example.org | \u202eTea]"#
        ),
    ])
    func showsAMessageWithoutItsControlCharacters(_ fields: String, _ expected: String) throws {
        #expect(printer.line(try message(fields)).dropFirst(9) == expected)
    }

    @Test(arguments: [
        (PollChange(counts: [2, 0, 1]), "votes in #7: 2 for option 1, 1 for option 3"),
        (PollChange(counts: [0, 0], isClosed: true), "final votes in #7: none"),
    ])
    func showsNewCounts(_ change: PollChange, _ expected: String) throws {
        var event: Message = try message(#""pinned":false"#)
        event.change = MessageChange(target: 7, author: event.sender, kind: .extended(ExtensionChange(poll: change)))
        #expect(printer.line(event).dropFirst(9) == expected)
    }
}
