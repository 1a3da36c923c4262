import RoostModel
import RoostSimulation
import RoostTesting
import Testing

@testable import RoostNode

/// When a rollout may go on, and what a node says of its last seconds.
@Suite(.simulated) struct ReadinessTests {
    /// Nil if it is ready.
    private func wait(of number: Int, _ world: World) -> String? {
        let reasons = world.cluster.onNode(world.node(number)) { [$0.waitingFor] } ?? ["it does not run"]
        return reasons[0]
    }

    private func restartThirdWithoutLinkToFirst(_ world: World) throws {
        world.cluster.kill(world.node(3))
        world.cluster.network.cut(world.node(1), world.node(3))
        world.run(3_000)
        try world.cluster.start(world.node(3))
        try #require(world.run(20_000) { world.cluster.isServing })
    }

    @Test(arguments: World.seeds(2)) func theNextNodeMayStopOnceTheRestartedOneIsReady(seed: UInt64) throws {
        let world = try World(seed: seed)
        try restartThirdWithoutLinkToFirst(world)
        #expect(!world.run(10_000) { wait(of: 3, world) == nil }, "seed \(seed)")
        #expect(wait(of: 3, world) == "no link to \(world.node(1)) yet")
        #expect(wait(of: 1, world) == nil, "a node that is ready stays so")

        world.cluster.network.heal(world.node(1), world.node(3))
        try #require(world.run(5_000) { wait(of: 3, world) == nil }, "seed \(seed)")
        world.cluster.kill(world.node(2))
        try world.user("ada")
    }

    @Test func aLinkThatStaysDownDelaysItByAMinute() throws {
        let world = try World(seed: 1)
        try restartThirdWithoutLinkToFirst(world)
        #expect(!world.run(55_000) { wait(of: 3, world) == nil })
        #expect(world.run(10_000) { wait(of: 3, world) == nil })
    }

    @Test func aDeadPeerDoesNotDelayIt() throws {
        let world = try World(seed: 1)
        for number in [1, 3] { world.cluster.kill(world.node(number)) }
        try world.cluster.start(world.node(3))
        try #require(world.run(20_000) { world.cluster.isServing })
        #expect(world.run(500) { wait(of: 3, world) == nil })
    }

    @Test func electionsAreReportedForThreeMinutes() throws {
        let world = try World(seed: 1, nodes: 1)
        // A partition's first election does not count.
        world.run(1_000)
        world.cluster.kill(world.node(1))
        try world.cluster.start(world.node(1))
        let node = try #require(world.cluster.running[world.node(1)]).node
        world.run(170_000)
        let before = world.cluster.await { await node.view().recent.elections }
        world.run(20_000)
        let after = world.cluster.await { await node.view().recent.elections }
        #expect(before ?? 0 > 0)
        #expect(after == 0)
    }

    @Test func oneBadMomentIsNoTroubleAndTroublePasses() {
        var activity = RecentActivity()
        let moment = RecentActivity.Totals(lateTicks: 1, commits: 1, slowCommits: 1)
        #expect(activity.view(moment) == NodeView.Recent())
        let trouble = RecentActivity.Totals(unavailableSends: 2, lateTicks: 9, commits: 9, slowCommits: 5)
        activity.sample(trouble)
        #expect(activity.view(trouble) == NodeView.Recent(unavailableSends: 2, isOverloaded: true, isDiskSlow: true))
        activity.sample(trouble)
        #expect(activity.view(trouble) == NodeView.Recent())
    }
}
