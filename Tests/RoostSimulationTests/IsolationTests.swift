import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostProtocol
import RoostTesting
import Testing

@testable import RoostSimulation

/// A node that reaches no majority sends its clients away, but keeps those that find no better one.
@Suite(.simulated) struct IsolationTests {
    private let world: World
    private let group: ConversationID
    private let ada: SimulationDevice

    init() throws {
        world = try World(seed: 1)
        group = try world.conversation(.group, "ada", "bob")
        ada = try world.device("ada", "phone", at: world.node(3))
        world.run(12_000)
    }

    private func leaveOneNode() { for number in [1, 2] { world.cluster.kill(world.node(number)) } }

    @Test func aReaderMovesWhenTheLinksFallSilent() throws {
        let bob = try world.device("bob", "phone", at: world.node(1))
        ada.followsSDKRules = true
        for number in [1, 2] { world.cluster.network.stall(world.node(3), world.node(number)) }
        bob.send(to: group, "Где ты?")
        #expect(world.run(6_000) { ada.received[group]?.count == 1 })
        #expect(ada.closes == [1013] && bob.closes.isEmpty)
    }

    @Test func oneBadLinkSendsNobodyAway() {
        world.cluster.network.stall(world.node(3), world.node(1))
        world.run(15_000)
        #expect(ada.closes.isEmpty)
    }

    @Test func aDeviceStaysAtTheLastNodeUntilTheOthersAreBack() throws {
        leaveOneNode()
        #expect(world.run(6_000) { ada.session?.welcome?.isLimited == true })
        #expect(ada.refusals == 3)
        let id = ada.send(to: group, "waits")
        world.run(62_000)
        #expect(ada.closes == [1013, 1013, 1013] && ada.refusals == 3)
        try world.cluster.startAll()
        #expect(world.run(15_000) { ada.session?.welcome?.isLimited == false && ada.accepted[id] != nil })
        world.expectWhole()
    }

    @Test func anotherTokenIsNotAdmittedWithoutTheLeader() {
        leaveOneNode()
        ada.token = TokenStamp(id: .zero, generation: 0, expires: .max)
        world.run(20_000)
        #expect(ada.sessions.count == 1 && !ada.isConnected)
    }

    /// The checker is told that the node is cut off, but only its peers' disks hang, so it keeps its client.
    @Test func theCheckerNoticesADeviceThatStays() {
        let cluster = world.cluster
        var watch = AvailabilityWatch(cluster: cluster)
        var harm = Harm(nodes: [], tolerable: 1, changedAt: cluster.executor.now)
        harm.add(.isolation, on: [world.node(3)])
        for number in [1, 2] { cluster.changeDisk(world.node(number)) { $0.hangsOnWrites = true } }
        ada.followsSDKRules = true
        ada.send(to: group, "waits")
        world.run(8_100)
        #expect(watch.check([ada], harm).contains { $0.text.contains("it stays") })
    }
}
