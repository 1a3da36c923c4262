internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostStorage

/// Backs up, restores, exports and imports the data that a feature keeps outside the log, such as uploaded files. Each
/// item of such data is a *blob*, and has a UUID. A backup stores a blob's bytes in one or more *objects*.
protocol BlobArchive: Sendable {
    /// The name of the blobs' folder in a data directory. An operator may create it beforehand, as a link to another
    /// disk.
    var folder: String { get }

    /// Copies a partition's blobs into a backup. Returns the blobs that `copies` has not saved yet, or that have
    /// changed since it saved them.
    func backUp(_ partition: PartitionID, from: DataClient, into copies: inout BlobCopies) async throws -> [SavedBlob]
    /// Makes the blobs' records in a restored partition agree with the blobs in the backup, which were saved before and
    /// after the partition's snapshot.
    func reconcile(_ replay: inout LogReplay, with blobs: [SavedBlob]) throws
    /// Writes the blobs of a restored partition into the data directory.
    /// - Parameter objects: the objects of each blob in the backup, by the blob's id.
    func restore(
        _ replay: LogReplay, of partitions: Int, from: BackupStore, objects: [String: [ObjectName]], in: String
    ) async throws

    func export(_ files: [FileID], from client: DataClient, to directory: String, unreadable: inout Set<String>)
        async throws
    /// Uploads the files of an imported message. It must be called before the message itself is imported.
    func `import`(_ files: [Attachment], for use: FileUse, by owner: UserID, line: Int, in job: Import) async throws
}

/// The description of one blob in a backup.
struct SavedBlob: Sendable, Equatable, WireRecord {
    var id: String
    /// The objects that hold the blob's bytes, or nil if the cluster could not supply them.
    var objects: [ObjectName]?
    /// The commands that create the blob's record in a partition that lacks it.
    var commands: [Command]

    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.objects, $0.commands) }, Self.init) }
}

/// Tracks the blobs of one partition, by their ids, while they are copied into a backup.
struct BlobCopies {
    var writer: ObjectWriter
    /// The blobs in the earlier backup that this one builds on.
    var earlier: [String: SavedBlob]
    /// The blobs that this backup has saved so far.
    var saved: [String: SavedBlob]
    /// The ids of the blobs, in any partition, that were left out because the cluster could not supply them.
    var unreadable: Set<String>
    var newCount = 0
}
