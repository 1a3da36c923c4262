import Foundation
import GRDB
import NIOCore
import NIOHTTP1
import RoostModel
import RoostProtocol
import Testing

@testable import RoostClient

/// What the shared vectors leave out: the session and the store.
@Suite(.timeLimit(.minutes(5))) @MainActor final class RevisionTests {
    private nonisolated static let id: ConversationID = MachineHarness.conversation
    private nonisolated static let bob = UserID(MachineHarness.id(2).uuid)
    private let (id, me): (ConversationID, UserID) = (RevisionTests.id, UserID(.zero))
    private let folder: String = NSTemporaryDirectory() + "roost-revisions-\(ClientIDs.message())"

    deinit { try? FileManager.default.removeItem(atPath: folder) }

    /// The fields of a message of Bob, without braces.
    private nonisolated static func fields(_ seq: UInt64, _ text: String, _ more: String = "") -> String {
        """
        "id":"\(MachineHarness.id(seq))","conversation_id":"\(id)","seq":\(seq),"sender_id":"\(bob)",\
        "origin_device_id":"phone","sent_at":1,"type":"text","content":"\(text)"\(more)
        """
    }

    private func change(_ seq: UInt64, _ more: String) -> String {
        #"{"op":"changed","n":\#(seq),\#(Self.fields(seq, "from the change", "," + more))}"#
    }

    private func group(revision: UInt64? = 1, lastSeq: UInt64 = 0) -> ConversationRecord {
        ConversationRecord(id: id, type: "group", members: [], lastSeq: lastSeq, unread: 0, revision: revision)
    }

    private func state() -> ChatState {
        var state = ChatState(me: me)
        state.receive(group())
        state.timelines[id] = Timeline()
        return state
    }

    /// Gives a messenger a session that has stored and acknowledged the message 1.
    private func withSession(messages: String = "[]", _ body: (Messenger, TestConnection) async throws -> Void)
        async throws
    {
        let server = try await TestServer(
            answering: "[]",
            route: { $0.contains("/messages") ? messages : $0.contains("limit=") ? #"{"conversations":[]}"# : nil })
        let messenger = try await Messenger(servers: [server.url], store: nil)
        messenger.reset(for: me)
        messenger.tokens.current = AccessToken(token: "t.o.k", userID: me, expiresIn: 60)
        messenger.change { $0.receive(group()) }
        await messenger.resume()
        let node: TestConnection = try await server.connection()
        node.welcome(window: 256)
        node.write(ByteBuffer(string: #"{"op":"message","n":1,\#(Self.fields(1, "first", #","revision":1"#))}"#))
        #expect(await node.nextAck() == 1)
        try await body(messenger, node)
        await messenger.suspend()
        await messenger.client.shutdown()
        await server.close()
    }

    private func storedTexts(_ messenger: Messenger) async throws -> [String?] {
        try await messenger.store.messages(in: id).map(\.content?.stringValue)
    }

    @Test func anUpdateIsStoredWhenItIsAcknowledged() async throws {
        try await withSession { messenger, node throws in
            #expect(node.head.uri.hasSuffix(",state,overview"))
            node.write(ByteBuffer(string: change(2, #""kind":"edit","target":1"#)))
            #expect(await node.nextAck() == 2)
            #expect(try await storedTexts(messenger) == ["first"])
            let copy: String = Self.fields(1, "edited", #","revision":2"#)
            node.write(ByteBuffer(string: #"{"op":"updated","n":3,"message":{\#(copy)}}"#))
            #expect(await node.nextAck() == 3)
            #expect(try await storedTexts(messenger) == ["edited"])
            #expect(messenger.conversations.map(\.lastMessage?.text) == ["edited"])
        }
    }

    @Test func aReloadEmptiesTheStoreInItsPlaceAmongTheMessages() async throws {
        try await withSession { messenger, node throws in
            node.write(ReloadFrame(id).text)
            node.write(ByteBuffer(string: #"{"op":"message","n":2,\#(Self.fields(2, "second"))}"#))
            #expect(await node.nextAck() == 2)
            #expect(try await storedTexts(messenger) == ["second"])
        }
    }

    @Test func aClosedChatIsStoredAgainAfterAReload() async throws {
        let page: String = "[{\(Self.fields(1, "edited", #","revision":2"#))}]"
        try await withSession(messages: page) { messenger, node throws in
            node.write(ReloadFrame(id).text)
            node.write(ByteBuffer(string: #"{"op":"message","n":2,\#(Self.fields(2, "second"))}"#))
            #expect(await node.nextAck() == 2)
            await messenger.jobs[.refill(id)]?.task.value
            await messenger.saved()
            #expect(try await storedTexts(messenger) == ["edited", "second"])
        }
    }

    @Test func anAcceptedChangeOrReplyHidesNoMessageThatItHasOvertaken() throws {
        var state: ChatState = state()
        state.accepted(OperationRecord(op: "pin", conversation: id, seq: 1), seq: 3, sentAt: 1)
        state.accepted(OperationRecord(op: "send", conversation: id, thread: 1), seq: 4, sentAt: 1)
        try state.receive(frame: ByteBuffer(string: #"{"op":"message",\#(Self.fields(2, "hi"))}"#))
        #expect(state.summary(of: id)?.unread == 1 && state.effects.toFetch.isEmpty)
    }

    @Test func aNodeIsAskedIfMessagesHaveOvertakenTheUsersOwn() throws {
        var state: ChatState = state()
        try state.receive(frame: ByteBuffer(string: #"{"op":"message",\#(Self.fields(2, "hi"))}"#))
        state.accepted(OperationRecord(op: "send", conversation: id), seq: 1, sentAt: 1)
        #expect(state.effects.toFetch == [id])
    }

    @Test func aLateListDoesNotBringBackAConversationThatTheUserHasLeft() throws {
        var state = ChatState(me: me)
        state.receive(ConversationRecord(id: id, left: true, revision: 2))
        #expect(state.summary(of: id) == nil)
        state.receive(group(revision: 1))
        #expect(try #require(state.summary(of: id)).role == nil)
    }

    @Test func aLateAnswerDoesNotBringBackAFormerName() {
        var state: ChatState = state()
        state.learn(PersonRecord(id: Self.bob, username: "bob", name: "Robert", revision: 2))
        state.learn(PersonRecord(id: Self.bob, username: "bob", name: "Bob", revision: 1))
        #expect(state.person(Self.bob).name == "Robert")
        state.restored()
        state.learn(PersonRecord(id: Self.bob, username: "bob", name: "Bob", revision: 1))
        #expect(state.person(Self.bob).name == "Bob")
    }

    @Test func noEventMakesTheDeviceFetchWhatNodesSendByThemselves() throws {
        let frames: [String] = [
            #"{"op":"message",\#(Self.fields(5, "plain"))}"#,
            #"{"op":"message",\#(Self.fields(5, "reply", #","thread":1"#))}"#,
            #"{"op":"message",\#(Self.fields(5, "mention", #","mentions":["all"]"#))}"#,
            change(5, #""kind":"delete","target":2,"thread":1"#),
            #"{"op":"receipts","conversation_id":"\#(id)","marks":[{"user_id":"\#(me)","read":1}]}"#,
            change(5, #""kind":"members""#),
        ]
        for frame in frames {
            var state: ChatState = state()
            try state.receive(frame: ByteBuffer(string: frame))
            #expect(state.effects.toFetch.isEmpty && state.effects.toReload.isEmpty, "\(frame)")
        }
    }

    // MARK: A store of version 1.2

    @Test func aStoreOfVersion1Point2OpensWhole() async throws {
        let path: String = folder + "/chat.db"
        _ = try ChatStore(path: path)
        let root: String = Self.fields(
            1, "root",
            #","counted":[],"changes":{"react":2},"replies":{"count":0,"last_seq":0,"last_at":0,"user_ids":[],"#
                + #""added":[{"seq":3,"sender":"\#(me)","sentAt":1}],"unsure":true}"#)
        let records: [String: String] = [
            "account": #"{"device":"d","user":"\#(me)","token":"t.o.k","clockOffset":0,"list":{"state":"old"}}"#,
            "conversation": """
            {"id":"\(id)","type":"group","last_seq":4,"read_seq":3,"unread":1,"thread_unread":2,"whole_to":4,"held_by":0,
            "unsure":true,"counted":[{"seq":4,"isMention":false,"isGone":false}],"outlasting":{\(root)}}
            """,
            "pending": #"{"place":1,"madeAt":1,"uploads":[],"operation":"#
                + #"{"op":"send","id":"\#(MachineHarness.id(9))","conversation_id":"\#(id)","content":"waits"}}"#,
        ]
        try await DatabaseQueue(path: path).write { [id] db in
            for (kind, json) in records {
                let key: String = kind == "account" ? "" : "\(id)"
                try db.execute(sql: "INSERT INTO records VALUES (?, ?, ?)", arguments: [kind, key, Data(json.utf8)])
            }
            try db.execute(
                sql: "INSERT INTO messages VALUES (?, 1, NULL, ?, 1)", arguments: ["\(id)", Data("{\(root)}".utf8)])
        }

        let messenger = try await Messenger(servers: ["http://127.0.0.1:1"], store: path)
        let chat: LiveChat = try await messenger.open(id)
        #expect(chat.messages.map(\.text) == ["root", "waits"])
        #expect(chat.conversation.unread == 1 && chat.conversation.totalUnread == 3)
        let stored: ChatStore.Contents = try await messenger.store.contents()
        #expect(stored.account.list == nil && stored.conversations.map(\.revision) == [0])

        // No node has the mark yet.
        var told: ConversationRecord = group(revision: 7, lastSeq: 4)
        told.unread = 4
        messenger.change { $0.receive(told) }
        #expect(chat.conversation.readSeq == 3 && chat.conversation.unread == 1)
        #expect(messenger.state.missing(in: id) == [1])
        await messenger.saved()
        await messenger.client.shutdown()
    }
}
