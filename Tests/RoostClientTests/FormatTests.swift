import NIOCore
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// What the client writes into frames, and reads from answers.
@Suite struct FormatTests {
    private let id = MachineHarness.id(1)
    private let conversation = MachineHarness.conversation

    private func read<Value: Decodable>(_ type: Value.Type, _ json: String) throws -> Value {
        try APICoding.value(type, of: ByteBuffer(string: json))
    }

    @Test(arguments: ["", "hello", "\"open", "\"\\", "\"\\ud8", "1,\"id\":2", "1}", "{\"a\":", "[1,]"])
    func whatIsNotJSONFailsAtOnce(_ text: String) {
        let (raw, fine) = (ByteBuffer(string: text), ByteBuffer(string: "1"))
        let sends = [
            ClientSend(id: nil, conversation: conversation, content: raw),
            ClientSend(id: nil, conversation: conversation, content: fine, details: MessageDetails(meta: raw)),
        ]
        for send in sends {
            #expect(#expect(throws: RoostError.self) { try OutgoingSend(send, id: id) }?.code == .invalidJSON)
        }
        let edit = ClientChange(id: nil, conversation: conversation, target: 1, kind: .edit(type: "text", content: raw))
        #expect(throws: RoostError.self) { try OutgoingSend(edit, id: id) }
    }

    @Test func twoSpellingsOfAnEmojiAreOneReaction() throws {
        let emoji = ["❤\u{fe0f}", "❤", "👍", "👍\u{fe0f}", "👍🏽"]
        let react = ClientChange(id: nil, conversation: conversation, target: 1, kind: .react(emoji))
        let written = try APICoding.value(JSONValue.self, of: OutgoingSend(react, id: id).frame)
        #expect(written["emoji"]?.arrayValue?.map(\.stringValue) == ["❤\u{fe0f}", "👍", "👍🏽"])
    }

    @Test func aFormerMemberHasOnlySettings() throws {
        let json = #"{"id":"\#(conversation)","left":true,"muted_until":null,"archived":true,"cleared_to":7}"#
        let answer = try read(Conversation.self, json)
        #expect(answer.hasLeft && answer.isArchived && answer.clearedTo == 7 && answer.members.isEmpty)
        let settings = try read(ConversationSettings.self, json)
        #expect(settings.hasLeft && settings.isArchived && settings.clearedTo == 7)
    }

    @Test func aHitHasItsExcerptWhateverItsContent() throws {
        let json = """
            {"next_cursor":"more","messages":[{"id":"\(id)","conversation_id":"\(conversation)","seq":1,
             "sender_id":"\(id)","origin_device_id":"phone","type":"text","content":{"text":"an apple","n":1e999},
             "sent_at":1,"excerpt":["an ","appl","e"]}]}
            """
        let page = try read(SearchResults.self, json)
        #expect(page.nextCursor == "more")
        #expect(page.messages.map(\.excerpt) == [["an ", "appl", "e"]])
        #expect(page.messages.first?.content == .object(["text": .string("an apple"), "n": .null]))
    }
}
