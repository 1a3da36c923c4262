internal import ArgumentParser
internal import Foundation
internal import RoostBackup
internal import RoostCluster
internal import RoostModel
internal import RoostNode

struct BackupCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "backup",
        abstract: "Back up a running cluster to a directory or to S3.",
        discussion: """
            One run at any node covers the whole cluster, attachments included. It copies only what is new since the \
            last backup in the same place. A place that has the backups of another cluster is refused.

            For S3 set AWS_REGION or AWS_ENDPOINT_URL_S3. Keys come from AWS_ACCESS_KEY_ID, AWS_SECRET_ACCESS_KEY and \
            AWS_SESSION_TOKEN, a web identity, ~/.aws/credentials, or the container's role.
            """)

    @Option(help: "A directory, or s3://bucket/prefix.")
    var to: String

    @Flag(help: "Copy everything again, instead of building on the last backup.")
    var full = false

    @Option(help: "Afterwards, remove all but this many of the newest backups (default: keep all).")
    var keep: Int?

    @OptionGroup var format: ReportFormat
    @OptionGroup var place: BackupPlaceOptions
    @OptionGroup var options: DataOptions

    func run() async throws {
        guard keep ?? 1 >= 1 else {
            throw Failure("--keep must be at least 1, which keeps only the new backup", .usage)
        }
        let store = try place.store(at: to, for: "--to")
        let backup = try await options.with(onlyReads: true, showing: "backing up") { client in
            // Whoever makes the regular backups in this place must be able to build on this one.
            let latest = to + "/latest"
            if !to.hasPrefix("s3://"), let owner = PlaceOwner(of: latest),
                owner.name == "roost" || FileManager.default.fileExists(atPath: latest)
            {
                try owner.become()
            }
            return try await Backup.take(from: client, to: store, isFull: full)
        }
        format.show(BackupReport(backup.manifest), [backup.manifest.summary])
        let subject = keep == nil ? "the backup" : "no older backup was removed, because this one"
        if let failure = Failure(subject, lacks: backup.unreadable, losses: backup.losses) { throw failure }
        guard let keep else { return }
        let removed = try await Pruning.keep(keep, through: backup.manifest, in: store)
        if !removed.isEmpty, !format.json { Console.out("older backups removed: \(removed.count)") }
    }
}

struct RestoreCommand: AsyncParsableCommand {
    static let configuration = CommandConfiguration(
        commandName: "restore",
        abstract: "Make a new cluster from a backup.",
        discussion: """
            Run this once, for one node of the cluster file. Then start all nodes, the others with empty data \
            directories: they are filled from this one. The nodes, their number and the replication may differ from \
            those of the old cluster.

            The new cluster is a rehearsal, which can run beside the old one, until you run `roost take-over`.
            """)

    @Option(help: "A directory, or s3://bucket/prefix.")
    var from: String

    @Option(help: "The number of the backup (default: the newest).")
    var backup: Int?

    @Option(help: "The node that gets the data (default: the first whose host is this machine).")
    var id: String?

    @Flag(help: "Replace the old cluster at once, without a rehearsal. The old one must be stopped for good.")
    var takeOver = false

    @Flag(help: "Only list the backups.")
    var list = false

    @Flag(help: "Only read the whole backup and compare its checksums.")
    var check = false

    @OptionGroup var format: ReportFormat
    @OptionGroup var place: BackupPlaceOptions
    @OptionGroup var config: ConfigOptions

    func run() async throws {
        try require(!takeOver || !list && !check, "--list and --check restore nothing: leave out --take-over")
        guard isFolder(from) != false else {
            throw Failure("\(from) is a file: give --from the directory that roost backup wrote to", .ioError)
        }
        var store = try place.store(at: from, for: "--from")
        let progress = TransferProgress(check ? "checking" : "restoring")
        if !list { store.onRead = { progress.add(bytes: $0) } }
        let restore = try await Restore(from: store, number: backup)
        let name = "backup \(restore.manifest.number) of \(restore.manifest.moment)"
        var report = BackupReport(restore.manifest)
        if list {
            try await showBackups(in: store)
        } else if check {
            try await restore.check()
            format.show(report, ["\(name) is intact"])
        } else {
            let config = try config.load()
            let own = try config.localNodes(id: id)[0]
            let owner = PlaceOwner(of: own.dataDirectory)
            let notes: [String] = try await restore.write(to: own, of: config, takesOver: takeOver)
            try owner?.take(own.dataDirectory)
            var lines = ["restored \(name) to \(own.dataDirectory): start \(own.id) now"]
            let others = config.nodes.filter { $0.id != own.id }.map(\.id.name).joined(separator: ", ")
            if !others.isEmpty { lines.append("start \(others) with empty data directories; do not restore there") }
            lines += notes
            if !takeOver {
                lines.append("\nThe cluster is a rehearsal, in which people can chat. \(Rehearsal.limits)")
                lines.append("If it replaces the old cluster, run this once it has started: roost take-over")
            }
            report.notes = lines.map { $0.trimmingCharacters(in: .newlines) }
            format.show(report, lines)
        }
    }

    private func showBackups(in store: BackupStore) async throws {
        let manifests = try await store.manifests()
        var reports: [BackupReport] = []
        var lines: [String] = []
        for manifest in manifests {
            let isOwn = manifests.last.map(manifest.isOfSameHistory) == true
            var report = BackupReport(manifest)
            report.isOfOtherCluster = !isOwn
            reports.append(report)
            lines.append(manifest.summary + (isOwn ? "" : ", of another cluster"))
        }
        format.show(reports, lines)
    }
}

/// A backup as `--json` shows it.
private struct BackupReport: Encodable {
    private enum CodingKeys: String, CodingKey {
        case number, time, full, bytes, notes
        case newAttachments = "new_attachments"
        case isOfOtherCluster = "other_cluster"
    }

    let number: Int
    let time: String
    let full: Bool
    let bytes: Int
    let newAttachments: Int
    var isOfOtherCluster: Bool?
    var notes: [String]?

    init(_ manifest: BackupManifest) {
        number = manifest.number
        time = manifest.moment
        full = manifest.isFull
        bytes = manifest.bytes
        newAttachments = manifest.newBlobs
    }
}

struct BackupPlaceOptions: ParsableArguments {
    @Flag(help: "Name the S3 bucket in the host instead of the path, as some providers require.")
    var bucketInHost = false

    func store(at location: String, for option: String) throws -> BackupStore {
        try BackupStore(
            location, for: option, bucketInHost: bucketInHost, environment: ProcessInfo.processInfo.environment)
    }
}

extension BackupManifest {
    fileprivate var summary: String {
        let size = bytes < 1_000_000 ? "\(bytes) bytes" : String(format: "%.2f MB", Double(bytes) / 1e6)
        return "backup \(number) of \(moment), \(isFull ? "full" : "incremental"): "
            + "\(size) written, new attachments: \(newBlobs)"
    }
}
