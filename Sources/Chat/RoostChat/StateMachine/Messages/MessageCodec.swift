package import NIOCore
public import RoostCore
package import RoostModel

extension Message: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.writeID(id)
        buffer.writeID(conversation)
        buffer.writeVarint(seq)
        buffer.writeVarint(number)
        buffer.writeID(sender)
        buffer.writeDevice(originDevice)
        buffer.writeText(type)
        buffer.writeInteger(sentAt)
        MessageParts(details: details, change: change, state: state, revisedAt: revisedAt).encode(into: &buffer)
        buffer.writeBlob(content)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        let id: MessageID = try buffer.readID()
        let conversation: ConversationID = try buffer.readID()
        let seq = try buffer.readVarint()
        let number = try buffer.readVarint()
        let sender: UserID = try buffer.readID()
        let device = try buffer.readDevice()
        let type = try buffer.readText("type", max: Message.maxType)
        let sentAt: Int64 = try buffer.readFixed()
        let parts = try MessageParts(reading: &buffer)
        self.init(
            id: id, conversation: conversation, seq: seq, number: number, sender: sender, originDevice: device,
            type: type, content: try buffer.readBlob(), sentAt: sentAt, details: parts.details, state: parts.state,
            change: parts.change)
        revisedAt = parts.revisedAt
    }
}

/// The optional parts of a message. They take one byte if all are absent.
struct MessageParts: WireValue {
    var details: MessageDetails?
    var change: MessageChange?
    var state: MessageState?
    var revisedAt: UInt64 = 0

    init(
        details: MessageDetails? = nil, change: MessageChange? = nil, state: MessageState? = nil, revisedAt: UInt64 = 0
    ) {
        self.revisedAt = revisedAt
        self.details = details
        self.change = change
        self.state = state
    }

    func encode(into buffer: inout ByteBuffer) {
        let present: UInt8 = (details == nil ? 0 : 1) | (change == nil ? 0 : 2) | (state == nil ? 0 : 4)
        buffer.writeByte(present | (revisedAt == 0 ? 0 : 8))
        details?.encode(into: &buffer)
        change?.encode(into: &buffer)
        state?.encode(into: &buffer)
        if revisedAt > 0 { buffer.writeVarint(revisedAt) }
    }

    init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let bits = try buffer.readBits("parts of a message", below: 16)
        if bits & 1 != 0 { details = try MessageDetails(reading: &buffer) }
        if bits & 2 != 0 { change = try MessageChange(reading: &buffer) }
        if bits & 4 != 0 { state = try MessageState(reading: &buffer) }
        if bits & 8 != 0 { revisedAt = try buffer.readVarint() }
        guard bits & 8 == 0 || revisedAt > 0 else { throw .invalid("revision") }
    }
}

extension MessageDetails: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(replyTo, mentions, isSilent, meta, Widened(ttl, taggedFields), attachments)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        try self.init(replyTo: buffer.read(), mentions: buffer.read(), isSilent: buffer.read(), meta: buffer.read())
        let more: Widened<UInt32, [TaggedField]> = try buffer.read()
        ttl = more.first
        if let fields = more.second { try set(fields) }
        attachments = try buffer.read()
    }

    /// A stable hash of all that the sender chose. Pictures do not count, because a node drops one that is gone.
    package var hash: UInt64 {
        var (buffer, sent) = (ByteBuffer(), self)
        if !extensions.isEmpty { sent.extensions = extensions.asSent.withoutPictures }
        sent.encode(into: &buffer)
        return StableHash.of(buffer.readableBytesView)
    }
}

extension MessageChange: WireValue, BinaryCodable {
    /// That of its kind, unless it has an `update`.
    package var tag: Kind.Tag { update.map { $0.isReplaced ? .replacedUpdate : .update } ?? kind.tag }

    /// A change of the conversation, without the name and avatar that a later one has replaced.
    package var replaced: MessageChange {
        var update = update ?? ConversationUpdate(changed: [])
        update.isReplaced = true
        return MessageChange(
            target: target, author: author, kind: .conversation(name: nil, avatar: nil), update: update)
    }

    package func encode(into buffer: inout ByteBuffer) {
        buffer.write(target, author)
        buffer.writeByte(tag.rawValue)
        if tag != .replacedUpdate { kind.encodeFields(into: &buffer) }
        guard let update else { return }
        let fields = ConversationUpdate.Field.allCases.enumerated()
        buffer.writeByte(fields.reduce(0) { update.changed.contains($1.element) ? $0 | 1 << $1.offset : $0 })
        buffer.write(update.ttl, update.rules)
    }

    package init(reading buffer: inout some WireSource) throws(PeerCodecError) {
        let (target, author): (UInt64, UserID) = try (buffer.read(), buffer.read())
        let tag = try buffer.readTag("change", as: Kind.Tag.self)
        self.init(target: target, author: author, kind: try Kind(reading: &buffer, after: tag))
        guard tag == .update || tag == .replacedUpdate else { return }
        let fields = ConversationUpdate.Field.allCases
        let bits = try buffer.readBits("changed fields", below: 1 << fields.count)
        update = try ConversationUpdate(
            changed: fields.indices.filter { bits & 1 << $0 != 0 }.map { fields[$0] }, ttl: buffer.read(),
            rules: buffer.read(), isReplaced: tag == .replacedUpdate)
    }
}

extension MessageChange.Kind {
    /// Stored on disk: never reuse a number.
    package enum Tag: UInt8, Sendable {
        case edit = 1
        case delete = 2
        case pin = 3
        case reactions = 5
        case hide = 6
        case members = 7
        case conversation = 8
        /// These two are `.conversation` with a `ConversationUpdate`, since version 2.
        case update = 9
        case replacedUpdate = 10
        case extended = 11
    }

    package var tag: Tag {
        switch self {
        case .edit: .edit
        case .delete: .delete
        case .pin: .pin
        case .reactions: .reactions
        case .hide: .hide
        case .members: .members
        case .conversation: .conversation
        case .extended: .extended
        }
    }

    fileprivate func encodeFields(into buffer: inout ByteBuffer) {
        switch self {
        case .edit, .delete, .hide: break
        case .pin(let isPinned): buffer.write(isPinned)
        case .reactions(let change): buffer.write(change)
        case .members(let change): buffer.write(change)
        case .conversation(let name, let avatar): buffer.write(name, avatar)
        case .extended(let change): buffer.write(TaggedField.value(change.value))
        }
    }

    fileprivate init(reading buffer: inout some WireSource, after tag: Tag) throws(PeerCodecError) {
        switch tag {
        case .edit: self = .edit
        case .delete: self = .delete
        case .pin: self = .pin(try buffer.read())
        case .reactions: self = .reactions(try buffer.read())
        case .hide: self = .hide
        case .members: self = .members(try buffer.read())
        case .extended:
            guard case .value(let value) = try TaggedField(reading: &buffer) else { throw .invalid("change") }
            self = .extended(ExtensionChange(value))
        case .replacedUpdate: self = .conversation(name: nil, avatar: nil)
        case .conversation, .update:
            self = .conversation(name: try buffer.readOptional("name"), avatar: try buffer.readOptional("avatar"))
        }
    }
}

extension MembersChange: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.added, $0.removed, $0.roles) }, Self.init) }
}

extension RoleChange: WireRecord {
    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.role) }, Self.init) }
}

extension MessageState: WireRecord {
    package static var fields: some WireFields<Self> {
        FieldList({ ($0.editedAt, $0.isDeleted, $0.isPinned, $0.reactions, $0.ownReactions) }, Self.init)
    }
}
