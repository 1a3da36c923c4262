import RoostClient
import RoostModel
import RoostProtocol
import Testing

/// A protocol with which an app of version 1.1 hides the session from its own tests.
private protocol Sending: Actor {
    func send(_ text: String, attachments: [RoostModel.Attachment], to target: SendTarget) async throws -> Accepted
    func markRead(_ conversation: ConversationID, upTo seq: UInt64)
}

private typealias Pieces = AsyncStream<String>

extension RoostSession: Sending {
    private func nameForms() {
        _ = send(_:attachments:to:)
        _ = markRead(_:upTo:)
        let _: (Pieces, SendTarget, UInt64?, Bool, MessageID) async throws -> StreamedAnswer =
            stream(_:to:replyTo:mayBeStopped:id:)
    }
}

/// What matters most is that this file compiles.
@Suite @MainActor struct ShorterFormTests {
    @Test func theFormsOfVersion1Point1CanBeNamed() async throws {
        let make = Messenger.init(servers:store:tls:events:getToken:)
        let messenger: Messenger = try await make(["http://127.0.0.1:1"], nil, nil, false, nil)
        let client: RoostClient = messenger.client
        _ = messenger.markRead(_:upTo:)
        _ = client.conversations(cursor:limit:partial:token:)
        _ = client.createConversation(type:name:users:id:token:)
        _ = client.changeConversation(_:name:avatar:ttl:visibility:history:slowSeconds:token:)
        _ = client.changeProfile(name:avatar:meta:hidesReceipts:token:)
        _ = client.previewInvite(code:)

        let (edit, accepted) = (ClientChange.Kind.edit(text:), AcceptedFrame.init(id:conversation:seq:sentAt:))
        #expect(edit("hi") == .edit(text: "hi", type: "text"))
        #expect(accepted(MessageID(.zero), ConversationID(.zero), 1, 2).expiresAt == nil)
        #expect(messenger.status == .signedOut)
        await client.shutdown()
    }

    private func name(formsOf chat: LiveChat) {
        _ = chat.send(_:replyTo:mentions:files:)
        _ = chat.send(content:type:replyTo:mentions:files:meta:ttl:isSilent:)
        _ = chat.markRead(upTo:)
        let _: (Pieces, ChatMessage?, Bool) async throws -> StreamedAnswer = chat.stream(_:replyTo:mayBeStopped:)
    }

    /// These calls fit the shorter form and the longer one.
    private func call(_ messenger: Messenger, _ chat: LiveChat, _ session: RoostSession) async throws {
        _ = try await Messenger(servers: [], store: nil, tls: nil, events: true) { nil }
        await messenger.markRead(chat.id, upTo: 1)
        await chat.markRead(upTo: nil)
        try chat.send("hi", replyTo: nil, mentions: [], files: [])
        await session.markRead(chat.id, upTo: 1)
        _ = try await session.send("hi", attachments: [], to: .conversation(chat.id))
        _ = try await messenger.client.previewInvite(code: "code")
        _ = await session.submit(.edit(text: "hi"), of: 1, in: chat.id)
    }
}
