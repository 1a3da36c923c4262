internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
package import RoostNode
internal import RoostStorage

/// `roost restore`: makes one node the only voter of a new cluster. The others start blank and are filled, as they are
/// after `roost recover`.
package struct Restore {
    private let store: BackupStore
    private let chain: ArraySlice<BackupManifest>
    package let manifest: BackupManifest

    /// - Parameter number: nil for the newest backup.
    package init(from store: BackupStore, number: Int? = nil) async throws {
        let all = try await store.manifests(through: number).all
        guard let manifest = all.last(where: { $0.number == number ?? all.count }) else {
            let found = all.isEmpty ? "no finished backup" : "only the backups 1 to \(all.count)"
            throw NodeRunError(.noInput, "\(store.location) has \(found)")
        }
        self.store = store
        self.manifest = manifest
        chain = all.filter { $0.number <= manifest.number }.chain
    }

    /// Passes on a partition's entries, an object at a time. Checksums do not show that they form a log.
    private func readLog(of partition: PartitionID, _ body: ([RaftEntry]) throws -> Void) async throws {
        let number = Int(partition.value)
        let (segments, log) = (chain.flatMap { $0.logs[number].segments }, manifest.logs[number])
        let broken = NodeRunError(.damaged, "the backup is damaged: the log of partition \(partition) is inconsistent")
        var (index, term) = (UInt64(0), UInt64(0))
        for name in segments + log.prerequisites {
            let bytes = ByteBuffer(bytes: try await store.object(name))
            guard let entries = try? LogPage.decoded(bytes).entries else { throw broken }
            for entry in entries {
                guard index < log.lastIndex ? entry.index == index + 1 : entry.index > index,
                    (term..<1 << 62).contains(entry.term), entry.kind != .configuration
                else { throw broken }
                guard entry.kind != .command || entry.stamped != nil else {
                    throw NodeRunError(.configuration, "the backup was made by a newer version of roost: use that one")
                }
                (index, term) = (entry.index, entry.term)
            }
            try body(entries)
        }
        guard index >= log.lastIndex else { throw broken }
    }

    /// Reads every object of the backup.
    package func check() async throws {
        for partition in manifest.cluster.partitionIDs { try await readLog(of: partition) { _ in } }
        for name in chain.flatMap({ $0.blobs.values.joined() }) { _ = try await store.object(name) }
    }

    package func write(to own: ClusterConfig.Node, of config: ClusterConfig) async throws {
        guard config.partitions == manifest.cluster.partitions else {
            throw NodeRunError(
                .configuration,
                "set \"partitions\": \(manifest.cluster.partitions) in the cluster file, as in the backup's cluster")
        }
        let directory = own.dataDirectory
        do {
            if Self.isUnfinished(in: directory) {
                // Fails if the other restore is still running.
                try SQLiteStore.openOrSetAside(directory: directory).store.close()
                Self.clear(directory)
            }
            for node in config.nodes where node.host == own.host { try Self.requireEmpty(node.dataDirectory) }
            // First of all, so that no node starts with what is left if this process is killed.
            try FileManager.default.createDirectory(
                atPath: directory, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            DataDirectory.condemn(directory, reason: Self.unfinished)
            let database = try SQLiteStore(directory: directory)
            do {
                try await fill(database, own, config)
                try database.close()
                try DataDirectory.pardon(directory)
            } catch {
                try? database.close()
                Self.clear(directory)
                throw error
            }
        } catch let error as StoreError {
            throw NodeRunError.opening(error, directory: directory)
        } catch {
            throw NodeRunError(accessing: "data_dir \(directory)", error)
        }
    }

    private func fill(_ database: SQLiteStore, _ own: ClusterConfig.Node, _ config: ClusterConfig) async throws {
        var generator = SystemRandomNumberGenerator()
        let me = RaftPeer(node: own.id, store: StoreID(generator.next()))
        // The stores that it names for the other nodes never existed, so their real ones join as learners.
        let members = config.nodes.sorted { $0.id < $1.id }.map {
            FoundingMember(
                node: $0.id, store: $0.id == own.id ? me.store : StoreID(generator.next()), address: $0.peerAddress)
        }
        let record = FoundingRecord(
            clusterID: .version4(using: &generator), cluster: config.cluster, configurationHash: config.foundingHash,
            partitions: manifest.cluster.partitions, replication: UInt16(config.replication), members: members)
        try database.saveFacts(NodeFacts(store: me.store, epoch: 1, founded: record))

        let objects = chain.blobs
        for partition in manifest.cluster.partitionIDs {
            var replay = LogReplay(
                partition, of: config.partitions, into: database, cacheBytes: config.durability.cacheBytes)
            try await readLog(of: partition) { try replay.append($0) }
            try replay.end(voter: me)
            for archive in ServerFeature.archives {
                try await archive.restore(
                    replay, of: config.partitions, from: store, objects: objects, in: own.dataDirectory)
            }
        }
    }

    // MARK: The data directory

    private static let unfinished = "roost restore did not finish"

    static func isUnfinished(in directory: String) -> Bool { DataDirectory.condemned(directory) == unfinished }

    private static func clear(_ directory: String) {
        for path in contents(of: directory) { try? FileManager.default.removeItem(atPath: path) }
    }

    /// Everything but what an operator prepares: certificates, mounted disks, and a link to the disk for attachments.
    private static func contents(of directory: String) -> [String] {
        let prepared = ServerFeature.archives.map(\.folder)
        return ([directory] + prepared.map { "\(directory)/\($0)" }).flatMap { folder in
            ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted()
                .filter { !(["tls", "lost+found"] + prepared).contains($0) }.map { "\(folder)/\($0)" }
        }
    }

    private static func requireEmpty(_ directory: String) throws {
        guard !contents(of: directory).isEmpty else { return }
        throw NodeRunError(
            .cannotCreate, "data_dir \(directory) is not empty: stop its node and move the directory away")
    }
}
