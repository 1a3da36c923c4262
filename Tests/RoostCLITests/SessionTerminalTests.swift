import NIOCore
import RoostClient
import RoostModel
import RoostProtocol
import Testing

@testable import RoostCLI

private let bob = UserID(UUID128(high: 1, low: 1))
private let carol = UserID(UUID128(high: 1, low: 2))
private let dave = UserID(UUID128(high: 1, low: 3))

@Suite struct TerminalLineTests {
    @Test(
        arguments: [
            ("", .empty), ("hi", .text("hi")), (" /pin 1", .text(" /pin 1")), ("//etc/hosts", .text("/etc/hosts")),
            (#"{"op":"ping"}"#, .frame(#"{"op":"ping"}"#)), ("/help", .help),
            ("/reply 12 so  it is", .text("so  it is", replyTo: 12)), ("/reply #12 yes", .text("yes", replyTo: 12)),
            (
                "/edit 12 \"new\" text",
                .change(12, .edit(type: "text", content: ByteBuffer(string: #""\"new\" text""#)))
            ),
            ("/delete 12 ", .change(12, .delete)), ("/react 12 👍  ❤️", .change(12, .react(["👍", "❤️"]))),
            ("/react 12", .change(12, .react([]))), ("/pin 12", .change(12, .pin(true))),
            ("/unpin 12", .change(12, .pin(false))), ("/hide 12", .hide(12)), ("/read 12", .read(12)),
            ("/search red apple", .search("red apple")),
        ] as [(String, TerminalLine)])
    func reads(_ line: String, _ expected: TerminalLine) { #expect(TerminalLine(line) == expected) }

    @Test(arguments: [
        ("/reply 12", "type /reply 12 TEXT"), ("/reply yes", "type /reply 12 TEXT"), ("/edit 12", "type /edit 12 TEXT"),
        ("/delete", "type /delete 12"), ("/delete 0", "type /delete 12"), ("/delete 12 13", "type /delete 12"),
        ("/react 👍", "type /react 12 👍"), ("/unpin x", "type /unpin 12"), ("/dlete 12", "there is no /dlete"),
        ("/", "there is no /"), ("/etc/hosts", "there is no /etc/hosts"),
    ])
    func saysWhatIsWrong(_ line: String, _ reason: String) throws {
        guard case .mistake(let said) = TerminalLine(line) else { throw Failure("\(line) was taken") }
        #expect(said.hasPrefix(reason))
    }

    @Test func findsWhoIsMentioned() {
        let members = [bob: "Bob", carol: "carol", dave: "dave m"]
        #expect(TerminalLine.mentions(in: "@bob, ask (@Dave M)", of: members) == [bob, dave])
        #expect(TerminalLine.mentions(in: "bob@bob.example @bobby x@carol @", of: members) == [])
        #expect(TerminalLine.mentions(in: "@all and @carol", of: members) == [.everybody])
    }
}

@Suite struct MessagePrinterTests {
    private let chat = ConversationID(UUID128(high: 2, low: 1))
    private var printer: MessagePrinter {
        MessagePrinter(user: dave, chat: chat) { [bob: "bob", carol: "carol"][$0] }
    }

    /// The line without its time.
    private func line(
        _ text: String = "hi", type: String = "text", details: MessageDetails? = nil, state: MessageState? = nil,
        change: MessageChange.Kind? = nil, elsewhere: Bool = false, title: String? = nil
    ) -> String {
        var content = ByteBuffer()
        content.writeJSON(string: text)
        let message = Message(
            id: MessageID(.zero), conversation: elsewhere ? ConversationID(.zero) : chat, seq: 12, sender: bob,
            originDevice: DeviceID(validated: "d"), type: type, content: content, sentAt: 0, details: details,
            state: state, change: change.map { MessageChange(target: 7, author: bob, kind: $0) })
        return String(printer.line(message, title: title).dropFirst(9))
    }

    @Test func showsMarkdownWithoutSignsButWithAddresses() {
        let shown: String = line("## Yes\n\n- [**this**](https://example.org) &#27;", type: "markdown")
        #expect(shown == #"#12 bob [markdown] → Yes\n• this (https://example.org) \u001b"#)
    }

    @Test func showsMessagesAsTheyAreNow() {
        #expect(line() == "#12 bob → hi")
        #expect(line(elsewhere: true) == "bob → hi")
        #expect(
            line(details: MessageDetails(replyTo: 7, mentions: [dave])) == "#12 bob [reply to #7, mentions you] → hi")
        #expect(line(details: MessageDetails(mentions: [carol])) == "#12 bob → hi")
        let state = MessageState(editedAt: 1, isPinned: true, reactions: [ReactionCount(emoji: "👍", count: 2)])
        #expect(line(state: state) == "#12 bob [edited, pinned, 👍 2] → hi")
    }

    @Test func beginsWithTheTitleOfAnotherChat() {
        #expect(line(elsewhere: true, title: "Чай\u{1b}[2J") == #"[Чай\u001b[2J] bob → hi"#)
        #expect(line(change: .delete, elsewhere: true, title: "@bob") == "[@bob] bob deleted a message")
        let added = MembersChange(added: [carol])
        #expect(line(change: .members(added), elsewhere: true, title: "Tea") == "[Tea] bob added carol")
    }

    @Test func showsChanges() {
        #expect(line("new\ntext", change: .edit) == #"bob edited #7 → new\ntext"#)
        #expect(line(change: .delete) == "bob deleted #7")
        #expect(line(change: .hide) == "you deleted #7 for yourself")
        #expect(line(change: .members(MembersChange(added: [carol]))) == "bob added carol")
        let handover = MembersChange(removed: [bob], roles: [RoleChange(user: carol, role: .owner)])
        #expect(line(change: .members(handover)) == "bob left; carol is now owner")
        #expect(line(change: .pin(false)) == "bob unpinned #7")
        #expect(line(change: .delete, elsewhere: true) == "bob deleted a message elsewhere")
        let sets = [UserReactions(user: bob, emoji: ["👍", "🎉"]), UserReactions(user: carol, emoji: [])]
        #expect(line(change: .reactions(ReactionChange(users: sets))) == "reactions to #7: bob 👍 🎉, carol none")
        let many = (1...9).map { UserReactions(user: UserID(UUID128(high: 3, low: $0)), emoji: ["👍"]) }
        let counts = [ReactionCount(emoji: "👍", count: 40)]
        #expect(line(change: .reactions(ReactionChange(users: many, counts: counts))) == "reactions to #7: 👍 40")
    }

    @Test func tellsOfEachReaderOnceAMessage() {
        var readers = Readers()
        func mark(_ user: UserID, _ read: UInt64) -> MemberMark { MemberMark(user: user, delivered: read, read: read) }
        #expect(readers.received([mark(bob, 9)]) == [])
        readers.sent(7)
        #expect(readers.received([mark(bob, 7), mark(carol, 6)]) == [bob])
        #expect(readers.received([mark(bob, 8), mark(carol, 8)]) == [carol])
        readers.sent(9)
        #expect(readers.received([mark(bob, 8)]) == [])
        #expect(readers.received([mark(bob, 9)]) == [bob])
    }
}
