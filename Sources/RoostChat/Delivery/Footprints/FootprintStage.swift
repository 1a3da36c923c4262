package import RoostCore
internal import RoostModel

/// How far a partition has come in making footprints complete. Memberships from before an upgrade, a restore or a
/// recovery may be missing from them.
package enum FootprintStage: UInt8, Sendable, Comparable, WireTag {
    case unknown = 0
    /// Every membership that a later entry of this log makes has been noted before.
    case noting = 1
    /// So have all earlier ones by now.
    case swept = 2
    /// All partitions are swept, so the footprints that this one keeps can be trusted.
    case complete = 3
    /// The partition's `ReconciliationDuty` is done too. That is recorded here because it is also due once for each id
    /// of the cluster. For footprints it is the same as `complete`.
    case reconciled = 4

    package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// A partition's stage. Proposing it raises the stage.
package struct FootprintProgress: Sendable, Equatable, StoredCommand, WireRecord {
    package var stage: FootprintStage
    /// It counts only under this id. A restore or a recovery may lose notes, and gives the cluster a new one.
    package var cluster: UUID128

    package init(_ stage: FootprintStage, in cluster: UUID128) {
        self.stage = stage
        self.cluster = cluster
    }

    package static let tag = CommandTag(71, "raiseFootprintStage")
    package var home: HomePartition { .given }
    package static var fields: some WireFields<Self> { FieldList({ ($0.stage, $0.cluster) }, Self.init(_:in:)) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        if stage > state.footprintStage(in: cluster) { state.resident[Self.self].write(self, into: &output) }
        return .done
    }
}

extension FootprintProgress: SortedRow {
    package static let table = CheckedTable(41, "footprint_stages", key: ["partition"], values: ["stage", "cluster"])

    package var keyCells: [Cell] { [] }
    package var valueCells: [Cell] { [.integer(Int64(stage.rawValue)), .uuid(cluster)] }
    package func precedes(_ other: Self) -> Bool { false }

    package init(columns row: some StoredColumns) throws {
        try self.init(FootprintStage(rawValue: UInt8(clamping: row.integer(1))) ?? .unknown, in: row.uuid(2))
    }
}

extension PartitionState {
    package var footprintStage: FootprintStage { min(footprintStage(in: limits.cluster), .complete) }
    package var isReconciled: Bool { footprintStage(in: limits.cluster) == .reconciled }

    fileprivate func footprintStage(in cluster: UUID128) -> FootprintStage {
        resident[FootprintProgress.self].rows.first { $0.cluster == cluster }?.stage ?? .unknown
    }
}

/// Stages only rise, so the answer needs no proof of leadership.
package struct FootprintStageRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 72 }
    func audience(in state: PartitionState) -> ReadAudience { .leader }

    package func answer(in replica: ReplicaView) -> ReadStep<FootprintStage> { .answer(replica.state.footprintStage) }
}
