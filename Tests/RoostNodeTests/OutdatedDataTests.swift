import RoostCore
import RoostModel
import Testing

@testable import RoostNode

/// The rules by which old copies and former clusters are told from the present ones.
@Suite struct OutdatedDataTests {
    private func peers(_ numbers: [UInt64]) -> [RaftPeer] {
        numbers.map { RaftPeer(node: NodeID("node-\($0)"), store: StoreID($0)) }
    }

    /// One of node-1, whose configuration has index 10.
    private func replica(
        _ partition: UInt16 = 0, voters: [UInt64], holders: [NodeID] = []
    ) -> OldCopyJudge.Replica {
        OldCopyJudge.Replica(
            partition: PartitionID(partition), me: peers([1])[0],
            configuration: RaftConfiguration(voters: peers(voters)),
            configurationIndex: 10, holders: holders)
    }

    private func committed(_ partition: UInt16 = 0, voters: [UInt64], gone: [UInt64] = []) -> CommittedConfiguration {
        CommittedConfiguration(
            partition: PartitionID(partition), index: 20, term: 1, voters: peers(voters), tombstones: peers(gone))
    }

    private func verdict(
        _ replica: OldCopyJudge.Replica, _ other: CommittedConfiguration, from node: NodeID
    ) -> OldCopyJudge.Verdict {
        var judge: OldCopyJudge = OldCopyJudge()
        judge.heard([other], from: node)
        return judge.judge([replica], isComplete: true)
    }

    @Test func aReplicaThatIsBehindOnlyAbstains() {
        let found: OldCopyJudge.Verdict = verdict(
            replica(voters: [1, 2, 3]), committed(voters: [1, 4, 5], gone: [2, 3]), from: "node-4")
        #expect(found == OldCopyJudge.Verdict(abstaining: [0]))
    }

    @Test func changesOfItsOwnDoNotHideAnOldCopy() {
        var alone: OldCopyJudge.Replica = replica(voters: [1])
        alone.configurationIndex = 30
        #expect(verdict(alone, committed(voters: [1, 2, 3]), from: "node-2").setsAside)
        // It may have lost the promotion in a crash, before that was committed.
        #expect(verdict(alone, committed(voters: [1, 2]), from: "node-2") == OldCopyJudge.Verdict())
    }

    @Test func whatAnOldCopyHasCommittedDoesNotCount() {
        let found: OldCopyJudge.Verdict = verdict(
            replica(voters: [1, 2, 3]), committed(voters: [2, 9]), from: "node-2")
        #expect(found == OldCopyJudge.Verdict())
    }

    @Test func anOldCopyWaitsForTheHoldersOfItsOtherPartitions() {
        var judge: OldCopyJudge = OldCopyJudge()
        let own: [OldCopyJudge.Replica] = [replica(0, voters: [1]), replica(1, voters: [1], holders: ["node-4"])]
        #expect(judge.judge(own, isComplete: true) == OldCopyJudge.Verdict())
        judge.heard([committed(0, voters: [1, 2, 3])], from: "node-2")
        #expect(!judge.judge([own[0]], isComplete: false).setsAside)
        judge.forget("node-2")
        let waiting: OldCopyJudge.Verdict = judge.judge(own, isComplete: true)
        #expect(waiting.abstaining == [0, 1] && waiting.evidence != nil && !waiting.setsAside)
        judge.heard([committed(1, voters: [4, 5, 6], gone: [1])], from: "node-4")
        #expect(judge.judge(own, isComplete: true).setsAside)
    }

    @Test func aRingThatLacksAMemberOrTheReplicationIsNoSuccessor() {
        let members: [RingMember] = ["a", "b"].map {
            RingMember(node: $0, host: "h", peerPort: 1, clientPort: 2, adminPort: 3)
        }
        let (alone, grown) = (Ring(version: 9, members: [members[0]]), Ring(version: 2, members: members))
        #expect(grown.follows(alone) && !alone.follows(grown))
        #expect(!grown.follows(Ring(version: 1, members: members, replication: 2)))
    }

    @Test func aRestoreOrARecoveryReplacesWhatWasThere() {
        var generator: SeededGenerator = SeededGenerator(seed: 1)
        let (founded, unique) = (UUID128.version4(using: &generator), UUID128.version4(using: &generator))
        let restored: UUID128 = ClusterLineage.restoring(founded, unique: unique, milliseconds: 1_000)
        let again: UUID128 = ClusterLineage.restoring(founded, unique: unique, milliseconds: 2_000)
        let withSlowClock: UUID128 = ClusterLineage.restoring(again, unique: unique, milliseconds: 5)
        let recovered: UUID128 = ClusterLineage.recovering(withSlowClock, unique: unique)
        let ids: [UUID128] = [founded, restored, again, withSlowClock, recovered]
        for (old, new) in zip(ids, ids.dropFirst()) {
            #expect(ClusterLineage.replaces(new, old) && !ClusterLineage.replaces(old, new))
        }
        #expect(!ClusterLineage.replaces(founded, unique) && !ClusterLineage.replaces(unique, founded))
        #expect(
            [0, 3_600_000, 86_401_000].map { ClusterLineage.isNewlyRestored(restored, at: $0) } == [true, true, false])
        #expect(!ClusterLineage.isNewlyRestored(founded, at: 0))
    }

    @Test func aRestoredClusterKnowsWhichOneItContinues() {
        var generator = SeededGenerator(seed: 1)
        let founded = UUID128.version4(using: &generator)
        let stranger = UUID128.version4(using: &generator)
        let recovered = ClusterLineage.recovering(founded, unique: .version4(using: &generator))
        let restored = ClusterLineage.restoring(recovered, unique: .version4(using: &generator), milliseconds: 1_000)
        #expect([founded, recovered, stranger].map { ClusterLineage.continues(restored, $0) } == [true, true, false])
        #expect([founded, recovered, restored].map(ClusterLineage.beginsAsRehearsal) == [false, false, true])
        #expect(!ClusterLineage.beginsAsRehearsal(ClusterLineage.recovering(restored, unique: stranger)))
    }

    @Test(arguments: [nil, UInt16(3)])
    func aRingKeepsItsTakeOver(replication: UInt16?) throws {
        var ring = Ring(version: 4, members: [], replication: replication)
        ring.hasTakenOver = true
        #expect(try Ring.decoded(ring.encoded) == ring)
    }

    @Test func aBlankNodeNamesClustersThatCannotBeOrdered() {
        var offers: ClusterOffers = ClusterOffers()
        for (node, id) in [("a", 1), ("b", 2)] as [(NodeID, UInt64)] {
            offers.met(
                LinkPeer(node: node, store: StoreID(id), epoch: 1, clusterID: UUID128(high: 0, low: id), address: ""))
        }
        let choice: ClusterOffers.Choice? = offers.choice(
            of: "c", listed: ["a", "b"], linked: ["a", "b"], hasListened: true)
        #expect("\(String(describing: choice))".contains("nodes have the data of different clusters (a of"))
    }
}
