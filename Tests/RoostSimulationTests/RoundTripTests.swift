import NIOCore
import RoostCore
import RoostModel
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// How often a send crosses a link to its leader that is slow, but not slow enough for a detour.
@Suite(.simulated) struct RoundTripTests {
    private static let roundTrip: UInt64 = 400_000_000

    /// Ada sends all at once to a group that has one message. Returns the round trips until the last is accepted.
    private func roundTrips(of messages: [MessageDetails?], in world: World) throws -> UInt64 {
        let (cluster, group) = (world.cluster, try world.conversation(.group, "ada", "bob"))
        try world.write(in: group, by: "bob")
        // The leadership settles.
        world.run(5_000)
        let leader = try #require(cluster.leader(of: 0))
        let ingress = try #require(cluster.nodeIDs.first { $0 != leader })
        let ada = try #require(try world.device("ada", "phone", at: ingress).session)
        cluster.network.slow(from: ingress, to: leader, Self.roundTrip...Self.roundTrip)
        let began = cluster.executor.now
        let ids = messages.map { _ in MessageID(.version4(using: &world.generator)) }
        ada.send(
            zip(ids, messages).map {
                ClientSend(id: $0, conversation: group, content: ByteBuffer(string: "\"м\""), details: $1)
            })
        world.run(20_000) { ada.accepted.count == ids.count }
        #expect(ada.accepted.map(\.id) == ids)
        return (cluster.executor.now - began) / Self.roundTrip
    }

    @Test func aPlainMessageTakesOne() throws {
        let trips = try roundTrips(of: [nil], in: World(seed: 1, partitions: 1))
        #expect(trips == 1)
    }

    @Test func repliesAmongManyMessagesTakeTwo() throws {
        var reply = MessageDetails()
        reply.thread = ThreadReply(root: 1)
        let messages = (0...40).map { $0 % 20 == 0 ? reply : nil }
        let trips = try roundTrips(of: messages, in: World(seed: 1, partitions: 1))
        #expect(trips == 2)
    }

    @Test(arguments: [1, 10]) func filesTakeFourHoweverManyTheyAre(count: Int) throws {
        let world = try World(seed: 1, partitions: 1)
        let album = try MessageDetails(
            attachments: (0..<count).map { _ in .init(file: try world.upload(by: "ada"), name: "") })
        let trips = try roundTrips(of: [album], in: world)
        #expect(trips == 4)
    }
}
