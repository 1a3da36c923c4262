internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostServer
internal import RoostStorage

/// The part in backups and exports of a feature that keeps bytes beside the log. Each such blob has a UUID.
protocol BlobArchive: Sendable {
    /// Its place in a data directory. An operator may prepare that, as a link to another disk.
    var folder: String { get }

    /// Returns those of a partition that are new to `copies`, or have changed.
    func backUp(_ partition: PartitionID, from: DataClient, into copies: inout BlobCopies) async throws -> [SavedBlob]
    /// Makes the records in a partition's snapshot agree with the blobs that were saved before and after it.
    func reconcile(_ replay: inout LogReplay, with blobs: [SavedBlob]) throws
    /// Writes those that a restored partition has.
    /// - Parameter objects: of each blob in the backup.
    func restore(
        _ replay: LogReplay, of partitions: Int, from: BackupStore, objects: [String: [ObjectName]], in: String
    ) async throws

    func export(_ files: [FileID], from client: DataClient, to directory: String, unreadable: inout Set<String>)
        async throws
    /// Before the message itself.
    func `import`(_ files: [Attachment], for use: FileUse, by owner: UserID, line: Int, in job: Import) async throws
}

struct SavedBlob: Sendable, Equatable, WireRecord {
    var id: String
    /// Nil if the cluster could not supply its bytes.
    var objects: [ObjectName]?
    /// They bring its record into a partition that lacks it.
    var commands: [Command]

    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.objects, $0.commands) }, Self.init) }
}

/// The blobs of one partition on their way into a backup, by their ids.
struct BlobCopies {
    var writer: ObjectWriter
    /// In the backup that this one builds on.
    var earlier: [String: SavedBlob]
    /// In this backup so far.
    var saved: [String: SavedBlob]
    /// Left out because the cluster could not supply them, in any partition.
    var unreadable: Set<String>
    var newCount = 0
}
