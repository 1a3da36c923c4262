internal import Foundation
internal import RoostBackup
internal import RoostCLI
internal import RoostClient
internal import RoostConfig
internal import RoostModel
internal import RoostNode
internal import RoostOperations
internal import RoostProtocol

/// Takes a backup during the faults of each round. In the end it restores some of them, and compares the new clusters
/// with what clients had been told before each backup began.
struct TortureBackups {
    private struct Told {
        var number: Int
        var accepted: [Int: BenchAccepted]
        var deleted: [BenchChanges.Place]
    }

    private let directory: String
    private let store: BackupStore
    /// The last two backups. The others are pruned.
    private var kept: [Told] = []

    init(directory: String) throws {
        self.directory = directory
        store = try BackupStore(directory + "/backup")
    }

    mutating func take(during round: TortureRound, _ nodes: TortureNodes, _ load: BenchLoad) async throws {
        async let faults: Void = nodes.perform(round, load)
        // Just before the first fault, so that the fault hits the backup.
        try await Task.sleep(for: .milliseconds(max(100, round.steps.first?.at ?? 0) - 100))
        let outcome = try await load.outcome()
        let manifest = try await Self.withClient(of: nodes.local) { [store] in
            try await Backup.take(from: $0, to: store).manifest
        }
        let told = Told(
            number: manifest.number, accepted: outcome.senders.mapValues(\.accepted),
            deleted: outcome.members.values.flatMap { $0.changes.texts.filter { $0.value == .delete }.keys })
        kept = kept.suffix(1) + [told]
        _ = try await Pruning.keep(kept.count, through: manifest, in: store)
        try await faults
    }

    /// Restores to a larger cluster and to a smaller one.
    func check(originalSize: Int, say: (String) -> Void) async throws {
        for (told, size) in zip(kept.reversed(), [originalSize + 1, 1]) {
            let nodes = try await TortureNodes.start(directory: "\(directory)/restored-\(told.number)", nodes: size) {
                let config = try ConfigFile.load(path: $0.configPath)
                try await Restore(from: store, number: told.number).write(to: config.nodes[0], of: config)
            }
            defer { nodes.end() }
            if let fault = try await Self.fault(of: nodes.local, told) {
                throw ClusterFailure("backup \(told.number), restored: \(fault)")
            }
            let count = told.accepted.values.reduce(0) { $0 + $1.count }
            say(
                "backup \(told.number), restored to a cluster of \(size): all \(count) messages accepted before it are there"
            )
        }
    }

    private static func fault(of cluster: LocalCluster, _ told: Told) async throws -> String? {
        var flows: [Int: BenchFlow] = [:]
        var deleted: Set<BenchChanges.Place> = []
        try await withClient(of: cluster) { client in
            var export = Export(from: client) { bytes in
                let line = try JSONDecoder().decode(JSONValue.self, from: Data(bytes))
                guard let key = MessageID(line["id"]?.stringValue ?? "").flatMap({ BenchKey($0) }),
                    let conversation = ConversationID(line["conversation_id"]?.stringValue ?? "")
                else { return }
                _ = flows[key.sender, default: BenchFlow()].receive(key.counter)
                guard line["deleted"] == .bool(true), line["content"] == .null else { return }
                deleted.insert(.init(conversation: conversation, seq: UInt64(line["seq"]?.intValue ?? 0)))
            }
            try await export.write(.cluster)
        }
        for (sender, accepted) in told.accepted.sorted(by: { $0.key < $1.key }) {
            let flow = flows[sender] ?? BenchFlow()
            // A gap counts even among the messages that came while the backup ran.
            let lost = max(flow.lost(accepted: accepted), UInt64(flow.missing.count))
            if lost + flow.duplicates + flow.outOfOrder > 0 {
                return "sender \(sender): lost \(lost), twice \(flow.duplicates), out of order \(flow.outOfOrder)"
            }
        }
        return told.deleted.first { !deleted.contains($0) }.map {
            "the deleted message \($0.seq) of \($0.conversation) is back"
        }
    }

    private static func withClient<Value>(of cluster: LocalCluster, _ body: (DataClient) async throws -> Value)
        async throws -> Value
    {
        let endpoints: @Sendable () -> [AdminEndpoint] = { cluster.nodes.indices.map(cluster.adminEndpoint) }
        do {
            return try await DataClient.with(endpoints, bytesPerSecond: 8e6, expectsCluster: true, body)
        } catch let failure as Failure {
            throw ClusterFailure("backup: \(failure.message)")
        }
    }
}
