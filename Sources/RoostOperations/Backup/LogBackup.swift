internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostServer
internal import RoostStorage

/// The manifest of format 1, which version 1.0 writes: what one backup adds to the logs of those before it.
struct LogIncrement: Decodable {
    struct Log: Decodable {
        /// Objects with the next entries.
        var segments: [ObjectName]
        var lastIndex: UInt64
        /// Objects with later entries that other partitions may depend on. They count only for this backup.
        var prerequisites: [ObjectName]
    }

    var number: Int
    /// The manifest of the backup before.
    var previous: ObjectName?
    var isFull: Bool
    var cluster: DataClient.Cluster
    var moment: String
    /// By partition.
    var logs: [Log]
    /// The objects of each new attachment, by its id.
    var files: [String: [ObjectName]]
    var bytes: Int

    var manifest: BackupManifest {
        BackupManifest(
            format: 1, number: number, isFull: isFull, cluster: cluster, moment: moment, bytes: bytes,
            newBlobs: files.count, increment: self)
    }
}

/// Reads a backup of format 1.
struct LogBackup: BackupContents {
    private let store: BackupStore
    private let last: LogIncrement
    /// From a full backup to `last`.
    private let chain: [LogIncrement]
    private let blobs: [String: [ObjectName]]

    init(endingWith last: LogIncrement, in store: BackupStore) async throws {
        var chain = [last]
        var first = last
        while !first.isFull {
            guard let name = first.previous, let before = try await store.manifest(name).increment,
                before.number == first.number - 1, before.cluster == first.cluster
            else { throw NodeRunError(.damaged, "the backup is damaged: backup \(first.number) builds on none") }
            chain.append(before)
            first = before
        }
        self.store = store
        self.last = last
        self.chain = chain.reversed()
        blobs = Dictionary(chain.flatMap { $0.files.map { ($0, $1) } }) { newer, _ in newer }
    }

    func check() async throws {
        for partition in last.cluster.partitionIDs { try await readLog(of: partition) { _ in } }
        for name in blobs.values.joined() { _ = try await store.object(name) }
    }

    func install(_ partition: PartitionID, into database: SQLiteStore, voter: RaftPeer) {}

    /// The replay strips the text of messages which were deleted after an earlier backup had copied them.
    func complete(_ replay: inout LogReplay) async throws -> [String: [ObjectName]] {
        try await readLog(of: replay.state.partition) { try replay.append($0) }
        return blobs
    }

    /// Passes on a partition's entries, an object at a time. Checksums do not show that they form a log.
    private func readLog(of partition: PartitionID, _ body: ([RaftEntry]) throws -> Void) async throws {
        let number = Int(partition.value)
        let segments = chain.flatMap { $0.logs[number].segments }
        let log = last.logs[number]
        let broken = NodeRunError(.damaged, "the backup is damaged: the log of partition \(partition) is inconsistent")
        var index = UInt64(0)
        var term = UInt64(0)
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
}
