internal import Foundation
internal import NIOCore
internal import RoostConsensus
internal import RoostModel
package import RoostNode
internal import RoostProtocol
internal import RoostStorage

/// `roost restore`: makes one node the only voter of a new cluster. The others start blank and are filled, as they are
/// after `roost recover`.
package struct Restore {
    private let store: BackupStore
    private let chain: ArraySlice<BackupManifest>
    package let manifest: BackupManifest

    /// - Parameter number: nil for the newest backup.
    package init(from store: BackupStore, number: Int? = nil) async throws {
        let all = try await store.manifests().all
        guard let manifest = all.last(where: { $0.number == number ?? all.count }) else {
            let found = all.isEmpty ? "no finished backup" : "only the backups 1 to \(all.count)"
            throw NodeRunError(.noInput, "\(store.location) has \(found)")
        }
        self.store = store
        self.manifest = manifest
        chain = all.filter { $0.number <= manifest.number }.chain
    }

    private func segments(of partition: PartitionID) -> [String] {
        let number = Int(partition.value)
        return chain.flatMap { $0.logs[number].segments } + manifest.logs[number].prerequisites
    }

    /// Reads every object of the backup.
    package func check() async throws {
        for name in manifest.cluster.partitionIDs.flatMap(segments) + chain.flatMap({ $0.files.values.joined() }) {
            _ = try await store.object(name)
        }
    }

    package func write(to own: ClusterConfig.Node, of config: ClusterConfig) async throws {
        guard config.partitions == manifest.cluster.partitions else {
            throw NodeRunError(
                .configuration,
                "set \"partitions\": \(manifest.cluster.partitions) in the cluster file, as in the backup's cluster")
        }
        let directory = own.dataDirectory
        do {
            try Self.requireOwner(of: directory)
            for node in config.nodes where node.host == own.host { try Self.requireEmpty(node.dataDirectory) }
            let database = try SQLiteStore(directory: directory)
            do {
                // If this process is killed, no node will serve what it has left behind.
                DataDirectory.condemn(directory, reason: "roost restore did not finish")
                try await fill(database, own, config)
                try database.close()
                try DataDirectory.pardon(directory)
            } catch {
                try? database.close()
                for path in Self.contents(of: directory) { try? FileManager.default.removeItem(atPath: path) }
                throw error
            }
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

        let files = FileDirectory(own.dataDirectory + "/files", partitions: config.partitions, minFreeBytes: 0)
        let parts = Dictionary(chain.flatMap { $0.files.map { ($0, $1) } }) { $1 }
        for partition in manifest.cluster.partitionIDs {
            var replay = LogReplay(partition, of: config.partitions, into: database)
            for name in segments(of: partition) {
                try replay.append(LogPage.decoded(ByteBuffer(bytes: try await store.object(name))).entries)
            }
            try replay.end(voter: me)
            for file in replay.storedFiles {
                if let parts = parts[file.description] { try await restore(file, from: parts, in: files) }
            }
        }
    }

    /// The node passes the file on to its holders, or to the bucket.
    private func restore(_ file: FileID, from parts: [String], in directory: FileDirectory) async throws {
        var draft = try await directory.makeDraft(size: 0)
        for name in parts {
            var bytes = ByteBuffer(bytes: try await store.object(name))
            while bytes.readableBytes > 0,
                let block = bytes.readSlice(length: min(bytes.readableBytes, FileDirectory.blockSize))
            {
                try await directory.append(block, to: &draft)
            }
        }
        try await directory.keep(draft, as: file)
    }

    // MARK: The data directory

    /// Everything but what an operator prepares: certificates, mounted disks, and a link to the disk for attachments.
    private static func contents(of directory: String) -> [String] {
        [directory, directory + "/files"].flatMap { folder in
            ((try? FileManager.default.contentsOfDirectory(atPath: folder)) ?? []).sorted()
                .filter { !["tls", "files", "lost+found"].contains($0) }.map { "\(folder)/\($0)" }
        }
    }

    private static func requireEmpty(_ directory: String) throws {
        guard !contents(of: directory).isEmpty else { return }
        throw NodeRunError(
            .cannotCreate, "data_dir \(directory) is not empty: stop its node and move the directory away")
    }

    /// A node could not open what root has written.
    private static func requireOwner(of directory: String) throws {
        guard geteuid() == 0 else { return }
        let parent = URL(fileURLWithPath: directory).deletingLastPathComponent().path
        let found = [directory, parent].compactMap { try? FileManager.default.attributesOfItem(atPath: $0) }.first
        guard let owner = found?[.ownerAccountName] as? String, owner != "root" else { return }
        throw NodeRunError(.cannotCreate, "data_dir \(directory) belongs to \(owner): run this with sudo -u \(owner)")
    }
}

/// Writes and applies a log as a replica would. That strips the text of messages which were deleted after an earlier
/// backup had copied them.
private struct LogReplay {
    private let database: SQLiteStore
    private var state: PartitionState
    private(set) var storedFiles: Set<FileID> = []

    init(_ partition: PartitionID, of partitions: Int, into database: SQLiteStore) {
        self.database = database
        state = PartitionState(partition: partition, limits: StateLimits(partitions: partitions))
    }

    mutating func append(_ entries: [RaftEntry]) throws {
        // Prerequisites were picked out of the log, and move up.
        let entries = zip((state.appliedIndex + 1)..., entries).map {
            RaftEntry(index: $0, term: $1.term, kind: $1.kind, payload: $1.payload)
        }
        var output = ApplyOutput()
        for entry in entries {
            if let stamped = entry.stamped {
                state.apply(index: entry.index, term: entry.term, stamped, known: database, into: &output)
            } else if entry.kind == .command {
                throw NodeRunError(.configuration, "the backup was made by a newer version of roost: use that one")
            } else {
                state.pass(index: entry.index, term: entry.term)
            }
        }
        for case .file(let record) in output.changes {
            if record.stage == .stored { storedFiles.insert(record.id) } else { storedFiles.remove(record.id) }
        }
        try database.commit([
            PartitionWrite(
                partition: state.partition, hardState: RaftHardState(term: state.appliedTerm), entries: entries,
                changes: output.changes, appliedIndex: state.appliedIndex, lastStamp: state.lastStamp)
        ])
        state.stateDurable(through: state.appliedIndex)
    }

    mutating func end(voter: RaftPeer) throws {
        let payload = RaftConfiguration(voters: [voter]).encoded
        try append([RaftEntry(index: 0, term: state.appliedTerm + 1, kind: .configuration, payload: payload)])
    }
}
