public import NIOCore
public import RoostModel

/// What a client is doing just now. Never stored, and the first to be left out where there is no room.
public struct TypingSignal: Sendable, Equatable, WireRecord {
    public var conversation: ConversationID
    public var user: UserID
    public var isTyping: Bool
    public init(conversation: ConversationID, user: UserID, isTyping: Bool) {
        self.conversation = conversation
        self.user = user
        self.isTyping = isTyping
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.isTyping) }, Self.init) }
}

/// Everybody who is typing in a conversation, for some sessions of a node.
public struct TypingNews: Sendable, Equatable, WireRecord {
    public var conversation: ConversationID
    public var users: [UserID]
    public var slots: [UInt32]
    public init(conversation: ConversationID, users: [UserID], slots: [UInt32]) {
        self.conversation = conversation
        self.users = users
        self.slots = slots
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.users, $0.slots) }, Self.init) }
}

/// Who is typing, for one session. Its own user is omitted.
public struct TypingFrame: TextFrame, Sendable, Equatable {
    /// The most ids in one frame. `count` has the total.
    public static let maxUsers = 10

    public var conversation: ConversationID
    public var users: [UserID]
    public var count: Int
    public init(conversation: ConversationID, users: [UserID], count: Int? = nil) {
        self.conversation = conversation
        self.users = Array(users.prefix(Self.maxUsers))
        self.count = count ?? users.count
    }

    public func write(into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"op\":\"typing\",\"conversation_id\":")
        buffer.writeJSON(id: conversation)
        buffer.writeStaticString(",\"user_ids\":")
        buffer.writeJSON(ids: users)
        buffer.writeStaticString(",\"count\":")
        buffer.writeJSON(number: UInt64(max(0, count)))
        buffer.writeInteger(UInt8(ascii: "}"))
    }
}

/// How far a member has got in a conversation.
public struct MemberMark: Sendable, Equatable, WireRecord {
    public var user: UserID
    /// Acknowledged by one of their devices.
    public var delivered: UInt64
    public var read: UInt64
    public init(user: UserID, delivered: UInt64, read: UInt64) {
        self.user = user
        self.delivered = delivered
        self.read = read
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.delivered, $0.read) }, Self.init) }
}

/// How many members have received and read a message.
public struct ReceiptCount: Sendable, Equatable, WireRecord {
    public var seq: UInt64
    public var delivered: UInt64
    public var read: UInt64
    public init(seq: UInt64, delivered: UInt64, read: UInt64) {
        self.seq = seq
        self.delivered = delivered
        self.read = read
    }

    /// Counts for the newest message that anybody has read.
    public init(of marks: [MemberMark]) {
        let newest = marks.lazy.map(\.read).max() ?? 0
        self.init(
            seq: newest, delivered: UInt64(marks.count { $0.delivered >= newest || $0.read >= newest }),
            read: UInt64(marks.count { $0.read >= newest }))
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.seq, $0.delivered, $0.read) }, Self.init) }
}

/// Members have received or read more than before.
public struct ReceiptsFrame: Sendable, Equatable, WireRecord {
    public enum Receipts: Sendable, Equatable {
        case marks([MemberMark])
        /// In large groups.
        case count(ReceiptCount)
    }

    public var conversation: ConversationID
    public var receipts: Receipts
    public init(conversation: ConversationID, _ receipts: Receipts) {
        self.conversation = conversation
        self.receipts = receipts
    }

    public func write(into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"op\":\"receipts\",\"conversation_id\":")
        buffer.writeJSON(id: conversation)
        let marks: [MemberMark]
        switch receipts {
        case .marks(let all): marks = all
        case .count(let count):
            buffer.writeStaticString(",\"seq\":")
            buffer.writeJSON(number: count.seq)
            buffer.writeStaticString(",\"delivered\":")
            buffer.writeJSON(number: count.delivered)
            buffer.writeStaticString(",\"read\":")
            buffer.writeJSON(number: count.read)
            buffer.writeInteger(UInt8(ascii: "}"))
            return
        }
        buffer.writeStaticString(",\"marks\":[")
        for (index, mark) in marks.enumerated() {
            buffer.writeStaticString(index > 0 ? ",{\"user_id\":" : "{\"user_id\":")
            buffer.writeJSON(id: mark.user)
            buffer.writeStaticString(",\"delivered\":")
            buffer.writeJSON(number: mark.delivered)
            buffer.writeStaticString(",\"read\":")
            buffer.writeJSON(number: mark.read)
            buffer.writeInteger(UInt8(ascii: "}"))
        }
        buffer.writeStaticString("]}")
    }

    /// A count, or marks.
    static var fields: some WireFields<Self> {
        FieldList({ frame -> (ConversationID, ReceiptCount?, [MemberMark]) in
            switch frame.receipts {
            case .marks(let marks): (frame.conversation, nil, marks)
            case .count(let count): (frame.conversation, count, [])
            }
        }) { Self(conversation: $0, $1.map { .count($0) } ?? .marks($2)) }
    }
}

/// Receipts for some sessions of a node.
public struct ReceiptNews: Sendable, Equatable, WireRecord {
    public var frame: ReceiptsFrame
    public var slots: [UInt32]
    public init(frame: ReceiptsFrame, slots: [UInt32]) {
        self.frame = frame
        self.slots = slots
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.frame, $0.slots) }, Self.init) }
}

/// A conversation has changed for some sessions: they are told how it is now.
public struct ConversationNews: Sendable, Equatable, WireRecord {
    public var conversation: ConversationID
    public var slots: [UInt32]
    public init(conversation: ConversationID, slots: [UInt32]) {
        self.conversation = conversation
        self.slots = slots
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.slots) }, Self.init) }
}

public enum ConversationFrame {
    /// - Parameter json: the conversation as over HTTP; nil if the user has left it.
    public static func write(_ conversation: ConversationID, _ json: ByteBuffer?, into buffer: inout ByteBuffer) {
        buffer.writeStaticString("{\"op\":\"conversation\",\"conversation\":")
        guard let json else {
            buffer.writeStaticString("{\"id\":")
            buffer.writeJSON(id: conversation)
            buffer.writeStaticString("},\"left\":true}")
            return
        }
        buffer.writeImmutableBuffer(json)
        buffer.writeInteger(UInt8(ascii: "}"))
    }
}
