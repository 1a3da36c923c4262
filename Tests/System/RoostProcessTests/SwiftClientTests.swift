import NIOCore
import RoostClient
import RoostModel
import RoostProtocol
import Testing

@testable import RoostCLI
@testable import RoostLab

extension ProcessSuite {
    @Suite("The Swift client") struct SwiftClientTests {
        @Test("Joins, moderates and forwards", .timeLimit(.minutes(6)))
        func groups() async throws {
            let settings = ProcessCluster.defaults + #","partitions":2,"files":{"min_free_bytes":0}"#
            try await ProcessCluster.run(nodes: 1, settings: settings) { cluster in
                let club = try await Club(cluster)
                do {
                    try await club.invites()
                    try await club.history()
                    try await club.slowMode()
                    try await club.restrictions()
                } catch {
                    Issue.record(error)
                }
                await club.session.close()
                await club.client.shutdown()
            }
        }
    }
}

/// Ada owns a group, and Bob comes to it. The session is his.
private struct Club {
    let client: RoostClient
    let ada: AccessToken, bob: AccessToken
    let session: RoostSession
    let id: ConversationID

    init(_ cluster: ProcessCluster) async throws {
        client = try RoostClient(servers: ["http://127.0.0.1:\(cluster.nodes[0].clientPort)"])
        var tokens: [AccessToken] = []
        for name in ["ada", "bob"] {
            let account = try await cluster.account(name)
            tokens.append(AccessToken(token: account.token, userID: try #require(UserID(account.id)), expiresIn: 3_600))
        }
        (ada, bob) = (tokens[0], tokens[1])
        id = try await client.createConversation(type: .group, name: "お茶", users: [], token: ada.token).id
        session = await client.connect(.token(bob), device: DeviceID(validated: "phone"))
    }

    private func refusal(_ call: () async throws -> Void) async -> RoostError.Code? {
        do { try await call() } catch { return (error as? RoostError)?.code }
        return nil
    }

    func invites() async throws {
        let (invite, code) = try await client.createInvite(to: id, expiresIn: 600, maxUses: 1, token: ada.token)
        #expect(invite.maxUses == 1 && invite.expiresAt != nil)
        #expect(try await client.previewInvite(code: code)?.name == "お茶")
        #expect(try await client.acceptInvite(code: code, token: bob.token).memberCount == 2)
        #expect(try await client.previewInvite(code: code, token: bob.token)?.name == "お茶")
        #expect(try await client.invites(to: id, token: ada.token).map(\.uses) == [1])
        try await client.revokeInvite(invite.id, to: id, token: ada.token)
        for code in [code, "a/b?ü"] {
            #expect(await refusal { _ = try await client.previewInvite(code: code) } == .unknownInvite)
        }
    }

    func history() async throws {
        let voice = try await client.upload(
            [1, 2], name: "voice.ogg", type: "audio/ogg", duration: 1.5, waveform: [0, 1_024], token: bob.token)
        let sent = try await session.send("listen", attachments: [voice], to: .conversation(id))
        let note = try #require(try await client.messagesWithFiles(in: id, token: ada.token).first)
        #expect(note.seq == sent.seq && !note.isForwarded)
        let copy = try await session.forward(note, to: .conversation(id))
        _ = try await session.submit(.pin(true), of: copy.seq, in: id).accepted()
        let pinned = try await client.pinnedMessages(in: id, token: ada.token)
        #expect(pinned.map(\.isForwarded) == [true] && pinned.first?.attachments == [voice])
        let pin = try #require(try await client.pinChanges(in: id, token: ada.token).first)
        #expect(pin.target == copy.seq && pin.isPinned && pin.sender == bob.userID)

        let photo = try await client.upload([3], name: "pot.png", type: "image/png", token: ada.token)
        let changed = try await client.changeConversation(id, avatar: photo.avatar, history: .all, token: ada.token)
        #expect(try await client.url(ofAvatar: changed.avatar, token: bob.token)?.contains("\(photo.file)") == true)
        let lines = try await client.timeline(of: id, token: bob.token).map { entry in
            switch entry {
            case .message(let message): [message.content.stringValue ?? ""]
            case .event(let event): event.changed + event.added.map(\.description)
            }
        }
        #expect(lines == [["avatar", "history"], ["listen"], ["listen"], ["\(bob.userID)"]])

        let details: MessageDetails = MessageDetails(mentions: [ada.userID])
        let call = try await session.submit(content: ByteBuffer(string: "1"), to: .conversation(id), details: details)
            .accepted()
        #expect(try await client.mentions(in: id, token: ada.token).map(\.seq) == [call.seq])
    }

    func slowMode() async throws {
        let changed = try await client.changeConversation(id, visibility: .open, slowSeconds: 3_600, token: ada.token)
        #expect(changed.rules == ConversationRules(visibility: .open, history: .all, slowSeconds: 3_600))
        let one = await session.submit(content: .init(string: "1"), to: .conversation(id))
        let two = await session.submit(content: .init(string: "2"), to: .conversation(id))
        try await eventually("a message waits") { await session.slowModeWait(in: id) != nil }
        _ = try await session.send("elsewhere", to: .user(ada.userID))
        try await client.changeConversation(id, slowSeconds: 0, token: ada.token)
        #expect(try await one.accepted().seq < two.accepted().seq)
    }

    func restrictions() async throws {
        try await client.restrict([bob.userID], in: id, .silence, until: 4e9, token: ada.token)
        #expect(try await client.conversation(id, token: bob.token).silencedUntil == 4e9)
        #expect(await refusal { _ = try await session.send("psst", to: .conversation(id)) } == .notAllowed)
        try await client.restrict([bob.userID], in: id, .ban, token: ada.token)
        #expect(try await client.restrictions(of: id, token: ada.token).restrictions.map(\.isBanned) == [true])
        #expect(await refusal { try await client.join(id, token: bob.token) } == .notAllowed)
        try await client.restrict([bob.userID], in: id, .unban, token: ada.token)
        #expect(try await client.directory(matching: "お茶", token: bob.token).conversations.map(\.id) == [id])
        #expect(try await client.join(id, token: bob.token).silencedUntil == nil)
        let made: Conversation = try await client.createConversation(
            type: .channel, name: "News", description: "Daily", rules: .init(visibility: .open), users: [],
            token: ada.token)
        #expect(made.description == "Daily" && made.rules.visibility == .open)
        try await client.changeConversation(made.id, description: "Weekly", token: ada.token)
        let found: DirectoryPage = try await client.directory(matching: "news", token: bob.token)
        #expect(found.conversations.map(\.description) == ["Weekly"])
    }
}
