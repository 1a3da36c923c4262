internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostStorage
internal import RoostSystem

/// The manifest of a backup of format 1, which Roost 1.0 writes. It lists what this backup adds to the partitions' logs
/// in the backups before it. The data itself is in *objects*, which are files named by their hash.
struct LogIncrement: Decodable {
    struct Log: Decodable {
        /// The objects with the log entries that follow those of the previous backup.
        var segments: [ObjectName]
        var lastIndex: UInt64
        /// Objects with entries after `lastIndex` that other partitions may depend on. They are used only when this
        /// backup is restored, and not for later ones.
        var prerequisites: [ObjectName]
    }

    var number: Int
    /// The name of the previous backup's manifest.
    var previous: ObjectName?
    var isFull: Bool
    var cluster: DataClient.Cluster
    var moment: String
    /// One log for each partition, in the order of their numbers.
    var logs: [Log]
    /// The objects of each new attachment, by the attachment's id.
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
    /// The backups from the last full one up to `last`, oldest first.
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

    /// Replays the partition's whole log, and returns the objects of the attachments by their ids. The replay strips
    /// the text of messages that were deleted after an earlier backup had copied them.
    func complete(_ replay: inout LogReplay) async throws -> [String: [ObjectName]] {
        try await readLog(of: replay.state.partition) { try replay.append($0) }
        return blobs
    }

    /// Passes a partition's log entries to `body`, one object at a time. It checks their indexes and terms, because the
    /// objects' checksums do not show that the entries form a valid log.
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
                index = entry.index
                term = entry.term
            }
            try body(entries)
        }
        guard index >= log.lastIndex else { throw broken }
    }
}
