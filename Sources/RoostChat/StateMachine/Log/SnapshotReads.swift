package import NIOCore
package import RoostCore
internal import RoostModel

/// The leader's applied index. A snapshot from there on has everything that was accepted before this read.
package struct AppliedIndexRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 132 }
    static var isExport: Bool { true }

    package func answer(in replica: ReplicaView) -> ReadStep<UInt64> { .answer(replica.state.appliedIndex) }
}

/// Opens a snapshot that has the entry at `index`. Nil means that the replica is busy with snapshots. It is refused with
/// `unavailable` if the replica is behind, and with `limitExceeded` if its disk has no room.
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
            // The tables lack what is applied only while the disk is full.
            guard try isStale || store.appliedIndex(partition) >= index else { return .failure(.limitExceeded) }
            do {
                return .success(try store.openSnapshot(of: partition, from: isStale ? 0 : index))
            } catch StoreError.full {
                return .failure(.limitExceeded)
            }
        } then: { answer, _ in
            ReadStep(answer)
        }
    }
}

/// An encoded `SnapshotPiece`. Nil if the snapshot is not open at the replica.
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

/// Frees a snapshot's place before it expires. The answer is always true.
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

/// Any replica answers it, because applied state is the same on all.
protocol SnapshotRead: DeclaredRead {}

extension SnapshotRead {
    func audience(in state: PartitionState) -> ReadAudience { .anyReplica }
}

extension PlantedFaults {
    /// A snapshot is made of the tables as they are, without the rows that wait to be written.
    package static let staleSnapshots = Self(bit: 84)
}
