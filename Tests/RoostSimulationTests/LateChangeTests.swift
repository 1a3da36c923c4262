import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// Changes that are repeated, overtaken, or made on an old copy of their message.
@Suite(.simulated) struct LateChangeTests {
    enum Subject: CaseIterable {
        case reaction, vote, pin, edit

        /// The first and the second thing that Ada asks for.
        var kinds: [ClientChange.Kind] {
            switch self {
            case .reaction: [.react(["👍"]), .react(["🎉"])]
            case .vote: [0, 1].map(vote(for:))
            case .pin: [.pin(false), .pin(true)]
            case .edit: ["Where?", "Куда?"].map(edit(to:))
            }
        }

        func showsSecond(_ message: Message) -> Bool {
            switch self {
            case .reaction: message.state?.reactions == [ReactionCount(emoji: "🎉", count: 1)]
            case .vote: message.details?.poll?.counts == [0, 1]
            case .pin: message.state?.isPinned == true
            case .edit: String(buffer: message.content) == #""Куда?""#
            }
        }
    }

    private static func vote(for option: Int) -> ClientChange.Kind {
        .extended(ExtensionChange(poll: .vote(for: [option])))
    }

    private static func edit(to text: String) -> ClientChange.Kind {
        .edit(type: "text", content: ByteBuffer(string: "\"\(text)\""))
    }

    private let world: World
    private let group: ConversationID
    private let ada: SimulationDevice
    private let seq: UInt64

    /// Ada has sent a poll. She may send 5 messages at once, and one more each second.
    init() throws {
        let world = try World(seed: 1, partitions: 1) { $0.limits.messagesPerSecondUser = 1 }
        let (group, ada) = (try world.conversation(.group, "ada", "bob"), try world.device("ada", "phone"))
        var details = MessageDetails()
        details.poll = Poll(options: ["Lake", "Hills"])
        let content = ByteBuffer(string: #""Where to?""#)
        let id = ada.send(ClientSend(id: nil, conversation: group, content: content, details: details))
        world.run(2_000)
        (self.world, self.group, self.ada, seq) = (world, group, ada, try #require(ada.accepted[id]).seq)
    }

    private func change(_ kind: ClientChange.Kind, question: String? = nil) -> ClientChange {
        let id = MessageID(.version4(using: &world.generator))
        var change = ClientChange(id: id, conversation: group, target: seq, kind: kind)
        change.question = question
        return change
    }

    @Test func aRepeatedChangeDoesNotMakeTheSessionForgetALaterOne() {
        var unsettled = UnsettledChanges()
        var commands: [SendCommand] = ["👍", "🎉", "❤️"].map { emoji in
            let asked = change(.react([emoji]))
            return asked.command(id: MessageID(.version4(using: &world.generator)), from: ada.user, on: ada.device)
        }
        // The second has no answer yet when the first, which was accepted long ago, comes again.
        unsettled.begin(&commands[1])
        unsettled.begin(&commands[0])
        unsettled.settle(commands[0].id)
        unsettled.begin(&commands[2])
        #expect(commands[2].terms?.replaced == [ChangeIdentity(of: commands[1])])
    }

    /// Returns the code of the refusal, or "accepted".
    private func ask(_ change: ClientChange, by device: SimulationDevice? = nil) throws -> String? {
        let session = try #require((device ?? ada).session)
        let (accepted, errors) = (session.accepted.count, session.errors.count)
        session.change(change)
        world.run(3_000)
        return session.accepted.dropFirst(accepted).contains { $0.id == change.id }
            ? "accepted" : session.errors.dropFirst(errors).first { $0.id == change.id }?.codeText
    }

    private func message() throws -> Message {
        try #require(
            world.read(HistoryRead(of: group, for: ada.user, before: seq + 1, after: nil, limit: 1)).get().first)
    }

    /// Choices that come within a second share one entry, which has only one id.
    @Test(arguments: [Subject.reaction, .vote]) func gatheredChoicesAreKnownWhenRepeated(subject: Subject) throws {
        let changes = (subject.kinds.prefix(1) + subject.kinds).map { change($0) }
        for change in changes { ada.session?.change(change) }
        world.run(3_000)
        for node in world.cluster.nodeIDs { world.cluster.kill(node) }
        try world.cluster.startAll()
        #expect(world.run(10_000) { ada.isCaughtUp })
        for repeated in changes + changes.reversed() {
            #expect(try ask(repeated) == "accepted")
            #expect(try subject.showsSecond(message()))
        }
        var other = changes[1]
        other.kind = subject.kinds[1]
        #expect(try ask(other) == "id_reused")
    }

    @Test(arguments: Subject.allCases) func aRefusedChangeCannotOverrideALaterOne(subject: Subject) throws {
        let (first, second) = (change(subject.kinds[0]), change(subject.kinds[1]))
        for _ in 0..<5 { ada.send(to: group, "uses up the rate") }
        #expect(try ask(first) == "rate_limited")
        #expect(try ask(second) == "accepted")
        ada.connect(to: world.node(2))
        world.run(1_000)
        #expect(try ask(first) == "accepted")
        #expect(try subject.showsSecond(message()))
    }

    private func change(_ kind: ClientChange.Kind, secondsAgo: UInt64) -> ClientChange {
        var aged = change(kind)
        aged.ageMilliseconds = secondsAgo * 1_000
        return aged
    }

    @Test(arguments: Subject.allCases) func theLaterChoiceOfTwoDevicesCounts(subject: Subject) throws {
        let laptop = try world.device("ada", "laptop", at: world.node(2))
        var offline = change(subject.kinds[0], secondsAgo: 60)
        #expect(try ask(change(subject.kinds[1]), by: laptop) == "accepted")
        #expect(try ask(offline) == "accepted")
        #expect(try subject.showsSecond(message()))
        #expect(ada.session?.accepted.last?.seq == laptop.session?.accepted.last?.seq)
        // It stays overridden, whatever its age is when it is repeated.
        offline.ageMilliseconds = 0
        #expect(try ask(offline) == "accepted")
        #expect(try subject.showsSecond(message()))
        #expect(try ask(change(subject.kinds[0], secondsAgo: 2)) == "accepted")
        #expect(try !subject.showsSecond(message()))
        world.expectAgreement()
    }

    /// The log's stamps stand still until the clock has caught up with them.
    @Test(arguments: Subject.allCases, [false, true])
    func theLaterChoiceCountsAfterTheClockHasGoneBack(subject: Subject, isFirstBeforeTheStep: Bool) throws {
        let laptop = try world.device("ada", "laptop", at: world.node(2))
        let first = change(subject.kinds[0])
        ada.send(to: group, "moves the last stamp")
        world.run(100)
        if isFirstBeforeTheStep { #expect(try ask(first) == "accepted") }
        for life in world.cluster.running.values { life.clock.wallOffset -= 4_500_000 }
        if !isFirstBeforeTheStep { #expect(try ask(first) == "accepted") }
        #expect(try ask(change(subject.kinds[1], secondsAgo: 2), by: laptop) == "accepted")
        #expect(try subject.showsSecond(message()))
        #expect(try ask(change(subject.kinds[0], secondsAgo: 60)) == "accepted")
        #expect(try subject.showsSecond(message()))
    }

    @Test(arguments: Subject.allCases) func oneDeviceKeepsItsOrderWhateverItsClockSays(subject: Subject) throws {
        #expect(try ask(change(subject.kinds[0], secondsAgo: 1)) == "accepted")
        #expect(try ask(change(subject.kinds[1], secondsAgo: 9_000_000_000_000)) == "accepted")
        #expect(try subject.showsSecond(message()))
    }

    @Test func aFormerMemberKeepsTheTotalsThatTheyLeft() throws {
        let bob = try world.device("bob", "phone")
        #expect(try ask(change(Self.vote(for: 0)), by: bob) == "accepted")
        _ = try world.change(group, by: "ada", .remove, "bob")
        for option in [0, 1] { #expect(try ask(change(Self.vote(for: option))) == "accepted") }
        let read = HistoryRead(of: group, for: bob.user, before: seq + 1, after: nil, limit: 1)
        let poll = try world.read(read).get().first?.details?.poll
        #expect(poll?.counts == [1, 0] && poll?.ownVotes == [0])
        #expect(try message().details?.poll?.counts == [1, 1])
    }

    @Test func aVoteForAnEarlierQuestionIsRefused() throws {
        let bob = try world.device("bob", "phone")
        #expect(try ask(change(Self.edit(to: #"\u041a\u0443\u0434\u0430?"#))) == "accepted")
        #expect(try ask(change(Self.vote(for: 0), question: "Where to?"), by: bob) == "not_allowed")
        #expect(try message().details?.poll?.counts == [0, 0])
        // The text counts, however it is spelled in JSON.
        #expect(try ask(change(Self.vote(for: 1), question: "Куда?"), by: bob) == "accepted")
        #expect(try ask(change(Self.vote(for: 1))) == "accepted")
        #expect(try message().details?.poll?.counts == [0, 2])
    }
}
