import Foundation
import NIOConcurrencyHelpers
import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostOperations
import Testing

@testable import RoostAPI
@testable import RoostCluster
@testable import RoostConfig
@testable import RoostPeers
@testable import RoostServerTesting

@Suite(.timeLimit(.minutes(5))) struct HealthTests {
    /// What the living nodes of a cluster with two partitions report. The first of them is asked, and leads.
    private struct Cluster {
        var reports: [NodeReport]

        init(nodes: Int = 3, replication: Int = 3, dead: [String] = [], leaderless: [Int] = []) {
            let ids = (1...nodes).map { "node-\($0)" }
            let living = ids.filter { !dead.contains($0) }
            let replicas = ids.prefix(replication).map { NodeReport.Replica(nodeId: $0, role: "voter") }
            let members = ids.map { NodeReport.Member(id: $0, status: dead.contains($0) ? "dead" : "alive", host: "h") }
            let ring = ids.map { NodeReport.RingMember(id: $0, state: "active", host: "h", peerPort: 7001) }
            let cluster = NodeReport.Cluster(
                cluster: "test", version: "1.1.0", peerVersion: Int(PeerFrameCodec.versions.upperBound),
                status: "serving", problems: [], unfilledReplicas: 0, unfilledReplicasEverywhere: 0,
                leaderlessPartitions: leaderless, unsettledPartitions: 0, awaitedNodes: [], certificates: [],
                storage: .init(full: false, damagedRows: 0, waitingRows: 0), members: members,
                ring: .init(replication: replication, partitions: 2, members: ring),
                file: .init(replication: replication, nodes: ids))
            let partitions = [0, 1].map { NodeReport.Partition(id: $0, leader: living[0], term: 1, replicas: replicas) }
            reports = living.map { id in
                let links = ids.filter { $0 != id }.map { NodeReport.Link(nodeId: $0, connected: living.contains($0)) }
                return NodeReport(nodeId: id, answered: true, cluster: cluster, links: links, partitions: partitions)
            }
        }

        func picture() throws -> ClusterPicture {
            try #require(ClusterPicture(asked: reports[0].nodeId, at: 1_000, reports))
        }
        func health() throws -> Health { Health(try picture()) }
        func said() throws -> [String] { try health().findings.map { "\($0.level): \($0.what)" } }
    }

    private func file(cluster: String = "test", replication: Int = 3, partitions: Int = 2, _ nodes: Int...)
        -> ClusterConfig
    {
        ClusterConfig(
            cluster: cluster, replication: replication, partitions: partitions,
            nodes: nodes.map {
                .init(id: NodeID("node-\($0)"), host: "h", clientPort: 1, peerPort: 2, adminPort: 3, dataDirectory: "/")
            })
    }

    @Test func nothingIsFoundWhereAllIsWell() throws {
        #expect(try Cluster().said() == [] && Cluster(nodes: 1, replication: 1).said() == [])
        #expect(try Cluster().health().copies == "Every partition has 3 complete copies.")
        #expect(try Cluster().picture().differences(to: file(1, 2, 3)) == [])
    }

    @Test(arguments: ["node-1", "node-2", "node-3"]) func oneNodeDownIsNoOutageButTheLastThatMayGo(id: String) throws {
        let cluster = Cluster(dead: [id])
        try #require(try cluster.said() == ["error: \(id) is down"])
        let health = try cluster.health()
        #expect(health.findings[0].means.contains("no other node may fail"))
        #expect(health.findings[0].first.contains("roost remove \(id)"))
        #expect(health.copies == "2 of 2 partitions have only 2 of 3 copies available.")
    }

    @Test func onlyANodeThatTheFileListsIsStartedWithIt() throws {
        var cluster = Cluster(nodes: 4, dead: ["node-4"])
        #expect(try cluster.health().findings.first?.command == "roost node --id node-4 --config cluster.json")
        cluster.reports[0].cluster?.file = .init(replication: 3, nodes: ["node-1", "node-2", "node-3"])
        let finding = try #require(try cluster.health().findings.first)
        #expect(finding.command == nil)
        #expect(finding.first.hasPrefix("Start it again on h, with the options that it had."))
    }

    @Test func aCopyOnAHungDiskIsNotAvailable() throws {
        var cluster = Cluster()
        cluster.reports[1].cluster?.storage.stalled = true
        #expect(try cluster.said() == ["critical: The disk of node-2 hangs or is very slow"])
        #expect(try cluster.health().copies == "2 of 2 partitions have only 2 of 3 copies available.")
    }

    @Test func aNodeWithoutAMajorityDoesNotAdviseRemovingTheOthers() throws {
        var cluster = Cluster(dead: ["node-2", "node-3"], leaderless: [0, 1])
        cluster.reports[0].links?[0].lastError = "bad certificate"
        let findings = try cluster.health().findings
        try #require(findings.map(\.what) == ["No message can be sent", "node-2 is down", "node-3 is down"])
        #expect(findings[0].first == "Start node-2 or node-3.")
        #expect(findings[1].means == "The last error was: bad certificate.")
        #expect(findings[1].first.contains("cut off") && !findings[1].first.contains("roost remove"))
    }

    @Test func anAlertNamesTheNodesThatRaiseIt() throws {
        var cluster = Cluster()
        for (index, means) in ["a wrong key", "no answer", "a wrong key"].enumerated() {
            cluster.reports[index].cluster?.alerts = [
                .init(what: "Pushes fail", means: means, first: "Look.", certain: index != 1)
            ]
        }
        #expect(try cluster.said() == ["error: Pushes fail on node-1 and node-3", "warning: Pushes fail on node-2"])
    }

    @Test func theNewestBackupOfAnyNodeCounts() throws {
        /// The ages are in days, and nil stands for a node that knows of no backup.
        func said(ages: [Double?], dead: [String] = [], reachable: Bool = true) throws -> [String] {
            let now: Double = 1_000 * 86_400
            var reports = Cluster(dead: dead).reports
            reports[1].cluster?.exposure = .init(reachable: reachable, untrustedProxy: false, droppedUpgrade: false)
            for (index, age) in ages.enumerated() {
                reports[index].metrics = .init(roostLastBackupTimestampSeconds: age.map { now - $0 * 86_400 } ?? 0)
            }
            return Health(try #require(ClusterPicture(asked: "node-1", at: now, reports))).findings.map(\.what)
        }
        #expect(try said(ages: [nil, 30, 1.9]) == [])
        #expect(try said(ages: [nil, 30, 40]) == ["The last backup is 30 days old"])
        #expect(try said(ages: [-300, 30, nil]) == ["The last backup is 30 days old"])
        #expect(try said(ages: [nil, nil, nil]) == ["The cluster has no backup"])
        #expect(try said(ages: [nil, nil, nil], reachable: false) == [])
        #expect(try said(ages: [nil, 30], dead: ["node-3"]) == ["node-3 is down"])
    }

    @Test func partitionsThatNobodyDescribesHaveNoCopies() throws {
        var cluster = Cluster(nodes: 2, replication: 1, dead: ["node-1"], leaderless: [0])
        cluster.reports[0].partitions = nil
        #expect(try cluster.said().first == "critical: Some messages cannot be sent")
        #expect(try cluster.health().copies == "1 of 2 partitions has only 0 of 1 copy available.")
    }

    @Test func missingLeadersAreExplained() throws {
        var cluster = Cluster(leaderless: [1])
        #expect(try cluster.health().findings.first?.first.hasPrefix("Wait") == true)
        cluster.reports[1].cluster?.storage.full = true
        #expect(try cluster.health().findings.first?.first.hasPrefix("Make space") == true)
    }

    @Test func oneNodeWhoseFileWasEditedToThree() throws {
        var cluster = Cluster(nodes: 1, replication: 1)
        let expected = [
            "cluster.json asks for 3 copies, but the cluster keeps 1",
            "node-2 and node-3 are in cluster.json, but not in the cluster",
        ]
        let edited = try cluster.picture().differences(to: file(1, 2, 3))
        #expect(edited.map(\.what) == expected && edited.allSatisfy { $0.level == .error })

        cluster.reports[0].cluster?.file = .init(replication: 3, nodes: ["node-1", "node-2", "node-3"])
        var restarted = try cluster.health()
        #expect(restarted.findings == edited)
        restarted.add(edited)
        #expect(restarted.findings == edited)
    }

    @Test func otherDifferencesToTheFile() throws {
        var cluster = Cluster(nodes: 4)
        cluster.reports[0].cluster?.ring.members[2].state = "removed"
        let found = try cluster.picture().differences(to: file(cluster: "new", replication: 2, partitions: 8, 1, 2, 3))
        #expect(
            found.map { "\($0.level): \($0.what)" } == [
                "warning: cluster.json asks for 2 copies, but the cluster keeps 3",
                "error: cluster.json says cluster new, but the cluster was founded with test",
                "error: cluster.json says partitions 8, but the cluster was founded with 2",
                "warning: node-3 is out of the cluster, but still in cluster.json",
                "warning: node-4 is in the cluster, but not in cluster.json",
            ])
    }

    @Test func fewerCopiesThanWanted() throws {
        #expect(try Cluster(nodes: 2).said() == ["error: Only 2 nodes for 3 copies"])
        var cluster = Cluster()
        cluster.reports[0].partitions?[1].replicas[2].role = "learner"
        #expect(try cluster.said() == ["warning: Some copies are missing"])
        cluster.reports[2].cluster?.unfilledReplicas = 1
        cluster.reports[2].cluster?.unfilledReplicasEverywhere = 1
        #expect(try cluster.said() == ["warning: 1 copy is being filled on node-3"])
    }

    @Test func anUpgradeIsSeenByThePeerVersionAlone() throws {
        var cluster = Cluster()
        cluster.reports[2].cluster?.peerVersion = 6
        try #require(try cluster.said() == ["warning: An upgrade is not finished"])
        #expect(try cluster.health().findings[0].means.contains("node-3 runs 1.1.0 (peer protocol 6)"))
    }

    @Test func aLinkIsBrokenOnlyWhereBothEndsRun() throws {
        var cluster = Cluster()
        cluster.reports[0].links?[0].connected = false
        cluster.reports.remove(at: 1)
        #expect(
            try cluster.said() == [
                "warning: node-2 is slow to answer", "warning: node-1 and node-2 cannot reach each other",
            ])
        cluster.reports[1].links?[1].connected = false
        #expect(try cluster.said() == ["error: node-2 does not answer"])
    }

    @Test func theGravestComesFirst() throws {
        var cluster = Cluster()
        cluster.reports[0].cluster?.storage.damagedRows = 2
        cluster.reports[0].cluster?.certificates = [.init(kind: "peer", validFrom: 0, expiresAt: 1_000 + 7 * 86_400)]
        cluster.reports[1].metrics = .init(roostClockSkewSeconds: -9)
        cluster.reports[1].cluster?.recent = .init(unavailableSends: 1, overloaded: true, slowDisk: true)
        cluster.reports[2].cluster?.status = "draining"
        cluster.reports[2].cluster?.problems = ["two histories"]
        #expect(
            try cluster.said() == [
                "critical: Some messages are not accepted in time", "critical: node-3 needs an operator",
                "error: node-3 is drained", "warning: The peer certificate of node-1 expires in 7 days",
                "warning: The clock of node-2 is 9 s slow", "warning: node-2 is overloaded",
                "warning: The disk of node-2 is slow", "note: The disk of node-1 had 2 damaged rows",
            ])
    }

    @Test func refusalsAreKeptForAWhileAndBounded() {
        var book = RefusalBook()
        let start = NIODeadline.uptimeNanoseconds(0)
        book.note(HandshakeRefusal(code: .wrongDirection, text: "usual"), of: "member", at: start)
        #expect(book.recent(at: start) == [])
        for number in 10..<50 { book.note(.init(code: .unknownNode, text: "no"), of: NodeID("n\(number)"), at: start) }
        book.forget("n10")
        #expect(book.recent(at: start + .seconds(20)).map(\.node.name) == (11..<26).map { "n\($0)" })
        #expect(book.recent(at: start + .seconds(30)) == [])
    }

    @Test(arguments: [
        ("", "open", false), (#","client_url":"http://[::1]:8001""#, "open", false),
        (#","listen_host":"0.0.0.0""#, "open", true), (#","client_url":"https://chat.example/a""#, "open", true),
        (#","listen_host":"0.0.0.0""#, "closed", false),
    ])
    func strangersNeedOpenRegistrationAndAWayIn(_ address: String, _ registration: String, _ admits: Bool) throws {
        let text = """
            {"cluster":"test","replication":1,"partitions":2,"auth":{"registration":"\(registration)"},
            "nodes":[{"id":"n1","host":"127.0.0.1",
            "client_port":8001,"peer_port":7001,"admin_port":9001,"data_dir":"n1"\(address)}]}
            """
        let config = try ConfigFile.parse(Array(text.utf8), name: "cluster.json", directory: "/tmp")
        #expect((config.admitsAnybody && config.servesOtherMachines) == admits)
    }

    @Test func theNodeServesItsJudgementOfItsOwnReport() async throws {
        try await TestServer.run { server in
            server.node.state.withLockedValue {
                $0.view.ring = [RingMember(node: "node-1", host: "::1", peerPort: 1, clientPort: 2, adminPort: 3)]
                $0.view.refused = [RefusedPeer(node: "node-9", reason: "it is no member")]
            }
            let connection = try await server.connectAdmin()
            let text = try await connection.call("GET", "/admin/health").text
            let findings = try JSONDecoder().decode(Health.self, from: Data(text.utf8)).findings
            try #require(findings.map(\.what) == ["node-9 is running, but the cluster refuses it"])
            #expect(findings[0].first.contains("--join [::1]:1"))
            #expect(try await connection.call("GET", "/admin/overview").text.contains("\"health\":\(text)"))
        }
    }
}
