public import NIOCore
public import RoostModel

extension Message: WireValue {
    func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(id)
        buffer.writeID(conversation)
        buffer.writeVarint(seq)
        buffer.writeVarint(number)
        buffer.writeID(sender)
        buffer.writeDevice(originDevice)
        buffer.writeText(type)
        buffer.writeInteger(sentAt)
        MessageParts(details: details, change: change, state: state).encode(into: &buffer)
        buffer.writeBlob(content)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let id: MessageID = try buffer.readID()
        let conversation: ConversationID = try buffer.readID()
        let seq = try buffer.readVarint()
        let number = try buffer.readVarint()
        let sender: UserID = try buffer.readID()
        let device = try buffer.readDevice()
        let type = try buffer.readText("type", max: WireBounds.messageType)
        let sentAt: Int64 = try buffer.readFixed()
        let parts = try MessageParts(reading: &buffer)
        self.init(
            id: id, conversation: conversation, seq: seq, number: number, sender: sender, originDevice: device,
            type: type, content: try buffer.readBlob(), sentAt: sentAt, details: parts.details, state: parts.state,
            change: parts.change)
    }
}

/// The optional parts of a message. They take one byte if all are absent.
struct MessageParts: WireValue {
    var details: MessageDetails?
    var change: MessageChange?
    var state: MessageState?

    init(details: MessageDetails? = nil, change: MessageChange? = nil, state: MessageState? = nil) {
        self.details = details
        self.change = change
        self.state = state
    }

    func encode(into buffer: inout ByteBuffer) {
        buffer.writeByte((details == nil ? 0 : 1) | (change == nil ? 0 : 2) | (state == nil ? 0 : 4))
        details?.encode(into: &buffer)
        change?.encode(into: &buffer)
        state?.encode(into: &buffer)
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let bits = try buffer.readBits("parts of a message", below: 8)
        if bits & 1 != 0 { details = try MessageDetails(reading: &buffer) }
        if bits & 2 != 0 { change = try MessageChange(reading: &buffer) }
        if bits & 4 != 0 { state = try MessageState(reading: &buffer) }
    }
}

extension MessageDetails: WireRecord {
    static var fields: some WireFields<Self> {
        FieldList({ ($0.replyTo, $0.mentions, $0.isSilent, $0.meta, $0.ttl, $0.attachments) }, Self.init)
    }

    /// A stable hash of all fields.
    public var hash: UInt64 {
        var buffer = ByteBuffer()
        encode(into: &buffer)
        return StableHash.of(buffer.readableBytesView)
    }
}

extension MessageChange: WireRecord, BinaryCodable {
    static var fields: some WireFields<Self> { FieldList({ ($0.target, $0.author, $0.kind) }, Self.init) }
}

extension MessageChange.Kind: WireValue {
    /// Stored on disk: never reuse a number.
    private enum Tag: UInt8 {
        case edit = 1
        case delete = 2
        case pin = 3
        case unpin = 4
        case reactions = 5
        case hide = 6
        case members = 7
        case conversation = 8
    }

    func encode(into buffer: inout ByteBuffer) {
        switch self {
        case .edit: buffer.writeByte(Tag.edit.rawValue)
        case .delete: buffer.writeByte(Tag.delete.rawValue)
        case .pin(let isPinned): buffer.writeByte((isPinned ? Tag.pin : .unpin).rawValue)
        case .reactions(let change):
            buffer.writeByte(Tag.reactions.rawValue)
            change.encode(into: &buffer)
        case .hide: buffer.writeByte(Tag.hide.rawValue)
        case .members(let change):
            buffer.writeByte(Tag.members.rawValue)
            change.encode(into: &buffer)
        case .conversation(let name, let avatar):
            buffer.writeByte(Tag.conversation.rawValue)
            name.encode(into: &buffer)
            avatar.encode(into: &buffer)
        }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        switch try buffer.readTag("change", as: Tag.self) {
        case .edit: self = .edit
        case .delete: self = .delete
        case .pin: self = .pin(true)
        case .unpin: self = .pin(false)
        case .reactions: self = .reactions(try buffer.read())
        case .hide: self = .hide
        case .members: self = .members(try buffer.read())
        case .conversation:
            self = .conversation(name: try buffer.readOptional("name"), avatar: try buffer.readOptional("avatar"))
        }
    }
}

extension MembersChange: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.added, $0.removed, $0.roles) }, Self.init) }
}

extension RoleChange: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.role) }, Self.init) }
}

extension ReactionChange: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.users, $0.counts) }, Self.init) }
}

extension UserReactions: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.emoji) }, Self.init) }
}

extension ReactionCount: WireRecord {
    static var fields: some WireFields<Self> { FieldList({ ($0.emoji, $0.count) }, Self.init) }

    /// As a column of a table.
    public static func encode(_ counts: [ReactionCount]) -> ByteBuffer {
        var buffer = ByteBuffer()
        if !counts.isEmpty { buffer.writeArray(counts) }
        return buffer
    }

    public static func decode(_ buffer: ByteBuffer) throws(PeerCodecError) -> [ReactionCount] {
        var buffer = buffer
        return buffer.readableBytes == 0 ? [] : try buffer.readWhole()
    }
}

extension MessageState: WireRecord {
    static var fields: some WireFields<Self> {
        FieldList({ ($0.editedAt, $0.isDeleted, $0.isPinned, $0.reactions, $0.ownReactions) }, Self.init)
    }
}
