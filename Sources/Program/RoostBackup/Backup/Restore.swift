internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
package import RoostNode
internal import RoostStorage
internal import RoostSystem

/// `roost restore`: makes one node the only voter of a new cluster. The others start blank and are filled, as they are
/// after `roost recover`.
package struct Restore {
    private let store: BackupStore
    package let manifest: BackupManifest
    private let contents: any BackupContents

    /// - Parameter number: nil for the newest backup.
    package init(from store: BackupStore, number: Int? = nil) async throws {
        self.store = store
        manifest = try await store.manifest(numbered: number)
        if let increment = manifest.increment {
            contents = try await LogBackup(endingWith: increment, in: store)
        } else {
            contents = SnapshotBackup(store: store, parts: manifest.parts)
        }
    }

    /// Reads every object of the backup.
    package func check() async throws { try await contents.check() }

    /// Returns what the operator must know about the credentials in the backup.
    /// - Parameter takesOver: whether the new cluster replaces the old one at once, instead of being a rehearsal.
    @discardableResult
    package func write(to own: ClusterConfig.Node, of config: ClusterConfig, takesOver: Bool = false) async throws
        -> [String]
    {
        guard config.partitions == manifest.cluster.partitions else {
            throw NodeRunError(
                .configuration,
                "set \"partitions\": \(manifest.cluster.partitions) in the cluster file, as in the backup's cluster")
        }
        let directory = own.dataDirectory
        do {
            if DataDirectory.hasUnfinishedRestore(in: directory) {
                // Fails if the other restore is still running.
                try SQLiteStore.openOrSetAside(directory: directory).store.close()
                Self.clear(directory)
            }
            for node in config.nodes where node.host == own.host { try Self.requireEmpty(node.dataDirectory) }
            // First of all, so that no node starts with what is left if this process is killed.
            try FileManager.default.createDirectory(
                atPath: directory, withIntermediateDirectories: true, attributes: [.posixPermissions: 0o700])
            DataDirectory.condemn(directory, reason: DataDirectory.unfinishedRestore)
            let database = try SQLiteStore(directory: directory)
            do {
                let notes: [String] = try await fill(database, own, config, takesOver: takesOver)
                try database.close()
                try DataDirectory.pardon(directory)
                return notes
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

    private func fill(
        _ database: SQLiteStore, _ own: ClusterConfig.Node, _ config: ClusterConfig, takesOver: Bool
    ) async throws -> [String] {
        var generator = SystemRandomNumberGenerator()
        let milliseconds = UInt64(max(0, Date().timeIntervalSince1970 * 1_000))
        let hasSnapshots = manifest.increment == nil
        let facts = NodeFacts(
            restoring: manifest.cluster.uuid, at: milliseconds, to: own.id, of: config,
            speaks: UInt16(BackupManifest.format), takesOver: takesOver, using: &generator)
        let me = RaftPeer(node: own.id, store: facts.store)
        try database.saveFacts(facts)

        var credentials = RestoredCredentials()
        for partition in manifest.cluster.partitionIDs {
            try await contents.install(partition, into: database, voter: me)
            var replay = try LogReplay(
                partition, of: config.partitions, into: database, cacheBytes: config.durability.cacheBytes)
            let objects = try await contents.complete(&replay)
            if let ring = facts.ring, partition == 0 { try replay.apply([Command(ring)]) }
            try credentials.review(&replay)
            if hasSnapshots {
                // Running clients hold the lost profiles, and would keep them for their higher revisions.
                try replay.changeAccounts { [Command(ChangeAccountCommand($0.user, .raiseRevision(milliseconds)))] }
            }
            try replay.end(voter: me)
            for archive in blobArchives {
                try await archive.restore(
                    replay, of: config.partitions, from: store, objects: objects, in: own.dataDirectory)
            }
        }
        return credentials.notes(listingLive: takesOver)
    }

    // MARK: The data directory

    private static func clear(_ directory: String) {
        for path in contents(of: directory) { try? FileManager.default.removeItem(atPath: path) }
    }

    /// Everything but the node's admin token and what an operator prepares: certificates, mounted disks, and a link to
    /// the disk for attachments.
    private static func contents(of directory: String) -> [String] {
        let prepared = blobArchives.map(\.folder)
        return ([directory] + prepared.map { "\(directory)/\($0)" }).flatMap { folder in
            ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted()
                .filter { !(["tls", "lost+found", DataDirectory.adminToken] + prepared).contains($0) }.map {
                    "\(folder)/\($0)"
                }
        }
    }

    private static func requireEmpty(_ directory: String) throws {
        guard !contents(of: directory).isEmpty else { return }
        throw NodeRunError(
            .cannotCreate, "data_dir \(directory) is not empty: stop its node and move the directory away")
    }
}

/// What one backup has, in one of the formats.
protocol BackupContents: Sendable {
    func check() async throws
    /// Writes the partition's snapshot, if it has one.
    func install(_ partition: PartitionID, into database: SQLiteStore, voter: RaftPeer) async throws
    /// Applies what follows that. Returns the objects of the partition's blobs, by their ids.
    func complete(_ replay: inout LogReplay) async throws -> [String: [ObjectName]]
}
