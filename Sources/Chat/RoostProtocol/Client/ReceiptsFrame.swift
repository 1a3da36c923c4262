public import RoostModel

/// How far a member has got in a conversation.
public struct MemberMark: JSONRecord, NestedRecord, Sendable, Equatable {
    public var user: UserID
    /// Acknowledged by one of their devices.
    public var delivered: UInt64
    public var read: UInt64
    /// In a direct conversation, the marks say nothing about these seqs.
    public var missed: [MissedSeqs] = []
    public init(user: UserID, delivered: UInt64, read: UInt64) {
        self.user = user
        self.delivered = delivered
        self.read = read
    }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(
            user: json.required("user_id"), delivered: json.optional("delivered") ?? 0, read: json.optional("read") ?? 0
        )
        missed = try json.optional("missed") ?? []
    }

    package func writeFields(to json: inout JSONText) {
        json.field("user_id", user)
        json.field("delivered", delivered)
        json.field("read", read)
        if !missed.isEmpty { json.field("missed", missed) }
    }
}

/// A run of seqs that were never sent to a member. Both ends are included.
public struct MissedSeqs: JSONRecord, NestedRecord, Sendable, Equatable {
    public var from: UInt64
    public var to: UInt64
    public init(from: UInt64, to: UInt64) { (self.from, self.to) = (from, to) }

    init(_ json: JSONObject) throws(FrameError) { try self.init(from: json.required("from"), to: json.required("to")) }

    package func writeFields(to json: inout JSONText) {
        json.field("from", from)
        json.field("to", to)
    }
}

/// How many members have received and read a message.
public struct ReceiptCount: Sendable, Equatable {
    public var seq: UInt64
    public var delivered: UInt64
    public var read: UInt64
    public init(seq: UInt64, delivered: UInt64, read: UInt64) {
        self.seq = seq
        self.delivered = delivered
        self.read = read
    }

    /// Counts for the newest message that anybody has read.
    package init(of marks: [MemberMark]) {
        let newest = marks.lazy.map(\.read).max() ?? 0
        self.init(
            seq: newest, delivered: UInt64(marks.count { $0.delivered >= newest || $0.read >= newest }),
            read: UInt64(marks.count { $0.read >= newest }))
    }
}

/// Members have received or read more than before.
public struct ReceiptsFrame: TextFrame, Sendable, Equatable {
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

    package var op: String { "receipts" }

    init(_ json: JSONObject) throws(FrameError) {
        conversation = try json.required("conversation_id")
        if let seq: UInt64 = try json.optional("seq") {
            receipts = try .count(.init(seq: seq, delivered: json.required("delivered"), read: json.required("read")))
        } else {
            receipts = .marks(try json.required("marks"))
        }
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        switch receipts {
        case .marks(let marks): json.field("marks", marks)
        case .count(let count):
            json.field("seq", count.seq)
            json.field("delivered", count.delivered)
            json.field("read", count.read)
        }
    }
}
