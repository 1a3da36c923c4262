internal import Foundation
internal import RoostChat
internal import RoostCore
internal import RoostProtocol
internal import RoostSystem

/// `roost backup`: copies a snapshot of each partition of a running cluster, and the attachments. Decision 18 explains
/// the order.
package struct Backup {
    /// What the cluster says of itself when a backup begins.
    private struct Source: Decodable {
        var name: String
        var id: String
        var partitions: UInt16
        var rehearsal: Bool?
    }

    private let client: DataClient
    private let store: BackupStore
    package private(set) var manifest: BackupManifest
    /// Attachments that were left out because the cluster could not supply them.
    package private(set) var unreadable: Set<String> = []
    /// What the cluster itself has lost to damage, and so could not give.
    package private(set) var losses: [String] = []
    private var copies: [PartitionCopy] = []

    /// - Parameter isFull: copy everything again, even if there is a backup to build on.
    package static func take(from client: DataClient, to store: BackupStore, isFull: Bool = false) async throws
        -> Backup
    {
        do {
            return try await attempt(from: client, to: store, isFull: isFull)
        } catch let error as NodeRunError where error.exitCode == NodeRunError.Code.unavailable.rawValue {
            guard let diagnosis = await client.diagnosis() else { throw error }
            throw NodeRunError(.unavailable, "\(error.message). \(diagnosis)")
        }
    }

    private static func attempt(from client: DataClient, to store: BackupStore, isFull: Bool) async throws -> Backup {
        let previous = try await store.newest()
        let last = if let previous { try await store.manifest(previous) } else { BackupManifest?.none }
        let source = try await client.begin("backup", as: Source.self)
        let cluster = DataClient.Cluster(name: source.name, id: source.id, partitions: source.partitions)
        if let last { try requireOwn(last, in: store, of: cluster, isRehearsal: source.rehearsal == true) }
        try await client.requireUpgraded()
        let earlier = isFull || last?.cluster != cluster ? [] : last?.parts ?? []
        var backup = Backup(
            client: client, store: store,
            manifest: BackupManifest(number: (last?.number ?? 0) + 1, isFull: earlier.isEmpty, cluster: cluster))
        do {
            try await backup.copy(buildingOn: earlier)
            try await store.commit(backup.manifest, after: previous)
        } catch let error as NodeRunError where error.exitCode != NodeRunError.Code.unavailable.rawValue {
            // A run that finished first may have pruned what this one was reading or writing.
            let hasRival = try? await store.newest().map { $0 != previous && $0 != backup.name }
            throw hasRival == true ? store.overtaken : error
        }
        if backup.unreadable.isEmpty, backup.losses.isEmpty { try? await client.noteBackup() }
        return backup
    }

    /// Refuses a destination whose newest backup belongs to another history. Otherwise a cluster that has lost its data,
    /// or a trial, would push the backups that matter out of `--keep`.
    private static func requireOwn(
        _ newest: BackupManifest, in store: BackupStore, of cluster: DataClient.Cluster, isRehearsal: Bool
    ) throws(NodeRunError) {
        let isReplaced =
            newest.cluster.name == cluster.name && ClusterLineage.replaces(cluster.uuid, newest.cluster.uuid)
        if newest.cluster == cluster || isReplaced && !isRehearsal { return }
        let remedy =
            isReplaced
            ? "This cluster is a rehearsal. If it replaces that one, run `roost take-over`."
            : "If this cluster has lost its data, stop it, move its data directories away, and run "
                + "`roost restore --from \(store.location)`."
        throw NodeRunError(
            .cannotCreate,
            "nothing was written, because \(store.location) belongs to another cluster: \"\(newest.cluster.name)\", whose "
                + "newest backup is of \(newest.moment). \(remedy) Otherwise choose another destination")
    }

    private var name: ObjectName? { try? ObjectName(of: manifest.json, in: manifest.number) }

    private mutating func copy(buildingOn earlier: [BackupManifest.Part]) async throws {
        copies = manifest.cluster.partitionIDs.map { partition in
            PartitionCopy(
                partition, from: client, to: store, in: manifest.number,
                earlier: earlier.isEmpty ? .init() : earlier[Int(partition.value)])
        }
        try await copyBlobs()
        manifest.moment = Timestamps.rfc3339(Date().microseconds)
        // A snapshot is closed if it waits a minute for its turn at the rate.
        try await eachPartition(atOnce: client.bytesPerSecond < 1e5 ? 1 : 3) { try await $0.copySnapshot() }
        try await eachPartition(atOnce: 8) { try await $0.copyNewAccounts() }
        try await copyBlobs()
        losses = try await client.losses()
        // It is asked last, because the upgrade may have been finished during the backup.
        manifest.format = min(manifest.format, Int(try await client.spokenVersion()))
        manifest.parts = copies.map(\.part)
        manifest.bytes = copies.reduce(0) { $0 + $1.writer.bytes }
    }

    private mutating func eachPartition(
        atOnce: Int, _ body: @escaping @Sendable (inout PartitionCopy) async throws -> Void
    ) async throws {
        copies = try await concurrently(copies, width: atOnce) {
            var copy = $0
            try await body(&copy)
            return copy
        }
    }

    /// One partition at a time, so that only its list is in memory.
    private mutating func copyBlobs() async throws {
        for place in copies.indices { manifest.newBlobs += try await copies[place].copyBlobs(unreadable: &unreadable) }
    }
}
