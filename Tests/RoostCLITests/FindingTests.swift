import Foundation
import RoostClient
import RoostModel
import RoostNode
import RoostSystem
import Testing

@testable import RoostCLI

@Suite struct FindingTests {
    @Test(arguments: [(EACCES, "Run this"), (ENOSPC, "Free some"), (EDQUOT, "Raise"), (EROFS, "Mount"), (EIO, "Check")])
    func theAdviceForAnUnwritableDiskFitsTheCause(code: CInt, advice: String) {
        #expect(Finding.unwritable("/data", errno: code).remedy?.hasPrefix(advice) == true)
    }

    @Test func disksAreJudgedBySpeedAndSpace() {
        let syncs = [2.0, 50, 400].map { Finding.sync(milliseconds: $0, electionMilliseconds: 600).severity }
        #expect(syncs == [.ok, .warning, .failure])
        let spaces = [50e9, 5e9, 1e6].map { Finding.space(freeBytes: $0, totalBytes: 100e9).severity }
        #expect(spaces == [.ok, .warning, .failure])
    }

    @Test func aWarningCanBeSilencedButAFailureCannot() {
        var file = ClusterConfig(cluster: "test", replication: 1, nodes: [])
        let syncs = [2.0, 50, 400].map { Finding.sync(milliseconds: $0, electionMilliseconds: 600) }
        #expect(syncs.map { $0.isSilenced(by: file) } == [false, false, false])
        file.silencedWarnings = [.slowSync]
        #expect(syncs.map { $0.isSilenced(by: file) } == [false, true, false])
    }

    @Test func theServiceMustNameANodeOfThisMachine() {
        #expect(Finding.serviceNode("node-1", certified: nil, local: ["node-2", "node-1"]) == nil)
        #expect(Finding.serviceNode("node-1", certified: nil, local: nil) == nil)
        let wrong = Finding.serviceNode("node-1", certified: nil, local: ["node-2"])
        #expect(wrong?.severity == .failure && wrong?.remedy?.hasPrefix("Set ROOST_NODE=node-2") == true)
    }

    @Test func theNodeNeedsFilesBesidesItsConnections() {
        #expect(Finding.openFiles(limit: 1_024, of: "it", maxConnections: 1_000).severity == .warning)
        #expect(Finding.openFiles(limit: 2_048, of: "it", maxConnections: 1_000).severity == .ok)
    }

    @Test func aCertificateIsJudgedThroughItsLife() {
        func day(_ number: Double) -> Date { Date(timeIntervalSince1970: number * 86_400) }
        let life = [0, 100, 350, 366].map { Finding.certificate("a", starts: day(1), expires: day(365), now: day($0)) }
        #expect(life.map(\.severity) == [.failure, .ok, .warning, .failure])
    }

    /// The overview of a single node with the given judgement of its health.
    private func doctor(replication: Int = 1, adding health: String = "") throws -> [Finding] {
        let overview = """
            {"node_id":"a","at":1,\(health)"nodes":[{"node_id":"a","answered":true,"cluster":{
             "cluster":"c","version":"\(Release.version)","peer_version":7,"status":"serving","problems":[],
             "unfilled_replicas":0,
             "unfilled_replicas_everywhere":0,"leaderless_partitions":[],"unsettled_partitions":0,"awaited_nodes":[],
             "certificates":[],"storage":{"full":false,"damaged_rows":0,"waiting_rows":0},
             "members":[{"id":"a","status":"alive","host":"h"}],
             "ring":{"replication":1,"partitions":32,
                     "members":[{"id":"a","state":"active","host":"h","peer_port":1}]}}}]}
            """
        let node = ClusterConfig.Node(id: "a", host: "h", clientPort: 1, peerPort: 1, adminPort: 1, dataDirectory: "/")
        return Finding.cluster(
            try JSONDecoder().decode(JSONValue.self, from: Data(overview.utf8)),
            file: ClusterConfig(cluster: "c", replication: replication, nodes: [node]))
    }

    @Test func doctorShowsTheNodesJudgement() throws {
        let well = try doctor(adding: #""health":{"findings":[],"copies":"All there."},"#)
        #expect(well.prefix(2).map(\.lines) == ["ok    a: serving", "ok    All there."])
        let finding = #"{"level":"error","what":"a is ill","means":"","first":"Cure it.","node":"a","command":"cure"}"#
        let ill = try doctor(adding: #""health":{"findings":[\#(finding)],"copies":"Few."},"#)
        #expect(ill.prefix(2).map(\.lines) == ["FAIL  a is ill\n      Cure it.\n      $ cure", "note  Few."])
    }

    @Test func doctorComparesItsOwnFile() throws {
        let found = try doctor(replication: 3, adding: #""health":{"findings":[],"copies":"All there."},"#)
            .filter { $0.remedy != nil }
        #expect(found.map(\.text) == ["cluster.json asks for 3 copies, but the cluster keeps 1"])
        #expect(found.map(\.severity) == [.failure])
    }

    @Test func anAnswerThatIsNoOverviewFails() {
        let file = ClusterConfig(cluster: "c", replication: 1, nodes: [])
        #expect(Finding.cluster(.null, file: file).map(\.severity) == [.failure])
    }

    @Test func statusShowsTheProblemsOfANode() {
        let view = JSONValue.object(["status": .string("serving"), "problems": .array([.string("two histories")])])
        #expect(StatusTable.lines(cluster: view, partitions: .null, links: .null).contains("PROBLEM: two histories"))
    }
}
