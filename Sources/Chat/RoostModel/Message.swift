public import NIOCore
@_exported import RoostBase

/// A message, or a change of an earlier one: an event of a conversation's log.
public struct Message: Sendable, Equatable {
    /// Valid seqs. Both neighbours of each must fit SQLite's signed integers.
    @usableFromInline
    package static let seqs: ClosedRange<UInt64> = 1...UInt64(Int64.max) - 1
    /// In bytes of UTF-8.
    package static let maxType = 64

    public var id: MessageID
    public var conversation: ConversationID
    /// 1, 2, 3 … within the conversation, without gaps.
    public var seq: UInt64
    /// 1, 2, 3 … of its messages alone. A change has that of the message before it.
    public var number: UInt64
    public var sender: UserID
    public var originDevice: DeviceID
    public var type: String
    /// One JSON value, byte for byte as the sender wrote it.
    public var content: ByteBuffer
    /// Hybrid logical clock, microseconds since 1970.
    public var sentAt: Int64
    @OutOfLine public var details: MessageDetails?
    /// The result of later changes. Nil if there were none.
    @OutOfLine public var state: MessageState?
    /// Set if this event changes another message.
    @OutOfLine public var change: MessageChange?
    /// The seq of the last event that has changed what its reader is shown of it, or 0 if none has.
    package var revisedAt: UInt64 = 0

    /// Of two copies of a message, the one with the higher revision is newer.
    public var revision: UInt64 { max(seq, revisedAt) }

    public init(
        id: MessageID, conversation: ConversationID, seq: UInt64, number: UInt64 = 0, sender: UserID,
        originDevice: DeviceID, type: String, content: ByteBuffer, sentAt: Int64, details: MessageDetails? = nil,
        state: MessageState? = nil, change: MessageChange? = nil
    ) {
        self.id = id
        self.conversation = conversation
        self.seq = seq
        self.number = number
        self.sender = sender
        self.originDevice = originDevice
        self.type = type
        self.content = content
        self.sentAt = sentAt
        self.details = details
        self.state = state
        self.change = change
    }
}

/// What a sender may add to a message.
public struct MessageDetails: Sendable, Equatable {
    /// The seq of the message it answers.
    public var replyTo: UInt64?
    /// Who is mentioned; `UserID.everybody` for all members.
    public var mentions: [UserID]
    /// Nobody is notified of it.
    public var isSilent: Bool
    /// A JSON object for clients to agree upon.
    public var meta: ByteBuffer?
    /// Seconds from when it was sent until nobody can read it any more.
    public var ttl: UInt32?
    public var attachments: [Attachment]
    /// The sender passes it on from another conversation.
    public var isForwarded: Bool
    /// Set for a streamed message, and for the edit that ends one.
    public var stream: StreamStage?
    /// What further features add.
    package var extensions: ExtensionValues = ExtensionValues()
    public init(
        replyTo: UInt64? = nil, mentions: [UserID] = [], isSilent: Bool = false, meta: ByteBuffer? = nil,
        ttl: UInt32? = nil, attachments: [Attachment] = [], isForwarded: Bool = false, stream: StreamStage? = nil
    ) {
        self.replyTo = replyTo
        self.mentions = mentions
        self.isSilent = isSilent
        self.meta = meta
        self.ttl = ttl
        self.attachments = attachments
        self.isForwarded = isForwarded
        self.stream = stream
    }

    public var isEmpty: Bool {
        replyTo == nil && mentions.isEmpty && !isSilent && meta == nil && ttl == nil && attachments.isEmpty
            && !isForwarded && stream == nil && extensions.isEmpty
    }

    /// What `ttl` may be: a year at most.
    public static let allowedTTL: ClosedRange<UInt32> = 5...31_622_400
}

extension Message {
    /// When nobody can read it any more, microseconds since 1970; nil: it stays.
    public var expiresAt: Int64? { details?.ttl.map { sentAt &+ Int64($0) * 1_000_000 } }

    /// The `ttl` to show for a message that is deleted at `deadline`. A wrong clock can put `sentAt` after the deadline, but
    /// clients rely on a message's expiring after it was sent.
    package static func lifetime(from sentAt: Int64, until deadline: Int64) -> UInt32 {
        guard deadline != sentAt else { return 0 }
        return max(1, UInt32(clamping: (deadline &- sentAt) / 1_000_000))
    }

    /// Bytes of the part that can be large, for limiting pages and frames.
    package var payloadBytes: Int {
        if case .members(let members)? = change?.kind { return 17 * members.users.count }
        guard let details else { return content.readableBytes }
        return details.attachments.reduce(content.readableBytes + details.extensions.payloadBytes) {
            $0 + $1.name.utf8.count + $1.type.utf8.count + ($1.preview?.utf8.count ?? 0)
                + 2 * ($1.waveform?.count ?? 0)
        }
    }

    /// The event for a change of the conversation itself. No client has chosen an id, so it is derived from the seq.
    package init(_ change: MessageChange, of conversation: ConversationID, number: UInt64, sentAt: Int64) {
        self.init(
            id: MessageID(.version5(namespace: conversation.uuid, name: String(change.target).utf8)),
            conversation: conversation, seq: change.target, number: number, sender: change.author,
            originDevice: .reader, type: "", content: ByteBuffer(), sentAt: sentAt, change: change)
    }
}

extension Identifier where Kind == UserKind {
    /// Stands for all members of a conversation where somebody is mentioned.
    public static var everybody: UserID { UserID(.zero) }
}

extension DeviceID {
    /// Marks messages that the server writes in a user's name. It is none of their devices, so all of them get these.
    package static let server: DeviceID = DeviceID(validated: "_server")
}

public enum MessageKind {}
/// A message, chosen by its sender; identity is (conversation, sender, id).
public typealias MessageID = Identifier<MessageKind>
