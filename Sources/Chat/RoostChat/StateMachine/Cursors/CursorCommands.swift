package import NIOCore
package import RoostCore
package import RoostModel

/// A new position for a device's *cursor*: the last seq of a conversation that the device has acknowledged.
package struct CursorAdvance: Sendable, Equatable {
    package var user: UserID
    package var device: DeviceID
    package var conversation: ConversationID
    package var seq: UInt64
    package init(user: UserID, device: DeviceID, conversation: ConversationID, seq: UInt64) {
        self.user = user
        self.device = device
        self.conversation = conversation
        self.seq = seq
    }
}

extension CursorAdvance: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeDevice(device)
        buffer.writeID(conversation)
        buffer.writeVarint(seq)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        self.init(
            user: try buffer.readID(), device: try buffer.readDevice(), conversation: try buffer.readID(),
            seq: try buffer.readVarint())
    }
}

/// Moves cursors, for many acknowledgements in one log entry. A cursor never goes back.
package struct AdvanceCursorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var cursors: [CursorAdvance]
    package init(_ cursors: [CursorAdvance]) { self.cursors = cursors }

    package static let tag = CommandTag(7, "advanceCursors")
    package var home: HomePartition { .given }
    package var conversations: [ConversationID] { cursors.map(\.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.cursors }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        state.advanceCursors(cursors, into: &output)
        output.hasReceipts = true
        return .done
    }
}

extension CheckedTable {
    package static let cursors = CheckedTable(11, "cursors", key: ["conversation", "user", "device"], values: ["seq"])
}
