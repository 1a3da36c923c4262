import Foundation
package import NIOCore
package import RoostChat
package import RoostCore
import Synchronization

/// The snapshots of partitions that other nodes or a backup are currently reading from this node.
///
/// Several readers may share a snapshot, and their calls may arrive twice, so readers are not counted. Instead, a
/// snapshot expires when it has not been used for a while. Times are in microseconds.
struct OpenSnapshots {
    typealias Made = (header: SnapshotHeader, spool: Spool)

    private struct Snapshot {
        var header: SnapshotHeader
        var spool: Spool
        var usedAt: Int64
        /// Whether a reader has finished with the snapshot, and no reader has used it since.
        var isClosed = false

        func isOver(at now: Int64) -> Bool { abs(now - usedAt) > (isClosed ? 5_000_000 : 60_000_000) }

        /// Returns whether the snapshot may be dropped to make room for a new one. An idle snapshot may be dropped,
        /// because a reader that has crashed never closes it. Even at the lowest transfer rate that can be configured,
        /// a live reader comes back every 16 seconds.
        func givesWay(at now: Int64) -> Bool { isClosed || abs(now - usedAt) > 20_000_000 }
    }

    /// The most snapshots that are open at once. A further reader has to ask again, unless an idle snapshot gives way.
    private static let maxOpen = 4
    /// After a full disk, no snapshot opens for this many microseconds, or until there is room.
    private static let pauseWithoutRoom: Int64 = 30_000_000
    /// The disk's free space must grow by this many bytes to count as room that somebody has made. Smaller changes
    /// happen by themselves.
    private static let slackBytes: Int = 1 << 20

    private var snapshots: [Snapshot] = []
    /// Whether a snapshot is being made. Only one is made at a time, so that the node keeps a reader thread for other
    /// work.
    private var isMaking = false
    /// The partitions whose snapshot did not fit on the disk beside other snapshots. They wait until those snapshots
    /// have ended.
    private var crowdedOut: Set<PartitionID> = []
    /// The partitions whose snapshot did not fit on the disk even alone. Each attempt fills the disk, which may stall
    /// the database's writer. So the next attempt waits for `pauseWithoutRoom`, unless space has been freed.
    private var tooLarge: [PartitionID: (error: StoreError, at: Int64, freeBytes: Int)] = [:]

    var isEmpty: Bool { snapshots.isEmpty }

    mutating func expire(at now: Int64) { snapshots.removeAll { $0.isOver(at: now) } }

    /// Returns the newest snapshot that `isWanted` accepts, and marks it as used.
    mutating func use(at now: Int64, where isWanted: (SnapshotHeader) -> Bool) -> Made? {
        expire(at: now)
        guard let place = snapshots.lastIndex(where: { isWanted($0.header) }) else { return nil }
        snapshots[place].usedAt = now
        snapshots[place].isClosed = false
        return (snapshots[place].header, snapshots[place].spool)
    }

    mutating func close(_ header: SnapshotHeader) {
        for place in snapshots.indices where snapshots[place].header == header { snapshots[place].isClosed = true }
    }

    mutating func remove(_ partition: PartitionID) { snapshots.removeAll { $0.header.partition == partition } }

    /// Asks for permission to make a snapshot. Returns false if too many snapshots are open, or another is being made.
    mutating func beginMaking(_ partition: PartitionID, at now: Int64, freeBytes: Int) throws(StoreError) -> Bool {
        if let last = tooLarge[partition], abs(now - last.at) < Self.pauseWithoutRoom,
            freeBytes < last.freeBytes + Self.slackBytes
        {
            throw last.error
        }
        guard !isMaking else { return false }
        if crowdedOut.contains(partition) {
            snapshots.removeAll { $0.givesWay(at: now) }
            guard snapshots.isEmpty else { return false }
            crowdedOut.remove(partition)
        }
        if snapshots.count >= Self.maxOpen {
            let place: Int? =
                snapshots.firstIndex(where: \.isClosed) ?? snapshots.firstIndex { $0.givesWay(at: now) }
            guard let place else { return false }
            snapshots.remove(at: place)
        }
        isMaking = true
        return true
    }

    /// Records the outcome of making a snapshot. Returns the snapshot's header, or nil if the caller should ask again
    /// later.
    mutating func endMaking(
        _ partition: PartitionID, _ outcome: Result<Made?, StoreError>, at now: Int64, freeBytes: Int
    )
        throws(StoreError) -> SnapshotHeader?
    {
        isMaking = false
        if case .failure(.full(let text)) = outcome {
            guard snapshots.isEmpty else {
                crowdedOut.insert(partition)
                return nil
            }
            tooLarge[partition] = (.full(text), now, freeBytes)
        }
        guard let made = try outcome.get() else { return nil }
        snapshots.removeAll { $0.header == made.header }
        snapshots.append(Snapshot(header: made.header, spool: made.spool, usedAt: now))
        return made.header
    }
}

extension SQLiteStore {
    package func openSnapshot(of partition: PartitionID, from index: UInt64) throws(StoreError) -> SnapshotHeader? {
        let now = wall()
        let open = snapshots.withLock { $0.use(at: now) { $0.partition == partition && $0.base.index >= index } }
        if let open { return open.header }
        guard distrusted.reason(partition) == nil, !hasSuspectPages, try appliedIndex(partition) >= index,
            try snapshots.withLock({ open throws(StoreError) in
                try open.beginMaking(partition, at: now, freeBytes: freeBytes)
            })
        else { return nil }
        let outcome = Result { () throws(StoreError) in try makeSnapshot(of: partition) }
        return try snapshots.withLock { open throws(StoreError) in
            try open.endMaking(partition, outcome, at: wall(), freeBytes: freeBytes)
        }
    }

    private var freeBytes: Int {
        let attributes = directory.flatMap { try? FileManager.default.attributesOfFileSystem(forPath: $0) }
        return (attributes?[.systemFreeSize] as? NSNumber)?.intValue ?? 0
    }

    private func makeSnapshot(of partition: PartitionID) throws(StoreError) -> OpenSnapshots.Made? {
        let spool = try Spool(directory: directory)
        return try readSnapshot { db in
            var export = SnapshotExport(db, partition, pieceBytes: pieceBytes, into: spool)
            let made = try export.run()
            // If a page has failed its checksum meanwhile, the snapshot is dropped, because a damaged key may have
            // hidden rows from the export.
            return hasSuspectPages ? nil : made
        }
    }

    package func snapshotPiece(_ number: UInt32, of snapshot: SnapshotHeader) throws(StoreError) -> ByteBuffer? {
        let now = wall()
        return try snapshots.withLock { $0.use(at: now) { $0 == snapshot } }?.spool.piece(Int(number))
    }

    package func closeSnapshot(_ snapshot: SnapshotHeader) { snapshots.withLock { $0.close(snapshot) } }

    /// Drops the snapshots that nobody uses, which frees their temporary files. Returns whether any snapshots are left.
    @discardableResult
    func expireSnapshots() -> Bool {
        let now = wall()
        return snapshots.withLock {
            $0.expire(at: now)
            return !$0.isEmpty
        }
    }
}
