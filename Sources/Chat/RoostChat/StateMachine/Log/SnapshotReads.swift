package import NIOCore
package import RoostCore
internal import RoostModel

/// Returns the index of the last entry that the leader has applied. A snapshot at that index or later has everything
/// that was accepted before this read.
package struct AppliedIndexRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 132 }
    static var isExport: Bool { true }

    package func answer(in replica: ReplicaView) -> ReadStep<UInt64> { .answer(replica.state.appliedIndex) }
}

/// Opens a snapshot that includes the entry at `index`. The result is nil if the replica is busy with other snapshots.
/// The read is refused with `unavailable` if the replica is behind, and with `limitExceeded` if its disk has no room.
package struct OpenSnapshotRead: Sendable, Equatable, SnapshotRead, WireRecord {
    package var index: UInt64
    package init(from index: UInt64) { self.index = index }

    static var tag: UInt8 { 133 }
    static var isExport: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ $0.index }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<SnapshotHeader?> {
        let partition = replica.partition
        let isStale = replica.state.limits.planted.contains(.staleSnapshots)
        guard replica.state.appliedIndex >= index else { return .refuse(.unavailable) }
        return .lookUp(for: .everybody, isStale ? .asTheyAre : .everything) {
            store -> Result<SnapshotHeader?, Rejection> in
            // The tables lack applied entries only while the disk is full.
            guard try isStale || store.appliedIndex(partition) >= index else { return .failure(.limitExceeded) }
            do {
                return .success(try store.openSnapshot(of: partition, from: isStale ? 0 : index))
            } catch StoreError.full {
                return .failure(.limitExceeded)
            }
        } then: { result, _ in
            ReadStep(result)
        }
    }
}

/// Returns one piece of a snapshot, as an encoded `SnapshotPiece`. The result is nil if the snapshot is not open at the
/// replica.
package struct SnapshotPieceRead: Sendable, Equatable, SnapshotRead, WireRecord, BinaryCodable {
    package var number: UInt32
    package var snapshot: SnapshotHeader
    package init(_ number: UInt32, of snapshot: SnapshotHeader) {
        self.number = number
        self.snapshot = snapshot
    }

    static var tag: UInt8 { 134 }
    package static var fields: some WireFields<Self> { FieldList({ ($0.number, $0.snapshot) }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ByteBuffer?> {
        .lookUp(for: .everybody, .asTheyAre) { try $0.snapshotPiece(number, of: snapshot) }
    }
}

/// Closes a snapshot before it expires, which makes room for another. The result is always true.
package struct CloseSnapshotRead: Sendable, Equatable, SnapshotRead, WireRecord {
    package var snapshot: SnapshotHeader
    package init(_ snapshot: SnapshotHeader) { self.snapshot = snapshot }

    static var tag: UInt8 { 135 }
    static var isExport: Bool { true }
    package static var fields: some WireFields<Self> { FieldList({ $0.snapshot }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<Bool> {
        .lookUp(for: .everybody, .asTheyAre) { store in
            store.closeSnapshot(snapshot)
            return true
        }
    }
}

/// A read about snapshots. Any replica may serve it, because the applied state is the same on all replicas.
protocol SnapshotRead: DeclaredRead {}

extension SnapshotRead {
    func audience(in state: PartitionState) -> ReadAudience { .anyReplica }
}

extension PlantedFaults {
    /// A deliberate bug for simulations: a snapshot is made of the tables as they are, without the rows that still wait
    /// to be written.
    package static let staleSnapshots = Self(bit: 84)
}
