internal import Foundation
internal import NIOCore
internal import RoostChat
internal import RoostCore
internal import RoostServer
internal import RoostStorage

/// One partition on its way into a backup.
struct PartitionCopy: Sendable {
    /// Each new leader costs one, and so does each replica that fails midway.
    private static let maxAttempts = 20

    private let partition: PartitionID
    private let client: DataClient
    /// In the backup that this one builds on.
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
                // The snapshot expires by itself.
            }
            (part.index, part.term, part.lastStamp) = (header.base.index, header.base.term, header.lastStamp)
            if isWhole { return }
            source.lost()
            expected = part.snapshot + expected.dropFirst(part.snapshot.count)
        }
        throw NodeRunError(
            .unavailable, "the replicas of partition \(partition) keep failing, or --rate is too low: see roost doctor")
    }

    /// Returns false if the snapshot is lost on the way.
    /// - Parameter expected: stored pieces that may come again, in their order. The node does not send the one that is
    ///   expected next.
    private mutating func copyPieces(
        of header: SnapshotHeader, at replica: DataClient.Replica, expecting expected: [ObjectName]
    ) async throws -> Bool {
        let places = Dictionary(zip(expected, 0...)) { first, _ in first }
        var next = 0
        (part.snapshot, census) = ([], AccountCensus())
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

    /// Call it after all snapshots: a later one may have messages of a user who is newer than this one.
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

    /// A later snapshot may show the cleanup of an account that this one still has.
    private mutating func copyNewDeletions() async throws {
        var next: DeletionsRead? = DeletionsRead(after: part.index)
        while let read = next {
            let found: Deletions = try await client.ask(read, of: partition)
            part.accounts += try await writer.add(list: found.accounts)
            next = found.next
        }
    }

    /// Adds those that it lacks so far. Returns how many had to be fetched.
    mutating func copyBlobs(unreadable: inout Set<String>) async throws -> Int {
        var known: [SavedBlob] = []
        for name in earlier.blobs {
            do {
                known += try await writer.store.list(name)
                writer.share(name)
            } catch let error as NodeRunError where error.exitCode == NodeRunError.Code.damaged.rawValue {
                // The blobs of that list are copied again.
            }
        }
        var saved: [SavedBlob] = []
        for name in part.blobs { saved += try await writer.store.list(name) }
        var copies = BlobCopies(writer: writer, earlier: known.byID, saved: saved.byID, unreadable: unreadable)
        for archive in blobArchives {
            let changed = try await archive.backUp(partition, from: client, into: &copies)
            part.blobs += try await copies.writer.add(list: changed)
        }
        (writer, unreadable) = (copies.writer, copies.unreadable)
        return copies.newCount
    }
}

extension [SavedBlob] {
    var byID: [String: SavedBlob] { Dictionary(map { ($0.id, $0) }) { $1 } }
}
