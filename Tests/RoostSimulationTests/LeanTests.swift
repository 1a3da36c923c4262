import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

/// What sessions are spared if they ask for less.
@Suite(.simulated) struct LeanTests {
    private final class Client {
        var texts: [String] = []
        var device: SimulationDevice?

        init(_ name: String, _ world: World, backlog: UInt64? = nil) throws {
            device = try world.device(name, "phone") { device in
                (device.features, device.backlog) = (["state", "lean"], backlog)
                device.onText = { [weak self] in self?.texts.append(String(buffer: $0)) }
            }
        }

        func count(_ word: String) -> Int { texts.count { $0.contains(word) } }
    }

    private let world: World
    private let group: ConversationID

    init() throws {
        world = try World(seed: 1, partitions: 1)
        group = ConversationID(UUID128(high: 0x4001, low: 0x8000_0000_0000_0001))
        let (ada, others) = try (world.user("ada"), [world.user("bob"), world.user("cem")].sorted())
        _ = world.propose(
            Command(CreateConversationCommand(id: group, type: .group, name: "Tea", creator: ada, members: others)))
    }

    @Test func receiptsGoOnlyToWhoWaitsForTicks() throws {
        let (ada, bob) = try (Client("ada", world), Client("bob", world))
        world.run(1_000)
        ada.device?.send(to: group, "one")
        world.run(8_000)
        #expect(ada.count(#""op":"receipts""#) > 0 && bob.count(#""op":"receipts""#) == 0)
    }

    @Test func aNewMemberBringsNoProfiles() throws {
        let bob = try Client("bob", world)
        world.run(2_000)
        bob.texts = []
        try world.change(group, by: "ada", .add, "dan")
        world.run(2_000)
        #expect(bob.count(#""member_count":4"#) == 1 && bob.count("username") == 0)
    }

    @Test func aLongBacklogIsOneReloadWhichMovesTheCursor() throws {
        let ada = try world.device("ada", "desk")
        for number in 1...4 { ada.send(to: group, "\(number)") }
        world.run(1_000)
        let bob = try Client("bob", world, backlog: 3)
        world.run(8_000)
        bob.device?.disconnect()
        world.run(2_000)
        #expect(["reload", "message", "caught_up"].map { bob.count(#""op":"\#($0)""#) } == [1, 0, 2])
    }
}
