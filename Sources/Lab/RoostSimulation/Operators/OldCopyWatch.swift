import NIOCore
import RoostChat
import RoostCore
import RoostModel
import RoostNode
import RoostStorage

/// Checks what happens when an operator puts old copies of data directories back, after the run. One old copy among
/// healthy nodes must do no harm. Old copies that form a majority start a second history of the log. The cluster must
/// then settle on one history, raise an alert, and keep the other history's messages on some disk.
///
/// Raft's invariants do not survive this mistake, so their checkers are off by then, and only the outcome is checked.
final class OldCopyWatch: FeatureWatch {
    private struct Written: Sendable {
        var group: ConversationID
        var id: MessageID
    }

    static let rules: [PlantedRule] = [
        PlantedRule(
            "histories-not-compared", .historiesNotCompared, .operators, "of two histories one goes on, with an alert",
            seconds: 5)
    ]

    static var scenario: Scenario? { .operators }
    static func isPart(of seed: UInt64) -> Bool { seed % 2 == 1 }
    /// Switches retention off, because a message that retention has removed would look lost.
    static func switchOn(in configuration: inout ClusterConfig) { configuration.durability.retentionSeconds = 0 }

    private static let author = UserID(foldedUsername: "archivist")

    private let cluster: SimulationCluster
    private var generator: SeededGenerator
    private var groups: [ConversationID] = []
    private var actions: Int = 0
    private var copy: (node: NodeID, disk: SQLiteStore)?

    init(_ workload: Workload, seed: UInt64) {
        // The seed is altered so that this checker generates other ids than the other checkers do.
        cluster = workload.cluster
        generator = SeededGenerator(seed: StableHash.mix(~seed))
    }

    /// Copies a random node's disk at the first action. Later actions replace the copy with a falling probability.
    func act() {
        actions += 1
        guard Int.random(in: 1...actions * actions, using: &generator) == 1,
            let node = cluster.nodeIDs.randomElement(using: &generator), let disk = try? cluster.copyOfDisk(node)
        else { return }
        copy = (node, disk)
    }

    func heal() {}
    func missing(of devices: [SimulationDevice]) -> [Breach] { [] }

    func aftermath() throws -> [Breach] {
        guard try keepThreeCopies() else { return [Breach(.selfHealing, "it does not grow: \(cluster.unsettled())")] }
        groups = (0..<3).map { _ in ConversationID(.version4(using: &generator)) }
        for command in [.account(named: "archivist")] + groups.map({ Command.group($0, of: [Self.author]) }) {
            _ = cluster.propose(command)
        }
        guard let copy, cluster.nodeIDs.contains(copy.node), Bool.random(using: &generator) else { return try fork() }
        return try putBack(copy.disk, at: copy.node)
    }

    private func keepThreeCopies() throws -> Bool {
        for _ in min(cluster.nodeIDs.count, 3)..<3 { try cluster.join(NodeID("node-\(cluster.nodesEver + 1)")) }
        if cluster.wantedReplication < 3 { cluster.setReplication(3) }
        return try cluster.supervise(seconds: 120) { cluster.isSettled && cluster.isServing }
    }

    /// Sends one message to each group in each round, and returns the messages that were accepted.
    private func write(rounds: Int, at node: NodeID? = nil) -> [Written] {
        (0..<rounds).flatMap { _ in groups }.compactMap { group in
            let command = Command.send(ByteBuffer(string: "\"text\""), to: group, from: Self.author, using: &generator)
            guard case .sent? = cluster.propose(command, at: node), let id = command.sending?.id else { return nil }
            return Written(group: group, id: id)
        }
    }

    /// Returns the ids of the groups' messages as a client of this node sees them, or nil if a read fails.
    private func history(at node: NodeID) -> [MessageID]? {
        var ids: [MessageID] = []
        for group in groups {
            let read = HistoryRead(of: group, for: Self.author, before: .max, after: nil, limit: 100)
            guard let messages = cluster.read(read, at: node) else { return nil }
            ids += messages.map(\.id)
        }
        return ids
    }

    // MARK: One copy

    private func putBack(_ disk: SQLiteStore, at node: NodeID) throws -> [Breach] {
        var accepted = write(rounds: 2)
        cluster.run(milliseconds: .random(in: 0...3_000, using: &generator))
        cluster.putBack(disk, at: node)
        for _ in 0..<3 {
            try cluster.supervise(seconds: 1)
            // Real clients can reach a node only while it is serving.
            if cluster.onNode(node, { $0.isServing }) == true { accepted += write(rounds: 1, at: node) }
        }
        var found: [String] = []
        try cluster.supervise(seconds: 120) {
            found = cluster.unsettled()
            if found.isEmpty { found = cluster.differences() }
            return found.isEmpty
        }
        let lacking = cluster.nodeIDs.filter {
            !Set(history(at: $0) ?? []).isSuperset(of: accepted.map(\.id))
        }
        return found.map { Breach(.selfHealing, "with an old copy of \(node): \($0)") }
            + lacking.map { Breach(.durable, "with an old copy of \(node): \($0) lacks accepted messages") }
    }

    // MARK: Two histories

    /// Creates two histories, and checks the outcome. The laggard is down during the first history, and the witness
    /// during the second. All other nodes forget the first history, because their old disks are put back.
    private func fork() throws -> [Breach] {
        let nodes = cluster.nodeIDs.shuffled(using: &generator)
        let witness = nodes[0]
        let laggard = nodes[1]
        let forgetful = nodes.dropFirst(2)
        for node in Bool.random(using: &generator) ? nodes : [laggard] { cluster.kill(node) }
        let copies: [SQLiteStore] = try forgetful.compactMap { try cluster.copyOfDisk($0) }
        let first = try makeHistory(without: laggard)
        for node in nodes { cluster.kill(node) }
        let witnessed: [Written] = first.filter { message in cluster.disk(of: witness).map { has($0, message) } ?? false
        }
        for (node, disk) in zip(forgetful, copies) { cluster.putBack(disk, at: node) }
        let second = try makeHistory(without: witness)
        try cluster.supervise(seconds: 10)
        return try breaches(of: witnessed + second)
    }

    private func makeHistory(without absent: NodeID) throws -> [Written] {
        for node in cluster.nodeIDs where node != absent { try cluster.start(node) }
        cluster.run(milliseconds: 4_000)
        let written = write(rounds: .random(in: 1...4, using: &generator))
        cluster.run(milliseconds: .random(in: 2_000...8_000, using: &generator))
        return written
    }

    /// Checks that clients see only one history, and that accepted messages outside of it are reported and still on a
    /// disk. Every node restarts once, so that the leaders change and the alert has to survive a restart.
    private func breaches(of accepted: [Written]) throws -> [Breach] {
        var seen: Set<[MessageID]> = []
        for node in cluster.nodeIDs {
            if let ids = history(at: node) { seen.insert(ids) }
            cluster.kill(node)
            try cluster.supervise(seconds: 5)
        }
        let last: [[MessageID]?] = cluster.nodeIDs.map(history)
        guard !last.contains(nil) else { return [Breach(.available, "after two histories, a node does not answer")] }
        seen.formUnion(last.compactMap(\.self))
        guard seen.count == 1, let kept = seen.first else {
            return [Breach(.oneOrder, "clients see \(seen.count) histories")]
        }
        let lost = accepted.filter { !kept.contains($0.id) }
        var found: [Breach] = []
        if !lost.isEmpty, !cluster.nodeIDs.contains(where: { cluster.onNode($0) { $0.reportsTwoHistories } == true }) {
            found.append(Breach(.durable, "\(lost.count) messages of a second history are given up without an alert"))
        }
        let destroyed = lost.count { message in !cluster.allDisks.contains { has($0, message) } }
        if destroyed > 0 { found.append(Breach(.durable, "\(destroyed) messages of a second history are on no disk")) }
        return found
    }

    private func has(_ disk: SQLiteStore, _ message: Written) -> Bool {
        let partition = cluster.partition(of: message.group)
        return disk.knownMessage(partition: partition, conversation: message.group, sender: Self.author, id: message.id)
            != nil
    }
}
