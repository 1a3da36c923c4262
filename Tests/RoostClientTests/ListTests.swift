import RoostModel
import Testing

@testable import RoostClient

@Suite(.timeLimit(.minutes(5))) @MainActor struct ListTests {
    private let id: ConversationID = MachineHarness.conversation

    /// Refreshes a list with one conversation and the state `old`, and returns what is stored then. A call for that
    /// conversation is told that the user has left it.
    private func refreshed(by page: String, fails: Bool = false) async throws -> ChatStore.Contents {
        let server: TestServer = try await TestServer(
            answering: page, route: { [id] in $0 == "/api/conversations/\(id)" ? #"{"id":"\#(id)","left":true}"# : nil }
        )
        let messenger: Messenger = try await Messenger(servers: [server.url], store: nil)
        messenger.reset(for: UserID(.zero))
        messenger.tokens.current = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)
        messenger.account.list = ListPosition(state: "old")
        messenger.save([.account(messenger.account)])
        messenger.change { $0.receive(ConversationRecord(id: id, type: "group")) }

        #expect(((try? await messenger.refreshList()) == nil) == fails)
        #expect(await server.call() == "/api/conversations?limit=50&since=old")
        await messenger.saved()
        await messenger.client.shutdown()
        await server.close()
        return try await messenger.store.contents()
    }

    @Test(
        arguments: [
            (#""state":"new","removed":[]"#, "new", false),
            (#""state":"new","removed":["\#(MachineHarness.conversation)"]"#, "new", true),
            (#""state":"new","reset":true"#, "new", true),
            // A node before version 1.2 ignores `since`.
            (#""unknown":1"#, nil, true),
        ] as [(String, String?, Bool)])
    func whatHasLeftTheListIsAskedAboutBeforeTheStateIsStored(_ fields: String, _ state: String?, _ hasLeft: Bool)
        async throws
    {
        let stored: ChatStore.Contents = try await refreshed(by: #"{"conversations":[],\#(fields)}"#)
        #expect(stored.account.list?.state == state)
        #expect(stored.conversations.map(\.hasLeft) == [hasLeft])
    }

    @Test func anIncompleteListDoesNotMoveTheState() async throws {
        let page: String = #"{"conversations":[],"state":"new","incomplete":true}"#
        #expect(try await refreshed(by: page, fails: true).account.list?.state == "old")
    }
}
