import RoostModel
import Testing

@testable import RoostCLI
@testable import RoostClient
@testable import RoostLab

extension ProcessSuite {
    @Suite("The Swift client on a phone that returns") @MainActor struct SwiftVisitTests {
        @Test("Asks only for what has changed", .timeLimit(.minutes(6)))
        func visits() async throws {
            try await ProcessCluster.run(nodes: 1, settings: ProcessCluster.defaults + #","partitions":2"#) { cluster in
                let phone: Phone = try await Phone(cluster)
                do { try await phone.returns() } catch { Issue.record(error) }
                await phone.close()
            }
        }

        @Test("Asks for less, and has members and history when a chat is opened", .timeLimit(.minutes(6)))
        func lean() async throws {
            try await ProcessCluster.run(nodes: 1, settings: ProcessCluster.defaults + #","partitions":2"#) { cluster in
                let phone: Phone = try await Phone(cluster)
                do { try await phone.asksForLess() } catch { Issue.record(error) }
                await phone.close()
            }
        }
    }
}

/// Bob's phone, on which the app is started anew for each visit. He is in three groups of Ada's.
@MainActor private final class Phone {
    private let recorder: CallRecorder
    private let path: String
    private let ada: Messenger
    private var bob: Messenger

    init(_ cluster: ProcessCluster) async throws {
        for name in ["ada", "bob"] { _ = try await cluster.account(name) }
        let recorder: CallRecorder = try await CallRecorder(port: Int(cluster.nodes[0].clientPort))
        let path: String = cluster.directory + "/phone.db"
        (self.recorder, self.path) = (recorder, path)
        ada = try await Messenger(servers: ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"], store: nil)
        bob = try await Messenger(servers: [recorder.url], store: path)
    }

    func close() async {
        for messenger in [ada, bob] { await messenger.suspend() }
        await recorder.close()
    }

    private func summary(_ id: ConversationID) -> ChatSummary? { bob.conversations.first { $0.id == id } }

    private func restart() async throws {
        await bob.suspend()
        await bob.client.shutdown()
        bob = try await Messenger(servers: [recorder.url], store: path)
        _ = recorder.take()
    }

    private func refreshed() async throws {
        try await eventually("the list is refreshed") { bob.status == .online && bob.jobs[.refresh] == nil }
    }

    private func visit() async throws {
        await bob.resume()
        try await refreshed()
    }

    private func send(_ text: String, in chat: LiveChat) async throws {
        try chat.send(text)
        try await eventually("it is accepted") { ada.pending == 0 }
    }

    func asksForLess() async throws {
        try await ada.logIn(username: "ada", password: ProcessCluster.password)
        let token = try await ada.token()
        let user = try await ada.client.user(named: "bob", token: token).userID
        let group = try await ada.client.createConversation(type: .group, name: "Чай", users: [user], token: token).id
        let hers = try await ada.open(group)
        (bob.isLean, bob.backlog) = (true, 2)
        try await bob.logIn(username: "bob", password: ProcessCluster.password)
        try await refreshed()
        #expect(summary(group)?.members.map(\.user.username) == ["bob"])

        await bob.suspend()
        for text in ["1", "2", "3"] { try await send(text, in: hers) }
        await bob.resume()
        try await eventually("it is spared them") { bob.state.reloads[group] != nil && summary(group)?.unread == 3 }
        let his = try await bob.open(group)
        try await eventually("the chat is whole") { his.messages.count == 3 && summary(group)?.members.count == 2 }
    }

    func returns() async throws {
        try await ada.logIn(username: "ada", password: ProcessCluster.password)
        let (client, token): (RoostClient, String) = (ada.client, try await ada.token())
        let user: UserID = try await client.user(named: "bob", token: token).userID
        var groups: [ConversationID] = []
        for name in ["Tea", "Old", "Gone"] {
            groups.append(try await client.createConversation(type: .group, name: name, users: [user], token: token).id)
        }
        let hers: LiveChat = try await ada.open(groups[0])
        try await bob.logIn(username: "bob", password: ProcessCluster.password)
        try await refreshed()
        try await send("one", in: hers)
        try await eventually("it arrives") { summary(groups[0])?.unread == 1 }

        try await restart()
        try await send("two", in: hers)
        let state: String = try #require(bob.account.list?.state)
        let his: LiveChat = try await bob.open(groups[0])
        try await visit()
        try await eventually("the message is shown") { his.messages.map(\.text) == ["one", "two"] }
        let calls: Set<String> = recorder.take().filter { !$0.hasPrefix("/api/ws/") }
        #expect(calls.isEmpty && bob.account.list?.state != state)
        #expect(bob.conversations.count == 3 && !bob.hasMoreConversations)

        try await restart()
        let before: String? = try await client.conversations(token: token).state
        await bob.markRead(groups[0])
        try await client.changeProfile(notify: .mentions, token: bob.token())
        try await client.changeConversation(groups[1], name: "Новое", token: token)
        try await client.changeMembers(of: groups[2], .remove, users: [user], token: token)
        try await visit()
        try await eventually("the list brings the account's level") { bob.notify == .mentions }
        try await eventually("both are shown") {
            summary(groups[1])?.title == "Новое" && summary(groups[2])?.role == nil
        }
        try await eventually("Ada hears what was read offline") { hers.messages.last?.delivery == .read }
        #expect(!recorder.take().contains("/api/conversations?limit=50"))

        try await client.changeMembers(of: groups[2], .remove, users: [#require(ada.me?.id)], token: token)
        let changes: ConversationPage = try await client.conversations(since: before, token: token)
        #expect(changes.removed == [groups[2]] && !changes.isReset && changes.state != before)

        try await restart()
        bob.account.list?.state = "garbage"
        try await visit()
        #expect(recorder.take().contains("/api/conversations?limit=50") && bob.account.list?.state != "garbage")
    }
}
