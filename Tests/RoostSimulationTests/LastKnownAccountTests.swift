import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostSimulation
import RoostTesting
import Testing

/// Two of the three replicas of an account's partition die, among five nodes.
@Suite(.simulated) struct LastKnownAccountTests {
    private struct Scene {
        let world: World
        let user: UserID
        let leader: NodeID
        let follower: NodeID
        let survivor: NodeID
        let token = TokenStamp(id: UUID128(high: 1, low: 1), generation: 0, expires: 4_000_000_000)

        init(isPlanted: Bool = false, isOn: Bool = true) throws {
            let world = try World(seed: 1, nodes: 5, partitions: 2) {
                $0.security.readsWithoutLeader = isOn
                if isPlanted { $0.planted = .survivorAlwaysBelieved }
            }
            let user = try world.user("ada")
            world.run(6_000)
            let home = PartitionID(of: user.uuid, count: 2)
            let leader = try #require(world.cluster.leader(of: home))
            let node = try #require(world.cluster.running[leader]?.node)
            let placement = try #require(world.cluster.await { await node.partitionPlacement() })
            let followers = placement.holders[Int(home.value)].filter { $0 != leader }
            (self.world, self.user, self.leader, follower, survivor) = (world, user, leader, followers[0], followers[1])
        }

        var others: [NodeID] { world.cluster.nodeIDs.filter { $0 != survivor } }
        var remaining: [NodeID] { world.cluster.nodeIDs.filter { world.cluster.running[$0] != nil } }

        func revoke() {
            #expect(world.propose(Command(RevokeTokensCommand(user: user, .token(token))), at: leader) == .done)
        }

        func fail() { for node in [leader, follower] { world.cluster.kill(node) } }

        /// Whether each remaining node would accept the token. Nil where it cannot say.
        func verdicts() throws -> [Bool?] {
            world.run(7_000)
            return try remaining.map { [user] id in
                let node = try #require(world.cluster.running[id]?.node)
                let found = try #require(world.cluster.await { [await node.lastKnownAccount(of: user)] })
                return found[0].map { !$0.disabled && $0.revocations.permits(token, on: nil) }
            }
        }
    }

    @Test(arguments: [false, true]) func theSurvivorSpeaksForTheAccount(isRevoked: Bool) throws {
        let scene = try Scene()
        if isRevoked { scene.revoke() }
        scene.world.run(500)
        // An entry that the survivor does not know to be committed, and that revokes nothing.
        #expect(scene.world.propose(Command(ChangeAccountCommand(scene.user, .hidesLastSeen(true)))) == .done)
        scene.fail()
        #expect(try scene.verdicts() == [!isRevoked, !isRevoked, !isRevoked])
    }

    @Test func anOperatorCanSwitchItOff() throws {
        let scene = try Scene(isOn: false)
        scene.fail()
        #expect(try scene.verdicts() == [nil, nil, nil])
    }

    @Test func nodesInAMinorityCannotSay() throws {
        let scene = try Scene()
        scene.fail()
        scene.world.cluster.kill(try #require(scene.remaining.first { $0 != scene.survivor }))
        #expect(try scene.verdicts() == [nil, nil])
    }

    enum Miss: CaseIterable {
        /// The survivor has the entry, but no remaining node learns that it is committed.
        case unapplied
        /// Only other nodes hear of it, just before the failure.
        case overtaken
        /// The survivor hears of the leader only through a relay.
        case relayed
        case cutOff
        case paused
        case down
    }

    @Test(arguments: Miss.allCases, [false, true])
    func aRevocationThatTheSurvivorMissedHolds(miss: Miss, isPlanted: Bool) throws {
        let scene = try Scene(isPlanted: isPlanted)
        let (world, cluster, survivor) = (scene.world, scene.world.cluster, scene.survivor)
        switch miss {
        case .unapplied:
            for node in scene.others where node != scene.leader { cluster.network.mute(from: scene.leader, to: node) }
        case .overtaken: cluster.network.mute(from: scene.leader, to: survivor)
        case .relayed: for node in [scene.leader, scene.follower] { cluster.network.cut(node, survivor) }
        case .cutOff: for node in scene.others { cluster.network.cut(node, survivor) }
        case .paused: cluster.pause(survivor)
        case .down: cluster.kill(survivor)
        }
        if miss == .paused { world.run(8_000) }
        scene.revoke()
        if miss == .unapplied { cluster.network.mute(from: scene.leader, to: survivor) }
        // Long enough for all nodes to forget what they heard.
        world.run(miss == .unapplied || miss == .overtaken ? 20 : 15_000)
        scene.fail()
        switch miss {
        case .cutOff: for node in scene.others { cluster.network.heal(node, survivor) }
        case .paused: cluster.resume(survivor)
        case .down: try cluster.start(survivor)
        case .unapplied, .overtaken, .relayed: break
        }
        let verdicts = try scene.verdicts()
        #expect(verdicts == (isPlanted ? [true, true, true] : [nil, nil, nil]))
    }
}
