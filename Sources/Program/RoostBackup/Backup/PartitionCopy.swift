internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostStorage
internal import RoostSystem

/// Copies one partition into a backup: its snapshot, the accounts that have changed since the snapshot, and its blobs
/// (uploaded files).
struct PartitionCopy: Sendable {
    /// The most attempts to copy the snapshot. Each change of leader costs one attempt, and so does each replica that
    /// fails midway.
    private static let maxAttempts = 20

    private let partition: PartitionID
    private let client: DataClient
    /// The same partition in the earlier backup that this one builds on.
    private let earlier: BackupManifest.Part
    private var census = AccountCensus()
    private(set) var writer: ObjectWriter
    private(set) var part = BackupManifest.Part()

    init(
        _ partition: PartitionID, from client: DataClient, to store: BackupStore, in number: Int,
        earlier: BackupManifest.Part
    ) {
        self.partition = partition
        self.client = client
        self.earlier = earlier
        writer = ObjectWriter(store, in: number, sharing: earlier.snapshot + earlier.accounts)
    }

    // MARK: The snapshot

    mutating func copySnapshot() async throws {
        let index = try await client.ask(AppliedIndexRead(), of: partition)
        var expected = earlier.snapshot
        var source = SnapshotSource(partition, client)
        for _ in 0..<Self.maxAttempts {
            let header = try await source.open(from: index)
            let isWhole = try await copyPieces(of: header, at: source.replica, expecting: expected)
            do {
                _ = try await client.ask(CloseSnapshotRead(header), of: partition, at: source.replica)
            } catch is DataClient.Refusal {
                // A failure to close the snapshot is harmless, because it expires by itself.
            }
            part.index = header.base.index
            part.term = header.base.term
            part.lastStamp = header.lastStamp
            if isWhole { return }
            source.lost()
            expected = part.snapshot + expected.dropFirst(part.snapshot.count)
        }
        throw NodeRunError(
            .unavailable, "the replicas of partition \(partition) keep failing, or --rate is too low: see roost doctor")
    }

    /// Copies the pieces of a snapshot. Returns false if the replica loses the snapshot before all are copied.
    /// - Parameter expected: pieces that are already stored and may occur again, in their order. The node is told the
    ///   hash of the piece that is expected next, and does not send a piece that matches it.
    private mutating func copyPieces(
        of header: SnapshotHeader, at replica: DataClient.Replica, expecting expected: [ObjectName]
    ) async throws -> Bool {
        let places = Dictionary(zip(expected, 0...)) { first, _ in first }
        var next = 0
        part.snapshot = []
        census = AccountCensus()
        for number in 0..<header.pieces {
            let guess = census.isComplete && next < expected.count ? expected[next] : nil
            let read = SnapshotPieceRead(number, of: header)
            guard let data = try await client.piece(read, at: replica, unless: guess?.digest) else { return false }
            let name: ObjectName
            if let guess, data.isEmpty {
                name = guess
            } else {
                guard let piece = try? SnapshotPiece.decoded(ByteBuffer(bytes: data)) else {
                    throw NodeRunError(.software, "a snapshot cannot be decoded: use the same version as the nodes")
                }
                census.count(piece)
                name = try await writer.addShared(data)
            }
            part.snapshot.append(name)
            next = (name == guess ? next : places[name] ?? next) + 1
        }
        return true
    }

    // MARK: What other partitions depend on

    /// Copies the accounts that were created or deleted after this partition's snapshot. Call it after the snapshots of
    /// all partitions are copied, because a later snapshot may have messages of a user whom this one lacks.
    mutating func copyNewAccounts() async throws {
        try await copyNewDeletions()
        var page = [AccountRecord]()
        var found = [AccountRecord]()
        var isLast = false
        while !isLast {
            page = try await client.ask(AccountsRead(after: page.last?.user, limit: .max), of: partition)
            isLast = page.isEmpty
            found += census.newcomers(in: page, isLast: isLast)
            guard isLast || found.count >= 1_000 else { continue }
            part.accounts += try await writer.add(list: found)
            found = []
        }
    }

    /// Copies the accounts that were deleted after this partition's snapshot. Another partition's later snapshot may
    /// already show the cleanup of such an account.
    private mutating func copyNewDeletions() async throws {
        var next: DeletionsRead? = DeletionsRead(after: part.index)
        while let read = next {
            let found = try await client.ask(read, of: partition)
            part.accounts += try await writer.add(list: found.accounts)
            next = found.next
        }
    }

    /// Adds the partition's blobs that this backup lacks so far. Returns how many had to be fetched from the cluster.
    mutating func copyBlobs(unreadable: inout Set<String>) async throws -> Int {
        var known: [SavedBlob] = []
        for name in earlier.blobs {
            do {
                known += try await writer.store.list(name)
                writer.share(name)
            } catch let error as NodeRunError where error.exitCode == NodeRunError.Code.damaged.rawValue {
                // The earlier backup's list is damaged, so the blobs that it names are copied again.
            }
        }
        var saved: [SavedBlob] = []
        for name in part.blobs { saved += try await writer.store.list(name) }
        var copies = BlobCopies(writer: writer, earlier: known.byID, saved: saved.byID, unreadable: unreadable)
        for archive in blobArchives {
            let changed = try await archive.backUp(partition, from: client, into: &copies)
            part.blobs += try await copies.writer.add(list: changed)
        }
        writer = copies.writer
        unreadable = copies.unreadable
        return copies.newCount
    }
}

extension [SavedBlob] {
    var byID: [String: SavedBlob] { Dictionary(map { ($0.id, $0) }) { $1 } }
}
