internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostStorage
internal import RoostSystem

/// Reads a backup of format 2 or later, which has a snapshot of each partition.
struct SnapshotBackup: BackupContents {
    let store: BackupStore
    let parts: [BackupManifest.Part]

    func check() async throws {
        for part in parts {
            for name in part.snapshot { _ = try await piece(name) }
            for name in part.accounts { _ = try await store.list(name, of: AccountRecord.self) }
            for name in try await blobs(of: part).byID.values.flatMap({ $0.objects ?? [] }) {
                _ = try await store.object(name)
            }
        }
    }

    func install(_ partition: PartitionID, into database: SQLiteStore, voter: RaftPeer) async throws {
        let part = parts[Int(partition.value)]
        let broken = NodeRunError(.damaged, "the backup is damaged: partition \(partition) is inconsistent")
        let header = SnapshotHeader(
            partition: partition, base: RaftBase(index: part.index, term: part.term), lastStamp: part.lastStamp,
            pieces: UInt32(clamping: part.snapshot.count), digest: 0)
        guard var restore = try SnapshotRestore(header, into: database, voter: voter) else { throw broken }
        for name in part.snapshot {
            guard try restore.add(await piece(name)) else { throw broken }
        }
        try restore.finish()
    }

    func complete(_ replay: inout LogReplay) async throws -> [String: [ObjectName]] {
        let part = parts[Int(replay.state.partition.value)]
        for name in part.accounts { try replay.add(lateAccounts: await store.list(name, of: AccountRecord.self)) }
        let blobs = try await blobs(of: part)
        for archive in blobArchives { try archive.reconcile(&replay, with: blobs) }
        return blobs.byID.compactMapValues(\.objects)
    }

    private func piece(_ name: ObjectName) async throws -> SnapshotPiece {
        let bytes = ByteBuffer(bytes: try await store.object(name))
        do { return try SnapshotPiece.decoded(bytes) } catch {
            // The checksum has shown that the piece is not damaged, so it must be in a newer format.
            throw NodeRunError(.configuration, "the backup was made by a newer version of roost: use that one")
        }
    }

    private func blobs(of part: BackupManifest.Part) async throws -> [SavedBlob] {
        var blobs: [SavedBlob] = []
        for name in part.blobs { blobs += try await store.list(name) }
        return blobs
    }
}
