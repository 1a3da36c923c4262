import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostStorage
import RoostTesting
import Testing

/// Votes on their way through a cluster.
@Suite(.simulated) struct VoteTests {
    private static let crowd: UInt64 = 1_000

    /// Returns the seq of a new poll.
    private func ask(in group: ConversationID, by device: SimulationDevice, _ world: World) throws -> UInt64 {
        var details: MessageDetails = MessageDetails()
        details.poll = Poll(options: ["Lake", "Hills"])
        let id: MessageID = device.send(
            ClientSend(id: nil, conversation: group, content: ByteBuffer(string: "\"Where to?\""), details: details))
        world.run(10_000) { device.outbox.isEmpty }
        return try #require(device.accepted[id]).seq
    }

    private func vote(_ option: Int) -> ClientChange.Kind { .extended(ExtensionChange(poll: .vote(for: [option]))) }

    private func message(_ seq: UInt64, in group: ConversationID, _ world: World) throws -> Message? {
        try world.read(HistoryRead(of: group, for: world.user("ada"), before: seq + 1, after: nil, limit: 1)).get()
            .first
    }

    @Test func aThousandVotesCostNoMoreThanAsManyReactions() throws {
        let world: World = try World(seed: 1, nodes: 1, partitions: 1)
        let group: ConversationID = try world.conversation(.group, "ada")
        try world.addCrowd(Self.crowd, to: group, by: "ada")
        let ada: SimulationDevice = try world.device("ada", "phone") { $0.features = ["polls"] }
        let node: Node = try #require(world.cluster.running[world.node(1)]?.node)
        var entries: Int = 0
        world.cluster.onSynced = { _, writes in
            entries += writes.flatMap(\.entries).count { $0.stamped?.command.sending?.change != nil }
        }
        /// Everybody makes these changes to a new poll at the same moment.
        func cost(of kinds: [ClientChange.Kind]) throws -> (entries: Int, frames: Int, message: Message?) {
            let seq: UInt64 = try ask(in: group, by: ada, world)
            entries = 0
            for number in 1...Self.crowd {
                for kind in kinds {
                    let command: SendCommand = ClientChange(id: nil, conversation: group, target: seq, kind: kind)
                        .command(
                            id: MessageID(.version4(using: &world.generator)),
                            from: UserID(UUID128(high: 0, low: number)),
                            on: DeviceID(validated: "phone"))
                    world.cluster.spawn {
                        await node.propose(.send(command))
                    } then: { _ in
                    }
                }
            }
            world.run(6_000)
            let frames: Int = ada.session?.messages.count { $0.change?.target == seq } ?? 0
            return (entries, frames, try message(seq, in: group, world))
        }
        let reactions = try cost(of: [.react(["👍"])])
        #expect((1...2).contains(reactions.entries) && reactions.frames == reactions.entries)
        let votes = try cost(of: [vote(1)])
        #expect(votes.entries <= reactions.entries && votes.frames <= reactions.frames)
        #expect(votes.message?.details?.poll?.counts == [0, 1_000])
        let both = try cost(of: [vote(0), .react(["👍"])])
        #expect(both.entries <= 2 * reactions.entries && both.frames <= 2 * reactions.frames)
        #expect(both.message?.details?.poll?.counts == [1_000, 0])
        #expect(both.message?.state?.reactions == [ReactionCount(emoji: "👍", count: 1_000)])
    }
}
