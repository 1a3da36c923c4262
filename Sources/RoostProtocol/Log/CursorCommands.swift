internal import NIOCore
public import RoostModel

public struct CursorAdvance: Sendable, Equatable {
    public var user: UserID
    public var device: DeviceID
    public var conversation: ConversationID
    public var seq: UInt64
    public init(user: UserID, device: DeviceID, conversation: ConversationID, seq: UInt64) {
        self.user = user
        self.device = device
        self.conversation = conversation
        self.seq = seq
    }
}

extension CursorAdvance: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(user)
        buffer.writeDevice(device)
        buffer.writeID(conversation)
        buffer.writeVarint(seq)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        self.init(
            user: try buffer.readID(), device: try buffer.readDevice(), conversation: try buffer.readID(),
            seq: try buffer.readVarint())
    }
}

/// Acknowledgements, coalesced; a cursor never goes back.
public struct AdvanceCursorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var cursors: [CursorAdvance]
    public init(_ cursors: [CursorAdvance]) { self.cursors = cursors }

    static var tag: CommandTag { .advanceCursors }
    var home: HomePartition { .given }
    static var fields: some WireFields<Self> { FieldList({ $0.cursors }, Self.init) }
}
