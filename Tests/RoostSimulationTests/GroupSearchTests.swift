import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// Ada has five groups and a direct conversation. The groups' descriptions repeat their names.
@Suite(.simulated) struct GroupSearchTests {
    private let world: World
    private let ada: UserID
    private var names: [ConversationID: String] = [:]

    init() throws {
        world = try World(seed: 1, nodes: 1, partitions: 1)
        ada = try world.user("ada")
        for (number, name) in ["Zoo", "Équipe", "東京タワー", "Чай", "alpha"].enumerated() {
            let id: ConversationID = ConversationID(UUID128(high: 0x4000, low: UInt64(number)))
            let setup = GroupSetup(description: name, rules: RulesChange(visibility: name == "Чай" ? .open : nil))
            names[id] = name
            _ = world.propose(
                Command(
                    CreateConversationCommand(id: id, type: .group, name: name, creator: ada, members: [], setup: setup)
                ))
        }
        let bob: UserID = try world.user("bob")
        let direct: ConversationID = ConversationID(direct: ada, bob)
        _ = world.propose(
            Command(CreateConversationCommand(id: direct, type: .direct, name: nil, creator: ada, members: [bob])))
    }

    private func ask<Read: PartitionRead>(_ read: Read) throws -> Read.Answer {
        let node: Node = try #require(world.cluster.running[world.node(1)]?.node)
        let answer = world.cluster.await { await node.gather(from: [0]) { _ in read } }
        return try #require(answer?.value.first).answer
    }

    @Test func theOperatorPagesThroughAllGroupsByName() throws {
        let first: [GroupPlace] = try ask(GroupsRead(named: "", after: nil, limit: 3))
        let rest: [GroupPlace] = try ask(GroupsRead(named: "", after: first.last, limit: 3))
        #expect((first + rest).map { names[$0.id] } == ["alpha", "Équipe", "Zoo", "Чай", "東京タワー"])
    }

    @Test func aSearchIgnoresCaseAndAccentsInAnyScript() throws {
        for (text, name) in [("EQU", "Équipe"), ("чА", "Чай"), ("タワー", "東京タワー")] {
            #expect(try ask(GroupsRead(named: text, after: nil, limit: 9)).map { names[$0.id] } == [name])
        }
    }

    @Test func theDirectoryHasTheCurrentDescription() throws {
        let directory: DirectoryRead = DirectoryRead(named: "", for: ada, after: nil, limit: 9)
        let listed: Listing = try #require(try ask(directory).first)
        #expect(listed.description == "Чай")
        #expect(world.propose(Command(ChangeConversationCommand(listed.id, by: ada, description: .some(nil)))) == .done)
        #expect(try ask(directory).map(\.description) == [nil])
    }
}
