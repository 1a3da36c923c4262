import RoostClient
import Testing

@testable import RoostCLI

@Suite struct RingProgressTests {
    /// Each argument is the number of partitions for which one node knows no leader.
    private func progress(leaderless counts: Int...) -> (line: String, isDone: Bool) {
        let answers = counts.map { count in
            let partitions = JSONValue.array(Array(repeating: .null, count: count))
            return (JSONValue.object(["leaderless_partitions": partitions]), JSONValue.array([]))
        }
        return RingProgress.progress(of: "node-4", in: answers)
    }

    @Test func aPartitionWithoutALeaderMayStillLackItsReplica() {
        #expect(progress(leaderless: 1, 1) == ("node-4: 0 replicas left there, 1 partition moving", false))
    }

    @Test func aNodeThatKnowsNoLeadersHoldsNothingUp() {
        #expect(progress(leaderless: 0, 16) == ("node-4 is out of the cluster", true))
    }
}
