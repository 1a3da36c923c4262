import NIOCore
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

@testable import RoostChat

/// Who may read a file, and when it goes. Simulated nodes have the records of files, not their bytes.
@Suite(.simulated) struct FileTests {
    @Test func aFileFollowsItsMessages() throws {
        let world = try World(seed: 1)
        let first = try world.conversation(.group, "ada", "bob")
        let second = try world.conversation(.group, "bob", "cyd")
        let file = try world.upload(by: "ada")
        #expect(try world.readers(of: file) == ["ada"])
        // A send that is refused does not use up the upload.
        let other = try world.upload(by: "ada", preview: nil)
        #expect(try world.send(other, to: second, by: "ada") == .rejected(.notMember))
        #expect(try world.readers(of: other) == ["ada"])
        #expect(try world.send(file, to: second, by: "bob") == .rejected(.unknownFile))
        let sent = try world.send(file, to: first, by: "ada")
        // Who joins later does not read the message.
        try world.change(first, by: "ada", .add, "cyd")
        #expect(try world.readers(of: file) == ["ada", "bob"])
        let forwarded = try world.send(file, to: second, by: "bob")
        try world.change(forwarded, .edit, by: "bob")
        try world.change(sent, .delete, by: "ada")
        world.run(2_000)
        #expect(try world.readers(of: file) == ["bob", "cyd"])
        #expect(try world.logsHavePreview())

        try world.change(forwarded, .delete, by: "bob")
        #expect(try world.readers(of: file).isEmpty)
        world.run(2_000)
        #expect(world.stage(of: file) == .removed)
        #expect(try !world.logsHavePreview())
        world.expectAgreement()
    }

    @Test func aPhotoStaysAsLongAsItsAccount() throws {
        let world = try World(seed: 6)
        let (ada, _) = try (world.user("ada"), world.user("bob"))
        let file = try world.upload(by: "ada")
        #expect(world.propose(Command(FileCommand(file, .use(AvatarOwner.user(ada).use)))) == .done)
        #expect(try world.readers(of: file) == ["ada"])
        let change = ChangeAccountCommand(ada, .profile(ProfileChange(avatar: "upload:\(file)")))
        #expect(world.propose(Command(change)) == .done)
        #expect(try world.readers(of: file) == ["ada", "bob"])
        #expect(world.propose(Command(ChangeAccountCommand(ada, .deleted(.keepMessages)))) == .done)
        world.run(2_000)
        #expect(world.stage(of: file) == .removed)
    }

    @Test func aRefusedSendDoesNotKeepAFile() throws {
        let world = try World(seed: 5)
        let group = try world.conversation(.group, "ada", "bob")
        let closed = try world.conversation(.group, "ada", "cyd")
        let file = try world.upload(by: "ada")
        let sent = try world.send(file, to: group, by: "ada")
        #expect(try world.send(file, to: closed, by: "bob") == .rejected(.notMember))
        try world.change(sent, .delete, by: "ada")
        world.run(2_000)
        #expect(world.stage(of: file) == .removed)
    }

    @Test func laterSendsDoNotOvertakeAnAttachment() throws {
        let world = try World(seed: 2)
        let group = try world.conversation(.group, "ada", "bob")
        let (own, foreign) = (try world.upload(by: "ada"), try world.upload(by: "bob"))
        let ada = try #require(try world.device("ada", "phone").session)
        let bob = try #require(try world.device("bob", "phone").session)
        ada.send(
            [own, nil, foreign, nil].enumerated().map { number, file in
                ClientSend(
                    id: MessageID(.version4(using: &world.generator)), conversation: group,
                    content: ByteBuffer(string: "\(number)"),
                    details: file.map { MessageDetails(attachments: [.init(file: $0, name: "forged")]) })
            })
        world.run(2_000)
        #expect(bob.messages.map { String(buffer: $0.content) } == ["0", "1", "3"])
        #expect(bob.messages.first?.attachments == [World.attachment(own)])
        #expect(ada.errors.map(\.code) == [.unknownFile])
    }

    @Test func beforeSendSeesTheFilesAndDecides() throws {
        let world = try World(seed: 4) {
            $0.features.beforeSend = BeforeSendConfig(endpoint: WebhookEndpoint(url: "http://a"))
        }
        world.cluster.features.webhooks.answer = { call in
            let isCat = String(buffer: call.events[0].data).contains("whiskers")
            let verdict = isCat ? #"{"action":"reject"}"# : #"{"action":"replace","content":2}"#
            return WebhookResponse(status: 200, body: ByteBuffer(string: verdict))
        }
        let group = try world.conversation(.group, "ada", "bob")
        let (cat, other) = (try world.upload(by: "ada"), try world.upload(by: "ada", preview: nil))
        #expect(try world.send(cat, to: group, by: "ada") == .rejected(.screenedOut))
        try world.send(other, to: group, by: "ada")
        #expect(try world.readers(of: cat) == ["ada"])
        #expect(try world.read(FilesRead(among: [cat])).get().first?.uses == [])
        #expect(try world.readers(of: other) == ["ada", "bob"])
    }

    @Test(arguments: World.seeds(2)) func theSweepFindsWhatNobodyNeeds(seed: UInt64) throws {
        let world = try World(seed: seed) { ($0.features.files.unusedSeconds, $0.features.files.sweepSeconds) = (5, 1) }
        let old = try world.conversation(.group, "ada", "bob")
        let group = try world.conversation(.group, "ada", "bob")
        let files = try (0..<4).map { _ in try world.upload(by: "ada") }
        try world.send(files[0], to: group, by: "ada")
        try world.send(files[1], to: group, by: "ada", ttl: 5)
        try world.send(files[2], to: old, by: "ada")
        _ = world.propose(Command(RaiseFloorsCommand([FloorRaise(conversation: old, seq: 1)])))
        let leader = try #require(world.cluster.leader(of: PartitionID(of: files[0].uuid, count: 4)))
        world.cluster.kill(leader)
        world.run(world.random(1_000...6_000))
        try world.cluster.start(leader)
        world.run(12_000)
        #expect(files.map(world.stage) == [.stored, .removed, .removed, .removed], "seed \(seed)")
        world.expectAgreement()
    }

    @Test(arguments: [false, true]) func aFileWaitsForASlowSend(isPlanted: Bool) throws {
        let world = try World(seed: 3) {
            ($0.features.files.unusedSeconds, $0.features.files.sweepSeconds) = (2, 1)
            if isPlanted { $0.planted = .unsentFilesReleased }
        }
        let group = try world.conversation(.group, "ada", "bob")
        let file = try world.upload(by: "ada")
        let use = FileUse(conversation: group, sender: try world.user("ada"), message: MessageID(.zero))
        #expect(world.propose(Command(FileCommand(file, .use(use)))) == .done)
        world.run(6_000)
        #expect(try world.readers(of: file) == (isPlanted ? [] : ["ada"]))
    }
}

extension World {
    fileprivate static func attachment(_ file: FileID, preview: String? = "whiskers") -> RoostModel.Attachment {
        .init(file: file, name: "cat.png", type: "image/png", size: 9, width: 3, height: 2, preview: preview)
    }

    func upload(by name: String, type: String = "image/png", preview: String? = "whiskers") throws -> FileID {
        let file = FileID(.version4(using: &generator))
        var attachment: RoostModel.Attachment = Self.attachment(file, preview: preview)
        attachment.type = type
        let announcement = FileCommand.Step.announce(attachment, owner: try user(name), cost: 0)
        for step in [announcement, .receive(digest: "a"), .store] {
            #expect(propose(Command(FileCommand(file, step))) == .done)
        }
        return file
    }

    private func command(to conversation: ConversationID, by name: String) throws -> SendCommand {
        SendCommand(
            conversation: conversation, peer: nil, sender: try user(name), device: DeviceID(validated: "none"),
            id: MessageID(.version4(using: &generator)), type: "text", content: ByteBuffer(string: "1"),
            order: SendOrder(session: SessionID(generator.next()), run: 1, counter: 1, base: 1))
    }

    @discardableResult
    fileprivate func send(
        _ file: FileID, to conversation: ConversationID, by name: String, ttl: UInt32? = nil
    ) throws -> CommandResult? {
        var send = try command(to: conversation, by: name)
        send.details = MessageDetails(ttl: ttl, attachments: [.init(file: file)])
        return propose(.send(send))
    }

    fileprivate func change(_ sent: CommandResult?, _ kind: MessageChange.Kind, by name: String) throws {
        guard case .sent(let conversation, let seq, _, _)? = sent else { throw Rejection.unknownMessage }
        var send = try command(to: conversation, by: name)
        send.change = MessageChange(target: seq, author: send.sender, kind: kind)
        guard case .sent? = propose(.send(send)) else { throw Rejection.notAllowed }
    }

    func readers(of file: FileID) throws -> [String] {
        try users.keys.sorted().filter { read(FileRead(file, for: try user($0))) != .failure(.unknownFile) }
    }

    func stage(of file: FileID) -> FileRecord.Stage? {
        try? read(FilesRead(among: [file])).get().first?.stage
    }

    fileprivate func logsHavePreview() throws -> Bool {
        try cluster.nodeIDs.compactMap(cluster.disk).contains { store in
            try (0..<4).contains { try store.logTexts(of: PartitionID($0)).contains { $0.contains("whiskers") } }
        }
    }
}
