import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostTesting
import Testing

@testable import RoostSimulation

/// Bob has written offline, while Ann mentioned him three times.
@Suite(.simulated) struct OfflineSendTests {
    private let world: World
    private let group: ConversationID
    private let ann: SimulationDevice
    private let bob: SimulationDevice
    /// The last seq that Bob had.
    private let had: UInt64

    init() throws {
        world = try World(seed: 1, partitions: 1)
        group = try world.conversation(.group, "ann", "bob")
        ann = try world.device("ann", "phone")
        bob = try world.device("bob", "phone")
        let id = ann.send(to: group, "Lunch?")
        world.run(1_000)
        let answer = ann.accepted[id]
        had = try #require(answer).seq
    }

    @discardableResult
    private func send(by device: SimulationDevice, read: UInt64? = nil, thread: UInt64? = nil) -> ClientSend {
        var details = MessageDetails(mentions: device === ann ? [bob.user] : [])
        details.thread = thread.map { ThreadReply(root: $0, isAlsoInMain: false) }
        let content = ByteBuffer(string: #""はい""#)
        var send = ClientSend(id: nil, conversation: group, content: content, details: details.isEmpty ? nil : details)
        send.readSeq = read
        send.id = device.send(send)
        world.run(1_500)
        return send
    }

    private func reading(of device: SimulationDevice) throws -> [UInt64] {
        let reading = try #require(world.read(ConversationRead(group, for: device.user)).get()?.reading)
        return [reading.readSeq, reading.unread, reading.mentions]
    }

    @Test func whatHeHasNotSeenStaysUnread() throws {
        for _ in 0..<3 { send(by: ann) }
        var sent = send(by: bob, read: had)
        #expect(try reading(of: bob) == [had, 3, 3])
        #expect(try reading(of: ann) == [had + 3, 1, 0])
        sent.readSeq = 0
        try bob.repeatSend(sent, answered: #require(sent.id.flatMap { bob.accepted[$0] }))
        bob.session?.markRead(group, had + 3)
        world.run(3_000)
        #expect(try reading(of: bob) == [had + 3, 0, 0])
        world.expectWhole()
    }

    @Test(arguments: [0, 1_000] as [UInt64]) func theMarkPassesHisMessagesIfHeHadEverything(beyond: UInt64) throws {
        for _ in 0..<2 { send(by: bob, read: had + beyond) }
        #expect(try reading(of: bob) == [had + 2, 0, 0])
    }

    @Test func inAThreadItIsTheThreadsMark() throws {
        for _ in 0..<3 { send(by: ann, thread: had) }
        send(by: bob, read: had + 1, thread: had)
        let reading = try #require(world.read(ConversationRead(group, for: bob.user)).get()?.reading)
        #expect(reading.details?.threads.unread.messages == 2 && reading.unread == 1)
    }

    /// A client sets its counts to 0 at its user's own message.
    @Test(arguments: ["sender", "live", "replayed"]) func theCountsFollowTheMessage(role: String) throws {
        var frames: [String] = []
        let tablet = try world.device("bob", "tablet") {
            ($0.features, $0.reconnects) = (["state"], false)
            $0.onText = { frames.append(String(buffer: $0)) }
        }
        ann.send(to: group, "plain")
        world.run(8_000)
        if role == "replayed" { tablet.disconnect() }
        frames = []
        send(by: role == "sender" ? tablet : bob, read: had)
        world.run(8_000)
        if role == "replayed" { tablet.connect() }
        world.run(3_000)
        let last = try #require(frames.last { $0.contains(#""op":"conversation""#) || $0.contains(#""op":"message""#) })
        #expect(last.contains(#""unread":1,"#), "\(frames)")
    }
}
