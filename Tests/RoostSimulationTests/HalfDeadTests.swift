import RoostChat
import RoostCore
import RoostModel
import RoostTesting
import Testing

@testable import RoostNode
@testable import RoostSimulation

/// Ada has a device at each node, and a group with Bob in each partition.
private struct Office {
    let world: World
    let senders: [SimulationDevice]
    var groups: [ConversationID] = []

    init(seed: UInt64, nodes: Int = 3) throws {
        let world = try World(seed: seed, nodes: nodes, partitions: 8)
        self.world = world
        while groups.count < 8 {
            let group = try world.conversation(.group, "ada", "bob")
            if !groups.map(world.cluster.partition).contains(world.cluster.partition(of: group)) {
                groups.append(group)
            }
        }
        senders = try world.cluster.nodeIDs.map { try world.device("ada", $0.name, at: $0) }
        // The leaderships spread, and the groups fall asleep.
        world.run(12_000)
    }

    var leaders: [NodeID?] { groups.map { world.cluster.leader(of: world.cluster.partition(of: $0)) } }

    func view(_ node: NodeID) throws -> NodeView {
        let running = try #require(world.cluster.running[node]?.node)
        return try #require(world.cluster.await { await running.view() })
    }

    /// Sends to all groups for a while. Returns the longest wait for `accepted`, in milliseconds.
    func longestWait(during milliseconds: Int, except absent: NodeID? = nil) -> UInt64 {
        let (devices, executor) = (senders.filter { $0.home != absent }, world.cluster.executor)
        var longest: UInt64 = 0
        for step in 0..<milliseconds / 20 {
            if step % 20 == 0 { for device in devices { for group in groups { device.send(to: group, "м") } } }
            world.run(20)
            for since in devices.compactMap(\.waitingSince) { longest = max(longest, executor.now - since) }
        }
        return longest / 1_000_000
    }
}

/// Machines that fail without a sign: a disk hangs, a link falls silent, a process barely runs.
@Suite(.simulated) struct HalfDeadTests {
    enum DiskFault: CaseIterable {
        case hangs, takesThreeSeconds

        func inflict(on disk: inout DiskBehaviour) {
            if self == .hangs { disk.hangsOnWrites = true } else { disk.commit = 3_000_000_000...3_000_000_000 }
        }
    }

    /// All disks hang, and the checker is told of one, or of two.
    @Test(arguments: [1, 2]) func theCheckerExcusesAPauseOnlyWithoutAMajority(admitted: Int) throws {
        let office = try Office(seed: 1)
        let cluster = office.world.cluster
        var watch = AvailabilityWatch(cluster: cluster)
        let harm = Harm(nodes: Set(cluster.nodeIDs.prefix(admitted)), tolerable: 1, changedAt: cluster.executor.now)
        for node in cluster.nodeIDs { cluster.changeDisk(node) { $0.hangsOnWrites = true } }
        office.senders[0].send(to: office.groups[0], "м")
        office.world.run(1_900)
        #expect(watch.check(office.senders, harm).isEmpty)
        office.world.run(200)
        #expect(watch.check(office.senders, harm).map(\.promise) == (admitted == 1 ? [.available] : []))
    }

    @Test(arguments: DiskFault.allCases, World.seeds(5))
    func aNodeWhoseDiskStallsHandsOverAndComesBack(fault: DiskFault, seed: UInt64) throws {
        let office = try Office(seed: seed)
        let (world, before) = (office.world, office.leaders)
        let victim = try #require(before[0])
        world.cluster.changeDisk(victim, fault.inflict)
        #expect(office.longestWait(during: 2_000) < 2_000)
        #expect(!office.leaders.contains(victim))
        #expect(office.longestWait(during: 6_000) < 200)
        #expect(try office.view(victim).storage.isStalled && office.view(victim).repelsClients)
        // A session with a backlog, which this node's own replicas do not have.
        let bob = try world.device("bob", "phone", at: victim)
        #expect(bob.received.count == office.groups.count)

        world.cluster.changeDisk(victim) { $0 = DiskBehaviour() }
        #expect(world.run(20_000) { office.leaders == before })
        #expect(try !office.view(victim).storage.isStalled && !office.view(victim).repelsClients)
        world.expectWhole()
    }

    @Test func theOnlyNodeKeepsItsClients() throws {
        let world = try World(seed: 1, nodes: 1, partitions: 1)
        let (group, node) = (try world.conversation(.group, "ada", "bob"), world.node(1))
        let ada = try world.device("ada", "phone")
        world.cluster.changeDisk(node) { $0.hangsOnWrites = true }
        ada.send(to: group, "м")
        world.run(2_000)
        let running = try #require(world.cluster.running[node]?.node)
        let view = try #require(world.cluster.await { await running.view() })
        #expect(view.storage.isStalled && !view.repelsClients)
    }

    @Test(arguments: World.seeds(5)) func aNodeLosesItsDiskAndALinkAtOnce(seed: UInt64) throws {
        let office = try Office(seed: seed)
        let (cluster, victim) = (office.world.cluster, try #require(office.leaders[0]))
        cluster.changeDisk(victim) { $0.hangsOnWrites = true }
        cluster.network.stall(victim, try #require(cluster.nodeIDs.first { $0 != victim }))
        #expect(office.longestWait(during: 4_000) < 2_000)
        #expect(!office.leaders.contains(victim))
    }

    @Test(arguments: World.seeds(5)) func readsThatHangGoToAnotherNode(seed: UInt64) throws {
        let office = try Office(seed: seed)
        let (world, victim) = (office.world, try #require(office.leaders[0]))
        _ = office.longestWait(during: 1_000)
        world.run(2_000)
        world.cluster.changeDisk(victim) { $0.hangsOnReads = true }
        let bob = try world.device("bob", "phone", at: victim, waits: false)
        #expect(world.run(3_000) { bob.isCaughtUp })
        #expect(bob.received.count == office.groups.count)
        #expect(!office.leaders.contains(victim))
        world.cluster.changeDisk(victim) { $0 = DiskBehaviour() }
        world.expectWhole()
    }

    @Test(arguments: [3, 5], World.seeds(5)) func ifAllDisksAreSlowLeadersStay(nodes: Int, seed: UInt64) throws {
        let office = try Office(seed: seed, nodes: nodes)
        let (world, before) = (office.world, office.leaders)
        for node in world.cluster.nodeIDs { world.cluster.changeDisk(node, DiskFault.takesThreeSeconds.inflict) }
        for _ in 0..<20 {
            office.senders[0].send(to: office.groups[0], "slowly")
            world.run(1_000)
            #expect(office.leaders == before)
        }
        #expect(office.senders[0].accepted.count >= 10)
        #expect(try world.cluster.nodeIDs.allSatisfy { try !office.view($0).repelsClients })
    }

    @Test(arguments: [1_000, 1_500, 4_000], World.seeds(3))
    func disksThatPauseTogetherCauseNoElection(milliseconds: Int, seed: UInt64) throws {
        let office = try Office(seed: seed)
        let world = office.world
        let terms = try office.view(world.node(1)).partitions.map(\.term)
        for node in world.cluster.nodeIDs { world.cluster.changeDisk(node) { $0.hangsOnWrites = true } }
        _ = office.longestWait(during: milliseconds)
        for node in world.cluster.nodeIDs {
            world.cluster.changeDisk(node) { $0 = DiskBehaviour() }
            world.run(40)
        }
        _ = office.longestWait(during: 5_000)
        #expect(try office.view(world.node(1)).partitions.map(\.term) == terms)
    }

    @Test(arguments: World.seeds(5)) func disksThatAreSlowerThanAnElectionStillElect(seed: UInt64) throws {
        let office = try Office(seed: seed)
        let world = office.world
        for node in world.cluster.nodeIDs { world.cluster.changeDisk(node, DiskFault.takesThreeSeconds.inflict) }
        world.cluster.kill(try #require(office.leaders[0]))
        #expect(world.run(30_000) { !office.leaders.contains(nil) })
    }

    enum LinkFault: CaseIterable { case silent, oneWay, otherWay, lossy }

    @Test(arguments: LinkFault.allCases, World.seeds(5))
    func aBadLinkIsBypassedUntilItWorksAgain(fault: LinkFault, seed: UInt64) throws {
        let office = try Office(seed: seed)
        let (world, network) = (office.world, office.world.cluster.network)
        let (one, two) = (world.node(1), world.node(2))
        switch fault {
        case .silent: network.stall(one, two)
        case .oneWay: network.mute(from: one, to: two)
        case .otherWay: network.mute(from: two, to: one)
        case .lossy: network.lose(percent: 70, between: one, two)
        }
        #expect(office.longestWait(during: 3_000) < 2_000)
        // The link's own timeout, and its return, cost nothing.
        #expect(office.longestWait(during: 5_000) < 200)
        #expect(try office.view(one).leaderless.isEmpty && office.view(two).leaderless.isEmpty)
        network.heal(one, two)
        #expect(office.longestWait(during: 16_000) < 1_000)
        #expect(world.cluster.onNode(one) { $0.links.isTrusted(two) && !$0.links.isRelayed(two) } == true)
        world.expectWhole()
    }

    @Test func aRelayThatNoLongerHearsThisNodeIsReplaced() throws {
        let world = try World(seed: 1, nodes: 4, partitions: 1)
        let (one, two) = (world.node(1), world.node(2))
        func relay() throws -> NodeID {
            var used: NodeID?
            world.cluster.network.onSend = { from, to, frames in
                for case .relayed in frames where from == one { used = to }
            }
            _ = world.cluster.onNode(one) { $0.links.send(control: .detour, to: two) }
            world.run(10)
            return try #require(used)
        }
        world.run(1_000)
        world.cluster.network.cut(one, two)
        world.run(1_000)
        let former = try relay()
        _ = world.cluster.onNode(one) { $0.links.received(Reach([two]), from: former) }
        #expect(try relay() != former)
    }

    /// With five nodes, some senders are at a node without a replica.
    @Test(arguments: [3, 5], World.seeds(5)) func aSleepingLeaderStandsStill(nodes: Int, seed: UInt64) throws {
        let office = try Office(seed: seed, nodes: nodes)
        let victim = try #require(office.leaders[0])
        office.world.cluster.pause(victim)
        #expect(office.longestWait(during: 3_000, except: victim) < 2_000)
    }

    /// A last heartbeat would make its followers wait for another election timeout.
    @Test(arguments: UInt64(1)...4) func aLeaderThatStoodStillStepsDownInSilence(seed: UInt64) throws {
        let world = try World(seed: seed, nodes: 3, partitions: 1)
        let group = try world.conversation(.group, "ada", "bob")
        let leader = try #require(world.cluster.leader(of: 0))
        let other = try #require(world.cluster.nodeIDs.first { $0 != leader })
        try world.device("ada", "phone", at: other).send(to: group, "м")
        world.run(100)
        world.cluster.pause(leader)
        _ = try world.device("bob", "phone", at: other, waits: false)
        world.run(610)
        var heartbeats = 0
        world.cluster.network.onSend = { from, _, frames in
            for case .raft(let envelopes) in frames where from == leader {
                for case .heartbeat in envelopes.map(\.message) { heartbeats += 1 }
            }
        }
        world.cluster.resume(leader)
        world.run(5)
        #expect(heartbeats == 0)
    }

    @Test(arguments: [400, 900, 1_500] as [UInt64], World.seeds(5))
    func aNodeRunsOnlyForMoments(pause: UInt64, seed: UInt64) throws {
        let office = try Office(seed: seed)
        let victim = try #require(office.leaders[0])
        let throttle = Throttle(victim, in: office.world.cluster, pauseMilliseconds: pause)
        #expect(office.longestWait(during: 12_000, except: victim) < 2_000)
        throttle.end()
        office.world.expectWhole()
    }

    @Test(arguments: World.seeds(5)) func pausesTooShortForAnElectionMoveTheLeadershipsToo(seed: UInt64) throws {
        let office = try Office(seed: seed)
        let (world, before) = (office.world, office.leaders)
        let victim = try #require(before[0])
        let throttle = Throttle(victim, in: world.cluster, pauseMilliseconds: 400)
        #expect(office.longestWait(during: 3_000, except: victim) < 2_000)
        #expect(office.longestWait(during: 6_000, except: victim) < 200)
        throttle.end()
        #expect(world.run(30_000) { office.leaders == before })
        world.expectWhole()
    }

    @Test(arguments: World.seeds(5)) func sendsGoOnIfAllNodesLag(seed: UInt64) throws {
        let office = try Office(seed: seed)
        let cluster = office.world.cluster
        let throttles = cluster.nodeIDs.map { Throttle($0, in: cluster, pauseMilliseconds: 250) }
        #expect(office.longestWait(during: 20_000) < 10_000)
        for throttle in throttles { throttle.end() }
        office.world.expectWhole()
    }
}
