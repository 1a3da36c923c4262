package import NIOCore
public import RoostModel

/// What a session is, told as its first frame.
package struct WelcomeFrame: TextFrame, Sendable, Equatable {
    package var session: SessionID
    package var node: NodeID
    package var user: UserID
    package var device: DeviceID
    /// Seconds between the server's pings.
    package var heartbeat: Int
    /// Longest frame a client may send, in bytes.
    package var maxFrame: Int
    /// Most messages on the way to the client without acknowledgement.
    package var window: Int
    /// Addresses of all nodes, where the client may connect as well.
    package var nodes: [String]
    /// Seqs hold as long as this stays the same. It changes when the cluster is restored or recovered.
    package var clusterID: String?
    /// The cluster's time, in microseconds since 1970. A device's own clock may be wrong.
    package var time: Int64?
    /// The features of sessions that the node offers.
    package var features: [String] = []
    /// The node reaches no majority of its cluster, so messages may wait. The session ends when that changes.
    package var isLimited: Bool = false
    /// The cluster lacks the message that the client has named in `seen`, so it has gone back in time. Seqs that the
    /// client knows may now belong to other messages, as after a change of `clusterID`.
    package var rewound: Bool = false
    /// This node's entry in `nodes`. The client may have reached it under another URL.
    package var nodeURL: String?
    package init(
        session: SessionID, node: NodeID, user: UserID, device: DeviceID, heartbeat: Int, maxFrame: Int, window: Int,
        nodes: [String], clusterID: String? = nil, time: Int64? = nil
    ) {
        self.session = session
        self.node = node
        self.user = user
        self.device = device
        self.heartbeat = heartbeat
        self.maxFrame = maxFrame
        self.window = window
        self.nodes = nodes
        self.clusterID = clusterID
        self.time = time
    }

    package var op: String { "welcome" }

    init(_ json: JSONObject) throws(FrameError) {
        session = SessionID(try json.required("session", "hexadecimal") { UInt64($0.string ?? "", radix: 16) })
        node = NodeID(try json.required("node_id") as String)
        user = try json.required("user_id")
        device = try json.required("device_id")
        heartbeat = try json.required("heartbeat")
        maxFrame = try json.required("max_frame")
        window = try json.required("window")
        nodes = try json.required("nodes")
        clusterID = try json.optional("cluster_id")
        time = try json.optional("time", "a time", \.microseconds)
        features = try json.optional("features") ?? []
        isLimited = try json.optional("limited") ?? false
        rewound = try json.optional("rewound") ?? false
        nodeURL = try json.optional("node_url")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("session", session.description)
        json.field("node_id", node.name)
        json.field("user_id", user)
        json.field("device_id", device)
        json.field("heartbeat", heartbeat)
        json.field("max_frame", maxFrame)
        json.field("window", window)
        json.field("nodes", nodes)
        json.field("cluster_id", ifPresent: clusterID)
        if let time { json.field("time", microseconds: time) }
        if !features.isEmpty { json.field("features", features) }
        if isLimited { json.field("limited", true) }
        if rewound { json.field("rewound", true) }
        if let nodeURL { json.field("node_url", nodeURL) }
    }
}

/// What was unread when the session opened is written; `incomplete` where a partition had no leader in time.
package struct CaughtUpFrame: TextFrame, Sendable, Equatable {
    package var incomplete: Bool
    package init(incomplete: Bool = false) { self.incomplete = incomplete }

    package var op: String { "caught_up" }
    package func writeFields(to json: inout JSONText) { if incomplete { json.field("incomplete", true) } }
}

/// A message, or a change of one, on its way to sessions: `message` or `changed`. All but the number is the same for all of
/// them, so it is encoded once.
package enum MessageFrame {
    /// What follows the number, for any number of receivers.
    package static func encodeTail(_ message: Message) -> ByteBuffer {
        let names = message.type.utf8.count + message.originDevice.text.utf8.count
        var tail = JSONText(capacity: 328 + names + message.content.readableBytes)
        message.writeFields(to: &tail)
        tail.bytes.writeInteger(UInt8(ascii: "}"))
        return tail.bytes
    }

    /// How many bytes `write` writes.
    static func length(n: UInt64, tail: ByteBuffer) -> Int {
        var (digits, rest): (Int, UInt64) = (1, n / 10)
        while rest > 0 { (digits, rest) = (digits + 1, rest / 10) }
        // All operations have names of the same length.
        return Operation.message.opening.utf8CodeUnitCount + digits + 1 + tail.readableBytes
    }

    /// The frames that have a delivery number.
    package enum Operation: Sendable {
        case message, changed, updated

        fileprivate var opening: StaticString {
            switch self {
            case .message: #"{"op":"message","n":"#
            case .changed: #"{"op":"changed","n":"#
            case .updated: #"{"op":"updated","n":"#
            }
        }
    }

    /// A whole frame for one session.
    package static func write(n: UInt64, isChange: Bool = false, tail: ByteBuffer, into buffer: inout ByteBuffer) {
        write(isChange ? .changed : .message, n: n, tail: tail, into: &buffer)
    }

    static func write(_ operation: Operation, n: UInt64, tail: ByteBuffer, into buffer: inout ByteBuffer) {
        buffer.writeStaticString(operation.opening)
        buffer.writeJSON(number: n)
        buffer.writeInteger(UInt8(ascii: ","))
        buffer.writeImmutableBuffer(tail)
    }
}

/// A send is committed.
@usableFromInline
package struct AcceptedFrame: TextFrame, Sendable, Equatable {
    package var id: MessageID
    package var conversation: ConversationID
    package var seq: UInt64
    /// Hybrid logical clock, microseconds since 1970.
    package var sentAt: Int64
    /// When the message disappears, in microseconds since 1970.
    package var expiresAt: Int64?
    @usableFromInline
    package init(id: MessageID, conversation: ConversationID, seq: UInt64, sentAt: Int64, expiresAt: Int64? = nil) {
        self.id = id
        self.conversation = conversation
        self.seq = seq
        self.sentAt = sentAt
        self.expiresAt = expiresAt
    }

    package var op: String { "accepted" }

    init(_ json: JSONObject) throws(FrameError) {
        id = try json.required("id")
        conversation = try json.required("conversation_id")
        seq = try json.required("seq")
        sentAt = try json.time("sent_at")
        expiresAt = try json.optional("expires_at", "a time", \.microseconds)
    }

    package func writeFields(to json: inout JSONText) {
        json.field("id", id)
        json.field("conversation_id", conversation)
        json.field("seq", seq)
        json.field("sent_at", microseconds: sentAt)
        if let expiresAt { json.field("expires_at", microseconds: expiresAt) }
    }
}

/// Messages that retention took before this device had them: seq `from` to `to`, both included.
package struct SkippedFrame: TextFrame, Sendable, Equatable {
    package var conversation: ConversationID
    package var from: UInt64
    package var to: UInt64
    package init(conversation: ConversationID, from: UInt64, to: UInt64) {
        self.conversation = conversation
        self.from = from
        self.to = to
    }

    package var op: String { "skipped" }

    init(_ json: JSONObject) throws(FrameError) {
        conversation = try json.required("conversation_id")
        from = try json.required("from")
        to = try json.required("to")
    }

    package func writeFields(to json: inout JSONText) {
        json.field("conversation_id", conversation)
        json.field("from", from)
        json.field("to", to)
    }
}
