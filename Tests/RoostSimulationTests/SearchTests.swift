import NIOCore
import RoostChat
import RoostModel
import RoostNode
import RoostProtocol
import RoostSimulation
import RoostTesting
import Testing

@Suite(.simulated) struct SearchTests {
    /// Each node indexes what it has: whoever leads next finds the same.
    @Test(arguments: World.seeds(3)) func answersOutliveALeader(seed: UInt64) throws {
        let world = try World(seed: seed) { $0.searches = true }
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone", at: world.node(1))
        for text in ["red apple", "green apple", "ripe apple", "pear"] { ada.send(to: group, text) }
        #expect(world.run(10_000) { ada.outbox.isEmpty }, "seed \(seed)")
        ada.change(group, 1, .edit(type: "text", content: ByteBuffer(string: "\"red cherry\"")))
        ada.change(group, 2, .delete)
        #expect(world.run(10_000) { !ada.isChanging }, "seed \(seed)")
        func find(_ text: String, by name: String) throws -> [String]? {
            let read = SearchRead(for: text, by: try world.user(name), in: group, before: .max, limit: 10)
            return try? world.read(read).get().messages.map { String(buffer: $0.content) }
        }
        func expectAnswers() {
            let isRight = world.run(20_000) {
                (try? find("app", by: "bob")) == ["\"ripe apple\""] && (try? find("cherry red", by: "bob"))?.count == 1
            }
            #expect(isRight, "seed \(seed)")
        }
        #expect(try find("pear", by: "bob") == ["\"pear\""], "seed \(seed): the newest message is found at once")
        expectAnswers()
        #expect(try find("apple", by: "eve") == nil, "seed \(seed): not a member")
        let partition = world.cluster.partition(of: group)
        let leader = try #require(
            world.cluster.nodeIDs.first { id in world.cluster.onNode(id) { $0.leads(partition) } ?? false })
        world.cluster.kill(leader)
        expectAnswers()
        try world.cluster.start(leader)
        world.expectWhole()
        expectAnswers()
    }

    @Test(arguments: [1, 7, 50] as [UInt32]) func theCursorGoesThroughAllConversations(limit: UInt32) throws {
        let world = try World(seed: 1, nodes: 1, partitions: 1) { $0.searches = true }
        let groups = try (0..<205).map { _ in try world.conversation(.group, "ada", "bob") }
        // The first group is the most recently active one, but also has the oldest message.
        let written = [groups[0], groups[1], groups[2], groups[104], groups[105], groups[204], groups[0]]
        for group in written.prefix(3) { try world.write(in: group, by: "ada") }
        for group in groups.dropFirst(3) {
            if written.contains(group) { try world.write(in: group, by: "ada") }
            try world.write(in: group, by: "bob")
        }
        try world.write(in: groups[0], by: "ada")
        var read = SearchRead(for: "hi", by: try world.user("bob"), in: nil, before: .max, limit: limit)
        read.filter = SearchFilter(sender: try world.user("ada"), part: nil, mentioned: nil, after: 0)
        var found: [ConversationID] = []
        for _ in 0..<20 {
            let page = try world.read(read).get()
            found += page.messages.map(\.conversation)
            guard let reached = page.reached else { break }
            read.before = reached
        }
        #expect(found == written.reversed())
    }

    @Test func theEndOfALongTextAndOfALongWordIsSearched() throws {
        let world = try World(seed: 1, nodes: 1, partitions: 1) { $0.searches = true }
        let group = try world.conversation(.group, "ada", "bob")
        let ada = try world.device("ada", "phone")
        let stem = String(repeating: "ab", count: 50)
        ada.send(to: group, (0..<8_000).map { "w\($0)" }.joined(separator: " ") + " needle \(stem)x")
        #expect(world.run(10_000) { ada.outbox.isEmpty })
        let counts = try ["needle", stem + "x", stem + "y"].map {
            try world.read(SearchRead(for: $0, by: ada.user, in: nil, before: .max, limit: 10)).get().messages.count
        }
        #expect(counts == [1, 1, 0])
    }
}
