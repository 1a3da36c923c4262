import RoostModel
import Testing

@testable import RoostClient

@Suite(.timeLimit(.minutes(5))) @MainActor struct OpeningTests {
    private let id = MachineHarness.conversation

    private func signIn(_ messenger: Messenger) {
        messenger.reset(for: UserID(.zero))
        var conversation = ConversationRecord(id: id, type: "group")
        conversation.threadUnread = 0
        messenger.change { $0.receive(conversation) }
    }

    /// Gives a messenger that knows one group, and never connects.
    private func withMessenger(_ body: @MainActor (Messenger) async throws -> Void) async throws {
        let server = try await TestServer(answering: "[]") { "[]" }
        let messenger = try await Messenger(servers: [server.url], store: nil)
        signIn(messenger)
        try await body(messenger)
        await messenger.client.shutdown()
        await server.close()
    }

    @Test func aChatStaysLiveUntilAllHaveClosedIt() async throws {
        try await withMessenger { messenger in
            let opening = Task { try await messenger.open(id) }
            let chat = try await messenger.open(id)
            let preview = try await opening.value
            #expect(preview === chat)

            preview.close()
            try chat.send("still live")
            #expect(chat.messages.map(\.text) == ["still live"])

            chat.close()
            #expect(messenger.chats.isEmpty && messenger.state.timelines.isEmpty)
        }
    }

    @Test func aCloseTooManyOrOfTheFormerUserLeavesTheNextChatOpen() async throws {
        try await withMessenger { messenger in
            let closed = try await messenger.open(id)
            closed.close()
            let former = try await messenger.open(id)
            closed.close()
            #expect(messenger.chats[id] === former)

            _ = try await messenger.open(id)
            signIn(messenger)
            #expect(messenger.state.timelines.isEmpty)
            let next = try await messenger.open(id)
            former.close()
            former.close()
            #expect(next !== former && messenger.chats[id] === next)
        }
    }

    @Test func aThreadStaysOpenUntilAllHaveClosedItOrItsChat() async throws {
        try await withMessenger { messenger in
            let chat = try await messenger.open(id)
            let root = MessageRecord(
                id: MachineHarness.id(1), conversation: id, seq: 1, sender: .everybody, sentAt: 1, type: "text",
                content: .string("root"))
            messenger.state.timelines[id]?.quoted[1] = root
            let thread = try await chat.thread(1)
            try await chat.thread(1).close()
            try await messenger.open(id).close()
            #expect(chat.threads[1] === thread)

            thread.close()
            #expect(chat.threads.isEmpty)
            let next = try await chat.thread(1)
            thread.close()
            #expect(chat.threads[1] === next)

            chat.close()
            #expect(chat.threads.isEmpty)
        }
    }

    @Test func noCloseCountsAgainstAnOpeningThatIsUnderWay() {
        var count = OpenCount()
        count.beginOpening()
        count.close()
        count.finishOpening()
        #expect(!count.isUnused)
        count.close()
        #expect(count.isUnused)
    }
}
