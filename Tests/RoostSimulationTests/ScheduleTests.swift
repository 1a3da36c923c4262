import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostTesting
import Testing

@testable import RoostSimulation

extension World {
    func schedule(in conversation: ConversationID, by name: String, afterSeconds seconds: Int64) throws {
        let key = ScheduledMessage.Key(
            sender: try user(name), conversation: conversation, id: MessageID(.version4(using: &generator)))
        let send = SendCommand(ClientSend(id: nil, conversation: nil, content: ByteBuffer(string: "1")), key)
        let node = try #require(cluster.running[node(1)]?.node)
        let time = node.wall() + seconds * 1_000_000
        #expect(cluster.await { (try? await node.schedule(send, at: time)) != nil } == true)
    }
}

@Suite(.simulated) struct ScheduleTests {
    @Test(arguments: [-1, 1] as [Int64]) func itComesOnceAndOnTimeWithAWrongClockAndANewLeader(hours: Int64) throws {
        let world = try World(seed: 1)
        let group = try world.conversation(.group, "ada", "bob")
        let devices = try ["ada", "bob"].map { try world.device($0, "desk") }
        func arrivals() -> [Int] { devices.map { $0.received[group]?.count { $0.details?.isScheduled == true } ?? 0 } }
        world.run(8_000)
        for seconds in [5, 8] as [Int64] { try world.schedule(in: group, by: "ada", afterSeconds: seconds) }
        try world.write(in: group, by: "bob")
        let leader = try #require(world.cluster.leader(of: world.cluster.partition(of: group)))
        world.cluster.running[leader]?.clock.wallOffset += hours * 3_600_000_000
        world.run(4_500)
        #expect(arrivals() == [0, 0])
        world.run(2_500)
        #expect(arrivals() == [1, 1])
        world.cluster.kill(leader)
        world.run(8_000)
        try world.cluster.start(leader)
        world.run(8_000)
        #expect(arrivals() == [2, 2])
        let reading = try world.read(ConversationRead(group, for: world.user("ada"))).get()?.reading
        #expect(reading?.readSeq == 0 && reading?.unread == 1, "it marks nothing as read, and is not unread itself")
        world.expectAgreement()
    }

    @Test func theCheckerFindsADoctoredHistory() {
        func fault(_ allowed: String?, _ arrivals: (text: String, sentAt: Int64)...) -> String? {
            ScheduleWatch.History(allowed: [allowed], dueAt: 5, arrivals: arrivals).fault
        }
        #expect(fault("1", ("1", 5)) == nil && fault(nil) == nil)
        #expect(fault("1") == "is lost" && fault("1", ("1", 5), ("1", 6)) == "came 2 times")
        #expect(fault("1", ("1", 4)) == "came early" && fault(nil, ("1", 5)) == "came as 1")
    }
}
