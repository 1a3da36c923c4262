import Foundation
import RoostModel
import Synchronization
import Testing

@testable import RoostClient

@Suite(.timeLimit(.minutes(5))) @MainActor struct LiveChatTests {
    private let id = MachineHarness.conversation

    private func page(_ texts: [UInt64: String]) throws -> String {
        let messages = texts.map { seq, text in
            MessageRecord(
                id: MachineHarness.id(seq), conversation: id, seq: seq, sender: .everybody, sentAt: 1, type: "text",
                content: .string(text))
        }
        return String(decoding: try JSONEncoder().encode(messages), as: UTF8.self)
    }

    @Test func aMessageTakesTheTimerAlongAndExpiresWhenTheNodeSays() async throws {
        let server: TestServer = try await TestServer(answering: "[]") { "[]" }
        let messenger: Messenger = try await Messenger(servers: [server.url], store: nil)
        messenger.reset(for: UserID(.zero))
        messenger.tokens.current = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)
        messenger.change { $0.receive(ConversationRecord(id: id, type: "group", ttl: 7_776_000)) }
        let chat: LiveChat = try await messenger.open(id)

        try chat.send("late")
        let operation: OperationRecord = try #require(messenger.state.pending.first?.operation)
        let sentAt: Double = messenger.state.now.rounded()
        messenger.change { $0.accepted(operation, seq: 1, sentAt: sentAt, expiresAt: sentAt + 86_400) }

        #expect(operation.ttl == 7_776_000 && operation.ttlIsMax == true)
        #expect(chat.messages.map(\.expiresAt) == [Date(timeIntervalSince1970: sentAt + 86_400)])
        await messenger.client.shutdown()
        await server.close()
    }

    @Test func aPastThatIsTakenBackOnItsWayIsNeitherShownNorStored() async throws {
        let past = try page([1: "ancient", 3: "recent"])
        let asking = Mutex<Messenger?>(nil)
        let server = try await TestServer(answering: page([3: "recent"])) {
            asking.withLock { $0 }?.change { $0.reload(id) }
            return past
        }
        let messenger = try await Messenger(servers: [server.url], store: nil)
        asking.withLock { $0 = messenger }
        messenger.reset(for: UserID(.zero))
        messenger.tokens.current = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)
        messenger.change { $0.receive(ConversationRecord(id: id, type: "group", history: "all")) }
        let chat = try await messenger.open(id)

        try await chat.history.complete()
        await messenger.saved()

        #expect(chat.messages.map(\.text) == ["recent"])
        #expect(try await messenger.store.messages(in: id).map(\.seq) == [3])
        await messenger.client.shutdown()
        await server.close()
    }
}
