import Foundation
import Observation
import RoostClient
import RoostModel
import Synchronization
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("The Swift client in an app") @MainActor struct SwiftMessengerTests {
        @Test("Works offline, over a restart and through the death of a node", .timeLimit(.minutes(6)))
        func app() async throws {
            let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#
            try await ProcessCluster.run(settings: settings) { cluster in
                let pair = try await Pair(cluster)
                do {
                    try await pair.chats()
                    try await pair.goesOfflineAndRestarts()
                    try await pair.uploadsAndBlocks()
                    try await pair.stopsAndFails()
                    try await pair.showsEvents()
                    try await pair.takesBackInSlowMode()
                    try await pair.runsTheReadme()
                    try await pair.streamsThroughADeath()
                    try await pair.signsOut()
                } catch {
                    Issue.record(error)
                }
                await pair.ada.suspend()
                await pair.bob.suspend()
            }
        }

        @Test func theReadmeHasTheChatThatIsCompiled() throws {
            func lines(_ path: String, between mark: String, part: Int) throws -> [String] {
                let url = URL(fileURLWithPath: #filePath).appending(path: path).standardized
                return try String(contentsOf: url, encoding: .utf8).components(separatedBy: mark)[part]
                    .split(separator: "\n").map { $0.trimmingCharacters(in: .whitespaces) }.filter { !$0.isEmpty }
            }
            let shown = try lines("../../../../Clients/Swift/README.md", between: "```", part: 1).dropFirst()
            let compiled = try lines("../SwiftChatExample.swift", between: "// README", part: 1)
            #expect(
                Array(shown) == [
                    "import Observation", "import RoostClient", "import RoostModel",
                    "let arguments = CommandLine.arguments",
                ] + compiled)
            #expect(shown.count <= 25)
        }
    }
}

/// Ada and Bob, each with an app.
@MainActor private final class Pair {
    let cluster: ProcessCluster
    let servers: [String]
    var ada: Messenger
    let bob: Messenger
    var hers: LiveChat
    var his: LiveChat
    private static let password = "battery staple"

    init(_ cluster: ProcessCluster) async throws {
        self.cluster = cluster
        servers = cluster.nodes.map { "http://127.0.0.1:\($0.clientPort)" }
        // Bob is given only the node that dies.
        let (ada, bob) = (
            try await Messenger(servers: servers, store: cluster.directory + "/ada.db"),
            try await Messenger(servers: [servers[0]], store: nil)
        )
        for (messenger, name) in [(ada, "ada"), (bob, "bob")] {
            try await eventually("\(name) is signed in") {
                _ = try? await messenger.client.register(username: name, password: Self.password)
                return (try? await messenger.logIn(username: name, password: Self.password)) != nil
            }
        }
        (self.ada, self.bob) = (ada, bob)
        hers = try await ada.open(with: "bob")
        his = try await bob.open(with: "ada")
    }

    private func last(_ chat: LiveChat) throws -> ChatMessage { try #require(chat.messages.last) }

    func showsEvents() async throws {
        func lines(_ chat: LiveChat) -> [String] {
            chat.timeline.map { entry in
                switch entry {
                case .message(let message): message.text
                case .event(let event):
                    "\(event.sender?.name ?? "")>\(event.removed.first?.name ?? event.details.name ?? "")"
                }
            }
        }
        let (client, token) = (ada.client, try await ada.token())
        let cy = try await client.register(username: "cy", password: Self.password).userID
        let members = try [#require(bob.me?.id), cy]
        let group = try await client.createConversation(type: .group, name: "Old", users: members, token: token).id
        let plain = try await ada.open(group)
        _ = try await client.changeConversation(group, name: "Команда", token: token)
        try plain.send("hi")
        try await eventually("it is accepted") { plain.messages.last?.seq != nil }

        let path = cluster.directory + "/tablet.db"
        let tablet = try await Messenger(servers: servers, store: path, events: true)
        try await tablet.logIn(username: "bob", password: Self.password)
        let chat = try await tablet.open(group)
        try await eventually("history has the event") { lines(chat) == ["ada>Команда", "hi"] }
        try await client.changeMembers(of: group, .remove, users: [cy], token: token)
        try await eventually("an event arrives") { lines(chat) == ["ada>Команда", "hi", "ada>cy"] }
        #expect(chat.messages.count == 1 && chat.conversation.unread == 1 && lines(plain) == ["hi"])
        await tablet.suspend()
        for (events, expected) in [(true, lines(chat)), (false, ["hi"])] {
            let offline = try await Messenger(servers: servers, store: path, events: events)
            #expect(lines(try await offline.open(group)) == expected)
        }
        plain.close()
    }

    func chats() async throws {
        let wasObserved = Atomic(false)
        withObservationTracking {
            _ = his.messages
        } onChange: {
            wasObserved.store(true, ordering: .relaxed)
        }
        try hers.send("こんにちは")
        #expect(hers.messages.map(\.delivery) == [.sending])
        try await eventually("it is unread") { bob.unread == 1 && his.messages.map(\.text) == ["こんにちは"] }
        let observed = wasObserved.load(ordering: .relaxed)
        #expect(observed && bob.conversations.map(\.title) == ["ada"])
        await his.markRead()
        try await eventually("it is read") { try last(hers).delivery == .read && bob.unread == 0 }
        await his.keystroke()
        try await eventually("he is typing") { hers.conversation.typing.map(\.name) == ["bob"] }
        try his.react(to: last(his), with: "❤")
        try hers.edit(last(hers), to: "hello")
        try await eventually("both changes arrive") {
            try last(hers).reactions.map(\.emoji) == ["❤️"] && last(his).text == "hello" && last(his).editedAt != nil
        }
        try await eventually("she is online") { his.conversation.peer?.presence == .online }
        #expect(throws: RoostError.self) { try self.hers.send(content: .number(.nan), type: "text") }
        try hers.send(String(repeating: "x", count: 70_000))
        try await eventually("it fails") { try last(hers).delivery != .sending }
        #expect(ada.pending == 0 && hers.messages.count == 2)
        await hers.discard(try last(hers))
        #expect(hers.messages.count == 1)
    }

    func goesOfflineAndRestarts() async throws {
        await ada.suspend()
        try hers.send("in the funnel")
        try hers.edit(last(hers), to: "in the tunnel")
        try hers.send("never mind", files: [OutgoingFile([4], name: "a")])
        try hers.delete(last(hers))
        try hers.send(
            "a picture", replyTo: last(hers), files: [OutgoingFile([1, 2, 3], name: "pot.png", type: "image/png")])
        await ada.suspend()
        try his.send("are you there?")
        try await eventually("his is accepted") { bob.pending == 0 }

        ada = try await Messenger(servers: [servers[1]], store: cluster.directory + "/ada.db")
        #expect(ada.client.servers.count == servers.count)
        hers = try await ada.open(with: "bob")
        #expect(ada.status == .suspended && ada.pending == 2 && ada.me?.name == "ada")
        #expect(hers.messages.map(\.text) == ["hello", "in the tunnel", "a picture"])
        await ada.resume()
        let all = ["hello", "are you there?", "in the tunnel", "a picture"]
        try await eventually("both have all: \(hers.messages.map(\.text)), \(his.messages.map(\.text))") {
            hers.messages.map(\.text) == all && his.messages.map(\.text) == all
        }
        #expect(try last(his).replyTo?.content == .string("in the tunnel") && his.messages[2].editedAt == nil)
        let file = try #require(try last(his).attachments.first)
        #expect(try await bob.client.download(file, token: bob.token()) == [1, 2, 3])
    }

    func takesBackInSlowMode() async throws {
        let (client, token) = (ada.client, try await ada.token())
        let members: [UserID] = try [#require(bob.me?.id)]
        let group: ConversationID = try await client.createConversation(
            type: .group, name: "Slow", users: members, token: token
        ).id
        _ = try await client.changeConversation(group, slowSeconds: 3_600, token: token)
        let (read, written) = (try await ada.open(group), try await bob.open(group))
        for text in ["one", "too", "three", "four"] { try written.send(text) }
        try await eventually("slow mode holds three") { await written.slowModeWait() != nil && bob.pending == 3 }
        try written.edit(written.messages[1], to: "two")
        try written.delete(written.messages[2])
        try await eventually("neither change waits for a node") { bob.pending == 2 }
        _ = try await client.changeConversation(group, slowSeconds: 0, token: token)
        try await eventually("the rest arrives") { read.messages.map(\.text) == ["one", "two", "four"] }
        await read.markRead()
        for chat in [read, written] { chat.close() }
    }

    func uploadsAndBlocks() async throws {
        his.close()
        his = try await bob.open(with: "ada")
        #expect(his.firstUnread?.text == "in the tunnel")

        let bytes = [UInt8](repeating: 7, count: 150_000)
        let counts = Mutex<[Int]>([])
        _ = try await ada.client.upload(bytes, name: "a", token: ada.token()) { count in
            counts.withLock { $0.append(count) }
        }
        #expect(counts.withLock { $0.suffix(3) } == [65_536, 131_072, 150_000])
        try hers.send("", files: [OutgoingFile(bytes, name: "b")])
        var steps: [Double] = []
        for await progress in Observations({ self.hers.messages.last?.progress }) {
            guard let progress else { break }
            steps.append(progress)
        }
        #expect(steps.first == 0 && steps.contains { $0 > 0 })
        try await eventually("it arrives") { try last(his).attachments.map(\.name) == ["b"] }

        let peer = try #require(hers.conversation.peer)
        try await ada.block(peer.id)
        try await eventually("she cannot write") { hers.conversation.isBlocked && !hers.conversation.canSend }
        try await ada.client.unblock(peer.id, token: ada.token())
        try await eventually("she can again") { hers.conversation.canSend }
    }

    private func source() -> (
        AsyncThrowingStream<String, any Error>, AsyncThrowingStream<String, any Error>.Continuation
    ) {
        AsyncThrowingStream.makeStream(bufferingPolicy: .bufferingOldest(16))
    }

    func stopsAndFails() async throws {
        let (pieces, sink) = source()
        async let answer = his.stream(pieces)
        sink.yield("Once upon")
        try await eventually("it grows for both") {
            try last(hers).text == "Once upon" && last(his).text == "Once upon"
        }
        await hers.markRead()
        try await eventually("she has read all but the answer") {
            try await ada.client.conversation(hers.id, token: ada.token()).readSeq + 1 == last(hers).seq
        }
        #expect(ada.unread == 0)
        await hers.stop(try last(hers))
        #expect(try await answer.wasStopped)
        try await eventually("it is done") { try last(hers).stream == .done && last(hers).editedAt == nil }
        #expect(ada.unread == 1)
        await hers.markRead()
        try await eventually("she has read it") { try last(his).delivery == .read && ada.unread == 0 }

        let (broken, breaker) = source()
        breaker.yield("Half")
        breaker.finish(throwing: HarnessError("the model is gone"))
        await #expect(throws: HarnessError.self) { try await self.his.stream(broken) }
        try await eventually("it is interrupted") { try last(hers).stream == .interrupted && last(hers).text == "Half" }

        let (long, writer) = source()
        writer.yield(String(repeating: "語", count: 30_000))
        let error = await #expect(throws: RoostError.self) { try await self.his.stream(long) }
        #expect(error?.code == .tooLarge)
        try await eventually("it has what fits") {
            try last(hers).stream == .interrupted && last(hers).text.count > 15_000
        }
    }

    func runsTheReadme() async throws {
        let typed = Mutex(["from the README"])
        let isOver = DispatchSemaphore(value: 0)
        var printed: [String] = []
        let arguments = ["chat", "ada", Self.password, "bob", cluster.directory + "/readme.db"] + servers
        let program = Task {
            try await chatOfTheReadme(arguments: arguments) {
                if let line = typed.withLock({ $0.popLast() }) { return line }
                isOver.wait()
                return nil
            } print: {
                printed.append($0)
            }
        }
        do {
            defer { isOver.signal() }
            try await eventually("the line arrives") { his.messages.contains { $0.text == "from the README" } }
            try his.send("welcome")
            try await eventually("the answer is printed") { printed.contains("bob: welcome") }
        }
        try await program.value
    }

    /// The bot is on the node that dies, and a second program of Ada's listens.
    func streamsThroughADeath() async throws {
        var options = SessionOptions()
        options.beginsWithFirstServer = true
        let client = try RoostClient(servers: servers)
        func connect(_ name: String) async -> RoostSession {
            let identity = Identity.credentials(Credentials(username: name, password: Self.password))
            return await client.connect(identity, device: DeviceID(validated: "bot"), start: .now, options: options)
        }
        let (bot, listener) = (await connect("bob"), await connect("ada"))
        let (pieces, sink) = source()
        async let answer = bot.stream(pieces, to: .username("ada"))
        sink.yield("Before, ")
        try await eventually("it begins") { try last(hers).text == "Before, " }
        let seq = try last(hers).seq
        try await cluster.kill(0)
        try hers.send("still here")
        sink.yield("and after 💥")
        try await eventually("it goes on", within: .seconds(60)) {
            hers.messages.contains { $0.stream == .open && $0.text == "Before, and after 💥" }
                && his.messages.contains { $0.text == "still here" }
        }
        sink.finish()
        #expect(try await answer.text == "Before, and after 💥")
        try await eventually("it ends") { hers.messages.contains { $0.seq == seq && $0.stream == .done } }
        let heard = try await listener.messages.first { @Sendable in $0.seq == seq }
        #expect(heard?.text == "Before, and after 💥" && heard?.details?.stream == .done)
        #expect(his.messages.count { $0.text == "still here" } == 1)
        await bot.close()
        await listener.close()
        await client.shutdown()
    }

    func signsOut() async throws {
        await ada.logOut()
        #expect(ada.status == .signedOut && ada.conversations.isEmpty && hers.messages.isEmpty)
        let file = try Data(contentsOf: URL(fileURLWithPath: cluster.directory + "/ada.db"))
        #expect(!String(decoding: file, as: UTF8.self).contains("tunnel"))
    }
}
