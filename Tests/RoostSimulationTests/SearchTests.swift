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
}
