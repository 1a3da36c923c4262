import Foundation
import RoostClient
import RoostServer
import Testing

@testable import RoostCLI

@Suite struct FindingTests {
    @Test(arguments: [(EACCES, "Run this"), (ENOSPC, "Free some"), (EDQUOT, "Raise"), (EROFS, "Mount"), (EIO, "Check")])
    func theAdviceForAnUnwritableDiskFitsTheCause(code: CInt, advice: String) {
        #expect(Finding.unwritable("/data", errno: code).remedy?.hasPrefix(advice) == true)
    }

    @Test func aFullDiskExplainsMissingLeaders() throws {
        let node = #"[{"cluster":{"status":"serving","storage":{"full":true},"leaderless_partitions":[0]}}]"#
        let findings = Finding.cluster(try JSONDecoder().decode([JSONValue].self, from: Data(node.utf8)))
        #expect(findings.first?.lines.contains("disk is full") == true)
    }

    @Test func disksAreJudgedBySpeedAndSpace() {
        let syncs = [2.0, 50, 400].map { Finding.sync(milliseconds: $0, electionMilliseconds: 600).severity }
        #expect(syncs == [.ok, .warning, .failure])
        let spaces = [50e9, 5e9, 1e6].map { Finding.space(freeBytes: $0, totalBytes: 100e9).severity }
        #expect(spaces == [.ok, .warning, .failure])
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

    @Test func eachNodeGetsItsOwnRemedy() throws {
        let overview = """
            [{"node_id":"a","cluster":{"status":"serving","version":"\(Release.version)"},
              "metrics":{"roost_clock_skew_seconds":0.002}},
             {"node_id":"b","cluster":{"status":"serving","version":"0.0.1"},"metrics":{"roost_clock_skew_seconds":-9}},
             {"node_id":"c","answered":false}]
            """
        let nodes = try JSONDecoder().decode([JSONValue].self, from: Data(overview.utf8))
        let findings = Finding.cluster(nodes)
        try #require(findings.map(\.severity) == [.ok, .warning, .failure, .warning])
        #expect(findings[1].lines.contains("clock is 9 s off"))
        #expect(findings[2].lines.contains("roost remove c"))
        #expect(Finding.cluster([nodes[0]]).map(\.severity) == [.ok, .ok])
    }

    @Test func aNodeThatIsCutOffDoesNotBlameTheMajority() throws {
        let overview = """
            [{"node_id":"a","cluster":{"status":"starting"},"links":[{"node_id":"b","last_error":"bad certificate"}]},
             {"node_id":"b","answered":false},{"node_id":"c","answered":false}]
            """
        let lines = Finding.cluster(try JSONDecoder().decode([JSONValue].self, from: Data(overview.utf8)))[1].lines
        #expect(lines.contains("bad certificate") && lines.contains("cut off") && !lines.contains("roost remove"))
    }

    @Test func doctorAndStatusShowTheProblemsOfANode() {
        let view = JSONValue.object(["status": .string("serving"), "problems": .array([.string("two histories")])])
        let finding = Finding.cluster([.object(["cluster": view])])[0]
        #expect(finding.severity == .failure && finding.remedy == "two histories")
        #expect(StatusTable.lines(cluster: view, partitions: .null, links: .null).contains("PROBLEM: two histories"))
    }
}
