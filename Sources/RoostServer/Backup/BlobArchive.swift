internal import RoostChat
internal import RoostCore
internal import RoostModel
internal import RoostStorage

/// The part in backups and exports of a feature that keeps bytes beside the log. Each such blob has a UUID.
protocol BlobArchive: Sendable {
    /// Its place in a data directory. An operator may prepare that, as a link to another disk.
    var folder: String { get }

    /// Adds those that `copies` lacks.
    func backUp(_ partitions: [PartitionID], from: DataClient, to: BackupStore, into copies: inout BlobCopies)
        async throws
    /// Whether a backup with these blobs takes the command from beyond the cut of its log.
    func isPrerequisite(_ command: Command, given copied: Set<String>) -> Bool
    /// Writes those that a replayed partition has.
    /// - Parameter objects: of each blob in the backup.
    func restore(_ replay: LogReplay, of partitions: Int, from: BackupStore, objects: [String: [String]], in: String)
        async throws

    func export(of message: Message, from client: DataClient, to directory: String) async throws
    /// Whether `import` makes such a command, so that `/admin/data` must take it.
    func imports(_ command: Command) -> Bool
    /// Before the message itself.
    func `import`(of send: SendCommand, line: Int, in job: Import) async throws
}

/// The blobs of a backup that is being taken, by their ids.
struct BlobCopies {
    /// In this backup and those that it builds on.
    var copied: Set<String> = []
    /// Left out because the cluster could not supply them.
    var unreadable: Set<String> = []
    /// The objects of those that this backup adds.
    var added: [String: [String]] = [:]
    var bytes = 0
}
