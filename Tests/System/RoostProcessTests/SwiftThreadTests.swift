import Foundation
import RoostClient
import RoostModel
import RoostProtocol
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("Threads, polls and previews in Swift", .cluster(nodes: 1)) @MainActor struct SwiftThreadTests {
        private static let password: String = "battery staple"
        private let cluster: ProcessCluster
        private let servers: [String]

        init() throws {
            cluster = try ProcessCluster.shared
            servers = ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"]
        }

        private func launch(_ name: String) async throws -> Messenger {
            try await Messenger(servers: servers, store: "\(cluster.directory)/\(name).db", threads: true)
        }

        private func signIn(_ name: String) async throws -> Messenger {
            let messenger: Messenger = try await launch(name)
            try await messenger.client.register(username: name, password: Self.password)
            try await messenger.logIn(username: name, password: Self.password)
            try await eventually("\(name) is online") { messenger.status == .online }
            return messenger
        }

        @Test func aReplyThatAnotherDeviceDeletesDuringABlockLeavesTheCountOfItsRoot() async throws {
            let ann: Messenger = try await signIn("ann")
            try await ann.client.register(username: "ben", password: Self.password)
            let chat: LiveChat = try await ann.open(with: "ben")
            try chat.send("root")
            try await eventually("the root is accepted") { chat.messages.first?.seq == 1 }
            try chat.send("reply", thread: 1)
            try await eventually("the reply is counted") { chat.messages.first?.replies?.lastSeq == 2 }
            try await ann.block(try #require(chat.conversation.peer).id)

            let elsewhere: RoostSession = await ann.client.connect(
                .credentials(Credentials(username: "ann", password: Self.password)), device: DeviceID(validated: "desk")
            )
            _ = try await elsewhere.submit(.delete, of: 2, in: chat.id).accepted()
            try await eventually("the root has no replies") { chat.messages.map(\.replies?.count) == [nil] }
            await elsewhere.close()
            await ann.suspend()
        }

        @Test(.timeLimit(.minutes(6))) func aVoteThatWaitedDoesNotCountUnderAnotherQuestion() async throws {
            let (asker, voter): (Messenger, Messenger) = try await (signIn("asker"), signIn("voter"))
            let hers: LiveChat = try await asker.open(with: "voter")
            try hers.send("Where?", poll: Poll(options: ["湖", "Hills"]))
            try await eventually("the poll is accepted") { hers.messages.first?.seq != nil }
            let his: LiveChat = try await voter.open(hers.id)
            try await eventually("the poll is shown") { his.messages.first?.poll != nil }

            await voter.suspend()
            try his.vote(in: try #require(his.messages.first), for: [1])
            let desk: RoostSession = await asker.client.connect(
                .credentials(Credentials(username: "asker", password: Self.password)),
                device: DeviceID(validated: "desk"))
            _ = try await desk.submit(.edit(text: "Where not?"), of: 1, in: hers.id).accepted()
            await voter.resume()
            try await eventually("the vote is undone") {
                his.messages.first?.text == "Where not?" && his.messages.first?.poll?.ownVotes == []
            }
            #expect(try await his.votes(in: try #require(his.messages.first)).voters.isEmpty)
            await desk.close()
            await asker.suspend()
            await voter.suspend()
        }

        @Test(.timeLimit(.minutes(6))) func whatAnAppDidOfflineReachesABotThatAnswersInTheThread() async throws {
            var ada: Messenger = try await signIn("ada")
            let client: RoostClient = try RoostClient(servers: servers)
            try await client.register(username: "bot", password: Self.password)
            let bot: RoostSession = await client.connect(
                .credentials(Credentials(username: "bot", password: Self.password)), device: DeviceID(validated: "bot"))
            let asked: Accepted = try await bot.send(
                "Where?", to: .username("ada"), poll: Poll(options: ["湖", "Hills"]))
            var chat: LiveChat = try await ada.open(asked.conversation)
            try await eventually("the poll is shown") { chat.messages.first?.poll != nil }

            await ada.suspend()
            let preview: LinkPreview = try #require(LinkPreview(url: "https://example.org/a", title: "お茶"))
            try await chat.thread(asked.seq).send("Is \(preview.url) right?", preview: preview)
            try chat.vote(in: try #require(chat.messages.first), for: [1])
            await ada.suspend()
            ada = try await launch("ada")
            chat = try await ada.open(asked.conversation)
            let thread: LiveThread = try await chat.thread(asked.seq)
            #expect(chat.messages.map(\.poll?.counts) == [[0, 1]] && thread.messages.map(\.delivery) == [.sending])
            await ada.resume()

            var (counts, hasAnswered): ([UInt32]?, Bool) = (nil, false)
            for try await message in bot.messages {
                if case .extended(let change)? = message.change?.kind { counts = change.poll?.counts }
                if message.change == nil, message.details?.preview == preview {
                    let words: AsyncStream<String> = AsyncStream {
                        $0.yield(with: .success("Yes")); $0.finish()
                    }
                    try await bot.stream(words, to: .conversation(message.conversation), thread: message.thread)
                    hasAnswered = true
                }
                if hasAnswered, counts != nil { break }
            }
            #expect(counts == [0, 1])
            let list: LiveThreadList = try await ada.threads()
            try await eventually("the answer is unread in its thread") {
                thread.messages.last?.text == "Yes" && thread.messages.last?.stream == .done && ada.threadUnread == 1
                    && list.threads.map(\.unread) == [1]
            }
            #expect(chat.messages.map(\.replies?.count) == [2] && thread.messages.first?.preview == preview)
            await thread.markRead()
            #expect(list.threads.map(\.unread) == [0])
            try await eventually("the node has the mark") { ada.threadUnread == 0 }

            _ = try await bot.submit(.closePoll, of: asked.seq, in: asked.conversation).accepted()
            try await eventually("the poll is closed") { list.threads.first?.root?.poll?.isClosed == true }
            let voters: [Voter] = try await chat.votes(in: try #require(chat.messages.first)).voters
            #expect(voters.map(\.user.username) == ["ada"] && voters.map(\.options) == [[1]])
            await bot.close()
            await client.shutdown()
            await ada.suspend()
        }
    }
}
