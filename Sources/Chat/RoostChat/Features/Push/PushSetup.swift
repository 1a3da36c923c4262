package import NIOCore
package import RoostCore

/// What a partition needs in order to send push notifications. Partition 0 decides the key, and the cluster's first
/// subscription copies it to all partitions.
package struct PushSetup: Sendable, Equatable, StoredCommand, WireRecord {
    package var partition: PartitionID
    /// The cluster's private VAPID key (RFC 8292). The first key is never replaced, because browsers bind their
    /// subscriptions to it.
    package var key: ByteBuffer
    /// Whether anybody has ever subscribed. Until then, messages cause no work for push notifications.
    package var isOn: Bool
    package init(in partition: PartitionID, key: ByteBuffer, isOn: Bool) {
        self.partition = partition
        self.key = key
        self.isOn = isOn
    }

    package static let tag = CommandTag(40, "setUpPush")
    package var home: HomePartition { .at(partition) }
    package static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.key, $0.isOn) }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        let setup = PushSetup(in: state.partition, key: state.pushSetup?.key ?? key, isOn: state.isPushOn || isOn)
        state.resident[PushSetup.self].write(setup, into: &output)
        return .done
    }
}

extension PushSetup: SortedRow {
    package static let table = CheckedTable(27, "push_setup", key: ["partition"], values: ["key", "is_on"])

    package var keyCells: [Cell] { [] }
    package var valueCells: [Cell] { [.blob(key), .integer(isOn ? 1 : 0)] }
    package func precedes(_ other: Self) -> Bool { false }

    package init(columns row: some StoredColumns) throws {
        try self.init(in: PartitionID(UInt16(clamping: row.integer(0))), key: row.buffer(1), isOn: row.integer(2) != 0)
    }
}

extension PartitionState {
    package var pushSetup: PushSetup? { resident[PushSetup.self].rows.first }
    package var isPushOn: Bool { pushSetup?.isOn == true }
}
