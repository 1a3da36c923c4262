package import RoostCore
internal import RoostModel

/// How far a partition has come in making footprints complete. A user's footprint is the set of partitions in which
/// they have conversations. Memberships from before an upgrade, a restore or a recovery may be missing from it.
package enum FootprintStage: UInt8, Sendable, Comparable, WireTag {
    case unknown = 0
    /// From this log entry on, each new membership is recorded in the user's footprint before it is made.
    case noting = 1
    /// All older memberships of this partition have been recorded too.
    case swept = 2
    /// All partitions are `swept`, so the footprints that this partition stores can be trusted.
    case complete = 3
    /// The partition has also finished `ReconciliationDuty`, which makes partitions agree after a restore or a
    /// recovery. That job is recorded here because it, too, runs once for each cluster id. For footprints, this stage
    /// is the same as `complete`.
    case reconciled = 4

    package static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }
}

/// The row that stores a partition's stage. It is also the command that raises the stage.
package struct FootprintProgress: Sendable, Equatable, StoredCommand, WireRecord {
    package var stage: FootprintStage
    /// The cluster id under which the stage is valid. A restore or a recovery may lose updates of footprints. It also
    /// gives the cluster a new id, so the stages start again.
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

/// Reads a partition's stage. Stages only rise, so an outdated result does no harm, and the leader need not prove that
/// it still leads.
package struct FootprintStageRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 72 }
    func audience(in state: PartitionState) -> ReadAudience { .leader }

    package func answer(in replica: ReplicaView) -> ReadStep<FootprintStage> { .answer(replica.state.footprintStage) }
}
