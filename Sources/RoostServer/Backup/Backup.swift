internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostProtocol

/// `roost backup`: copies the committed logs and the attachments of a running cluster. Decision 18 explains the order.
package struct Backup {
    private let client: DataClient
    private let store: BackupStore
    package private(set) var manifest: BackupManifest
    private var blobs = BlobCopies()
    private var copies: [LogCopy]

    /// Attachments that were left out because the cluster could not supply them.
    package var unreadable: Set<String> { blobs.unreadable }

    /// - Parameter isFull: copy everything again, even if there is a backup to build on.
    package static func take(from client: DataClient, to store: BackupStore, isFull: Bool = false) async throws
        -> Backup
    {
        let (earlier, latest) = try await store.manifests()
        let cluster = try await client.begin("backup")
        if let other = earlier.last?.cluster.name, other != cluster.name {
            throw NodeRunError(
                .cannotCreate, "\(store.location) has backups of the cluster \(other): use another place")
        }
        var backup = Backup(
            client: client, store: store,
            manifest: BackupManifest(number: earlier.count + 1, previous: latest, isFull: true, cluster: cluster),
            copies: cluster.partitionIDs.map { LogCopy(partition: $0, client: client, store: store) })
        if !isFull { try await backup.build(on: earlier.chain) }
        try await backup.copy()
        try await store.commit(backup.manifest)
        if backup.unreadable.isEmpty { try? await client.noteBackup() }
        return backup
    }

    /// Does nothing if the cluster has gone back in time since the last backup.
    private mutating func build(on chain: ArraySlice<BackupManifest>) async throws {
        guard let last = chain.last, last.cluster == manifest.cluster else { return }
        let matches = try await concurrently(Array(zip(copies, last.logs)), width: 4) { try await $0.0.continues($0.1) }
        guard !matches.contains(false) else { return }
        for (number, log) in zip(copies.indices, last.logs) {
            copies[number].log = BackupManifest.Log(lastIndex: log.lastIndex, lastMark: log.lastMark)
        }
        blobs.copied = Set(chain.blobs.keys)
        manifest.isFull = false
    }

    private mutating func copy() async throws {
        // The bulk first, then what came meanwhile, so that the logs can be cut almost at once.
        try await copyBlobs()
        for atOnce in [2, 8] {
            try await eachLog(atOnce: atOnce) {
                try await $0.catchUp()
                // Or a thousand partitions would each hold most of an object in memory.
                $0.log.segments += try await $0.flush(above: BackupStore.objectBytes / 16)
            }
        }
        manifest.moment = Timestamps.rfc3339(Date().microseconds)
        try await eachLog(atOnce: 32) { try await $0.catchUp() }
        try await copyBlobs()
        try await eachLog(atOnce: 8) { [blobs] in try await $0.finish(blobs: blobs.copied) }
        manifest.logs = copies.map(\.log)
        manifest.blobs = blobs.added
        manifest.bytes = copies.reduce(blobs.bytes) { $0 + $1.bytes }
    }

    private mutating func eachLog(atOnce: Int, _ body: @escaping @Sendable (inout LogCopy) async throws -> Void)
        async throws
    {
        copies = try await concurrently(copies, width: atOnce) {
            var copy = $0
            try await body(&copy)
            return copy
        }
    }

    private mutating func copyBlobs() async throws {
        for archive in ServerFeature.archives {
            try await archive.backUp(manifest.cluster.partitionIDs, from: client, to: store, into: &blobs)
        }
    }
}

/// One partition's log on its way into a backup.
private struct LogCopy: Sendable {
    let partition: PartitionID
    let client: DataClient
    let store: BackupStore
    var log = BackupManifest.Log()
    var bytes = 0
    var unwritten = LogPage()

    func continues(_ earlier: BackupManifest.Log) async throws -> Bool {
        guard earlier.lastIndex > 0 else { return true }
        do {
            let page = try await client.ask(LogRead(after: earlier.lastIndex - 1), of: partition)
            return page.entries.first.map(Self.mark) == earlier.lastMark
        } catch let refusal as DataClient.Refusal where refusal.status == 400 {
            return false
        }
    }

    private static func mark(of entry: RaftEntry) -> Int64 { entry.stamped?.stamp ?? Int64(clamping: entry.term) }

    mutating func catchUp() async throws {
        var page = LogPage()
        while !page.isLast {
            page = try await client.ask(LogRead(after: log.lastIndex), of: partition)
            if let last = page.entries.last { (log.lastIndex, log.lastMark) = (last.index, Self.mark(of: last)) }
            unwritten.entries += page.entries
            log.segments += try await flush(above: BackupStore.objectBytes)
        }
    }

    /// Another log may have been cut later than this one, and have messages whose sender or blob is recorded beyond
    /// this cut. Accounts and blobs depend on nothing else in the log, so their entries can be taken on their own.
    mutating func finish(blobs: Set<String>) async throws {
        log.segments += try await flush(above: 0)
        var page = LogPage()
        while !page.isLast {
            page = try await client.ask(LogRead(after: page.entries.last?.index ?? log.lastIndex), of: partition)
            unwritten.entries += page.entries.filter { entry in
                guard let command = entry.stamped?.command else { return false }
                return command.as(AccountRecord.self) != nil
                    || ServerFeature.archives.contains { $0.isPrerequisite(command, given: blobs) }
            }
            log.prerequisites += try await flush(above: page.isLast ? 0 : BackupStore.objectBytes)
        }
    }

    /// Returns the name of the new object, if there was enough to write.
    mutating func flush(above threshold: Int) async throws -> [String] {
        guard unwritten.entries.reduce(0, { $0 + $1.payload.readableBytes + 8 }) > threshold else { return [] }
        let data = Data(unwritten.encoded.readableBytesView)
        unwritten = LogPage()
        bytes += data.count
        return [try await store.add(data)]
    }
}
