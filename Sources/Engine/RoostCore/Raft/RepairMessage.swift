package import NIOCore

/// Repairs between replicas, and reports on a node's storage health.
package enum RepairMessage: Sendable, Equatable {
    /// Entries of the log whose rows are damaged at the sender. Any replica that knows them to be committed answers.
    case ask(partition: PartitionID, indices: [UInt64])
    /// The requested rows that are intact here, in order.
    case rows(partition: PartitionID, rows: [RepairRow])
    /// The sender should not lead these partitions, or any while its disk is full. `unfilled` counts its missing
    /// replicas, so that operators do not remove another disk. Sent on each new link and each change.
    case unfit(isFull: Bool, partitions: [PartitionID], unfilled: UInt32)
    /// From the leader of `term`: the store has lost entries that it confirmed, up to `confirmed`, and must stop.
    case regressed(partition: PartitionID, term: UInt64, store: StoreID, confirmed: UInt64)
    /// In place of `rows`, for indices at or below the sender's base: the rows that it has kept, and those that are gone.
    case compacted(partition: PartitionID, base: RaftBase, rows: [RepairRow], gone: [UInt64])
    /// How far the sender's logs reach, so that the receiver compacts nothing that it still needs.
    case progress([LogProgress])
    /// What the sender's replica has committed, because the receiver may have another history. `asks` for that in return.
    case history(partition: PartitionID, store: StoreID, RaftHistory, asks: Bool)
}

/// The last entry of a replica's log that is synced and known to be committed.
package struct LogProgress: Sendable, Equatable, WireRecord {
    package var partition: PartitionID
    package var index: UInt64
    package init(partition: PartitionID, index: UInt64) { (self.partition, self.index) = (partition, index) }

    package static var fields: some WireFields<Self> { FieldList({ ($0.partition, $0.index) }, Self.init) }
}

extension RepairMessage: WireValue {

    private enum Tag: UInt8, WireTag {
        case ask = 1
        case rows = 2
        case unfit = 3
        case regressed = 4
        case compacted = 5
        case progress = 6
        case history = 7
    }

    package func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .ask(let partition, let indices): buffer.write(Tag.ask, partition, indices)
        case .rows(let partition, let rows): buffer.write(Tag.rows, partition, rows)
        case .unfit(let isFull, let partitions, let unfilled):
            buffer.write(Tag.unfit, isFull, partitions, unfilled)
        case .regressed(let partition, let term, let store, let confirmed):
            buffer.write(Tag.regressed, partition, term, store, confirmed)
        case .compacted(let partition, let base, let rows, let gone):
            buffer.write(Tag.compacted, partition, base, rows, gone)
        case .progress(let list): buffer.write(Tag.progress, list)
        case .history(let partition, let store, let history, let asks):
            buffer.write(Tag.history, partition, store, history, asks)
        }
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("repair message", as: Tag.self) {
        case .ask: self = .ask(partition: try buffer.read(), indices: try buffer.read())
        case .rows: self = .rows(partition: try buffer.read(), rows: try buffer.readArray())
        case .unfit:
            self = .unfit(
                isFull: try buffer.readFlag("full"), partitions: try buffer.readArray(),
                unfilled: try buffer.readVarint(as: UInt32.self, "unfilled"))
        case .regressed:
            self = .regressed(
                partition: try buffer.read(), term: try buffer.readVarint(),
                store: try buffer.read(), confirmed: try buffer.readVarint())
        case .compacted:
            self = .compacted(
                partition: try buffer.read(), base: try buffer.read(), rows: try buffer.readArray(),
                gone: try buffer.read())
        case .progress: self = .progress(try buffer.readArray())
        case .history:
            self = .history(
                partition: try buffer.read(), store: try buffer.read(), try buffer.read(),
                asks: try buffer.readFlag("asks"))
        }
    }
}

/// An entry with a CRC-32C over its partition, index, term, kind and payload.
package struct RepairRow: Sendable, Equatable {
    package var entry: RaftEntry
    package var checksum: UInt32
    package init(entry: RaftEntry, checksum: UInt32) { (self.entry, self.checksum) = (entry, checksum) }
}

extension RepairRow: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        entry.encode(into: &buffer)
        buffer.writeInteger(checksum)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(entry: try RaftEntry(reading: &buffer), checksum: try buffer.readFixed())
    }
}
