package import NIOCore
package import RoostChat
package import RoostCore
import Synchronization

/// The snapshots that can be read. Readers may share one, and their calls may come twice, so nobody counts them: a
/// snapshot ends when it has not been used for a while. Times are in microseconds.
struct OpenSnapshots {
    private struct Snapshot {
        var header: SnapshotHeader
        var spool: Spool
        var usedAt: Int64
        /// A reader is done with it, and none has come since.
        var isClosed = false

        func isOver(at now: Int64) -> Bool { abs(now - usedAt) > (isClosed ? 5_000_000 : 60_000_000) }
    }

    private static let maxOpen = 4

    private var snapshots: [Snapshot] = []
    /// One is made at a time, which leaves the other reader threads to the users.
    private var isMaking = false

    var isEmpty: Bool { snapshots.isEmpty }

    mutating func expire(at now: Int64) { snapshots.removeAll { $0.isOver(at: now) } }

    /// The newest that is wanted.
    mutating func use(at now: Int64, where isWanted: (SnapshotHeader) -> Bool) -> (
        header: SnapshotHeader, spool: Spool
    )? {
        expire(at: now)
        guard let place = snapshots.lastIndex(where: { isWanted($0.header) }) else { return nil }
        (snapshots[place].usedAt, snapshots[place].isClosed) = (now, false)
        return (snapshots[place].header, snapshots[place].spool)
    }

    mutating func close(_ header: SnapshotHeader) {
        for place in snapshots.indices where snapshots[place].header == header { snapshots[place].isClosed = true }
    }

    /// False if there is no room for another.
    mutating func beginMaking() -> Bool {
        guard !isMaking else { return false }
        if snapshots.count >= Self.maxOpen {
            guard let closed = snapshots.firstIndex(where: \.isClosed) else { return false }
            snapshots.remove(at: closed)
        }
        isMaking = true
        return true
    }

    mutating func endMaking(_ made: (header: SnapshotHeader, spool: Spool)?, at now: Int64) {
        isMaking = false
        guard let made else { return }
        snapshots.removeAll { $0.header == made.header }
        snapshots.append(Snapshot(header: made.header, spool: made.spool, usedAt: now))
    }
}

extension SQLiteStore {
    package func openSnapshot(of partition: PartitionID, from index: UInt64) throws(StoreError) -> SnapshotHeader? {
        let now = wall()
        let open = snapshots.withLock { $0.use(at: now) { $0.partition == partition && $0.base.index >= index } }
        if let open { return open.header }
        guard distrusted.reason(partition) == nil, try appliedIndex(partition) >= index,
            snapshots.withLock({ $0.beginMaking() })
        else { return nil }
        var made: (header: SnapshotHeader, spool: Spool)?
        defer { snapshots.withLock { [made] in $0.endMaking(made, at: wall()) } }
        let spool = try Spool(directory: directory)
        made = try readSnapshot { db in
            var export = SnapshotExport(db, partition, pieceBytes: pieceBytes, into: spool)
            return try export.run()
        }
        return made?.header
    }

    package func snapshotPiece(_ number: UInt32, of snapshot: SnapshotHeader) throws(StoreError) -> ByteBuffer? {
        let now = wall()
        return try snapshots.withLock { $0.use(at: now) { $0 == snapshot } }?.spool.piece(Int(number))
    }

    package func closeSnapshot(_ snapshot: SnapshotHeader) { snapshots.withLock { $0.close(snapshot) } }

    /// Frees the spools that nobody uses. Returns whether any are left.
    @discardableResult
    func expireSnapshots() -> Bool {
        let now = wall()
        return snapshots.withLock {
            $0.expire(at: now)
            return !$0.isEmpty
        }
    }
}
