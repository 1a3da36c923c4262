import Foundation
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
        ] as [(String, String?, Bool)])
    func whatHasLeftTheListIsAskedAboutBeforeTheStateIsStored(_ fields: String, _ state: String?, _ hasLeft: Bool)
        async throws
    {
        let stored: ChatStore.Contents = try await refreshed(by: #"{"conversations":[],\#(fields)}"#)
        #expect(stored.account.list?.state == state)
        #expect(stored.conversations.map(\.hasLeft) == [hasLeft])
    }

    @Test func aWholeListBringsEveryStoredConversationUpToDate() async throws {
        let left: [ConversationID] = (1...120).map { ConversationID(UUID128(high: 8, low: $0)) }
        // The one stored conversation that is still listed comes on the thirtieth page.
        let route: @Sendable (String) -> String? = { [id] uri in
            guard uri.contains("?") else { return #"{"id":"\#(uri.suffix(36))","left":true}"# }
            let number: Int = uri.split(separator: "=").last.flatMap { uri.contains("cursor") ? Int($0) : 1 } ?? 0
            if number == 0 { return #"{"conversations":[]}"# }
            let rows: String = number == 30 ? #"{"id":"\#(id)","type":"group","name":"new"}"# : ""
            let next: String = number == 30 ? "null" : #""\#(number + 1)""#
            return #"{"conversations":[\#(rows)],"next_cursor":\#(next)}"#
        }
        let server: TestServer = try await TestServer(answering: "{}", route: route)
        let messenger: Messenger = try await Messenger(servers: [server.url], store: nil)
        messenger.reset(for: UserID(.zero))
        messenger.tokens.current = AccessToken(token: "t.o.k", userID: UserID(.zero), expiresIn: 60)
        messenger.change { for each in left + [id] { $0.receive(ConversationRecord(id: each, type: "group")) } }

        try await messenger.refreshList()
        #expect(messenger.state.conversations.values.filter { !$0.hasLeft }.map(\.name) == ["new"])
        await messenger.client.shutdown()
        await server.close()
    }

    @Test func anIncompleteListDoesNotMoveTheState() async throws {
        let page: String = #"{"conversations":[],"state":"new","incomplete":true}"#
        #expect(try await refreshed(by: page, fails: true).account.list?.state == "old")
    }
}
