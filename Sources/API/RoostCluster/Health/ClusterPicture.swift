package import Foundation
internal import RoostModel

/// The state of the cluster, put together from the status reports of all nodes, from the point of view of the node that
/// has gathered them (the *asked* node).
package struct ClusterPicture {
    struct Member {
        var id: String
        var host: String
        /// The member's status according to SWIM gossip: alive, suspect, dead or left.
        var status: String
        var isLeaving: Bool
        /// Whether the member has sent its report, or is alive by gossip and has a link to a node that has sent one.
        /// Gossip takes seconds to notice a failure, whereas links end at once.
        var isUp: Bool
        var report: NodeReport?
        var says: NodeReport.Cluster? { report?.cluster }
    }

    let asked: String
    /// The time at which the reports were gathered, in UNIX seconds.
    let now: Double
    let own: NodeReport.Cluster
    /// The cluster's members, without those that were removed.
    let members: [Member]
    let leaderless: Set<Int>
    /// The voters of each partition that some node has described.
    private let voters: [Int: [String]]

    /// Decodes the nodes' reports. Returns nil if there is no readable report of the asked node.
    /// - Parameter reports: the elements of `nodes` in the response of `/admin/overview`, each in JSON.
    package init?(asked: String, at now: Double, reports: [Data]) {
        let decoder = JSONDecoder()
        decoder.keyDecodingStrategy = .convertFromSnakeCase
        self.init(asked: asked, at: now, reports.compactMap { try? decoder.decode(NodeReport.self, from: $0) })
    }

    init?(asked: String, at now: Double, _ reports: [NodeReport]) {
        let answers = reports.filter(\.answered)
        guard let own = answers.first(where: { $0.nodeId == asked })?.cluster else { return nil }
        self.asked = asked
        self.now = now
        self.own = own
        let linked = Set(answers.flatMap { $0.links ?? [] }.filter(\.connected).map(\.nodeId))
        members = own.members.compactMap { member in
            let state = own.ring.members.first { $0.id == member.id }?.state
            guard state != "removed" else { return nil }
            let report = answers.first { $0.nodeId == member.id }
            return Member(
                id: member.id, host: member.host, status: member.status, isLeaving: state == "leaving",
                isUp: report != nil || member.status == "alive" && linked.contains(member.id), report: report)
        }
        // Of the other nodes, only those that are serving count, because a node that is starting has not heard of the
        // leaders yet.
        let informed = answers.compactMap(\.cluster).filter { $0.status == "serving" } + [own]
        leaderless = Set(informed.flatMap(\.leaderlessPartitions))
        var newest: [Int: NodeReport.Partition] = [:]
        for report in answers {
            for partition in report.partitions ?? [] {
                let term = newest[partition.id]?.term ?? 0
                if partition.term > term || partition.term == term && (term == 0 || partition.leader == report.nodeId) {
                    newest[partition.id] = partition
                }
            }
        }
        voters = newest.mapValues { $0.replicas.filter { $0.role == "voter" }.map(\.nodeId) }
    }

    var isFounded: Bool { !own.ring.members.isEmpty }
    var gone: [Member] { members.filter { !$0.isUp } }

    /// For each partition, how many of its voters are up, and how many make a majority.
    var votes: [(up: Int, needed: Int)] { votes(of: members) }

    func votes(of members: [Member]) -> [(up: Int, needed: Int)] {
        let up = Set(members.filter(\.isUp).map(\.id))
        return (0..<max(0, own.ring.partitions)).compactMap { id in
            if let voters = voters[id] { return (voters.count(where: up.contains), voters.count / 2 + 1) }
            // A replica always reports a partition that has no leader. Nobody has reported this one, so none of its
            // replicas is up.
            return leaderless.contains(id) ? (0, own.ring.replication / 2 + 1) : nil
        }
    }

    /// Describes what is left to do until every partition and its files have exactly this many copies. Returns nil if
    /// nothing is.
    package func remaining(until copies: Int) -> String? {
        let silent = members.filter { $0.says == nil }.map(\.id)
        guard silent.isEmpty else { return "waiting for \(Words.list(silent))" }
        let says = members.compactMap(\.says)
        let all = own.ring.partitions
        let done = voters.values.count { $0.count == copies }
        let moving = max(all - done, says.reduce(0) { $0 + $1.unsettledPartitions })
        guard moving == 0 else { return "\(moving) of \(all) partitions moving" }
        let isFilled = says.allSatisfy { $0.ring.replication == copies && $0.unfilledReplicasEverywhere == 0 }
        return isFilled && leaderless.isEmpty ? nil : "the last copies are being filled"
    }

    package var replication: Int { own.ring.replication }

    /// The address that a new node passes to `--join`.
    var seed: String {
        own.ring.members.first { $0.id == asked }.map { authority(host: $0.host, port: $0.peerPort) }
            ?? "HOST:PEER_PORT"
    }
}
