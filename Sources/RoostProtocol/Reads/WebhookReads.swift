public import NIOCore
public import RoostModel

/// The next events of a partition's log.
public struct EventsRead: Sendable, Equatable, DeclaredRead, WireRecord {
    /// An index of the log. Nil asks only where the log ends.
    public var after: UInt64?
    /// The caller will ask again soon, so "nothing new" needs no proof of leadership, which would wake an idle group.
    public var isPolling: Bool
    public init(after: UInt64?, isPolling: Bool = false) {
        self.after = after
        self.isPolling = isPolling
    }

    public typealias Answer = EventsAnswer
    static var tag: UInt8 { 96 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .events(self) }
    static var fields: some WireFields<Self> { FieldList({ ($0.after, $0.isPolling) }, Self.init) }
}

public struct EventsAnswer: Sendable, Equatable, WireRecord {
    public var events: [WebhookEvent]
    /// The index to continue after.
    public var through: UInt64
    public var hasMore: Bool
    public init(events: [WebhookEvent] = [], through: UInt64, hasMore: Bool = false) {
        self.events = events
        self.through = through
        self.hasMore = hasMore
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.events, $0.through, $0.hasMore) }, Self.init) }
}

/// An event as an application's server gets it.
public struct WebhookEvent: Sendable, Equatable, WireRecord {
    /// The same whenever the event is sent again.
    public var id: String
    public var type: String
    /// Microseconds since 1970.
    public var time: Int64
    /// One JSON value.
    public var data: ByteBuffer
    public init(id: String, type: String, time: Int64, data: ByteBuffer) {
        self.id = id
        self.type = type
        self.time = time
        self.data = data
    }

    public var json: ByteBuffer {
        var text = JSONText(capacity: data.readableBytes + 128)
        text.object {
            $0.field("id", id)
            $0.field("type", type)
            $0.field("timestamp", Timestamps.rfc3339(time))
            $0.field("data", data)
        }
        return text.bytes
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.type, $0.time, $0.data) }, Self.init) }
}

/// How the feeds that a partition's leader runs are doing.
public struct FeedsRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    public init() {}

    public typealias Answer = [FeedStatus]
    static var tag: UInt8 { 97 }
    var home: HomePartition { .given }
    public var request: ReadRequest { .feeds(self) }
}

public struct FeedStatus: Sendable, Equatable, WireRecord {
    public var name: String
    /// Log entries between the feed and the newest event.
    public var lag: UInt64
    public var pauseReason: String?
    /// Why the last attempt failed, if it did.
    public var error: String?
    public init(name: String, lag: UInt64, pauseReason: String?, error: String?) {
        self.name = name
        self.lag = lag
        self.pauseReason = pauseReason
        self.error = error
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.name, $0.lag, $0.pauseReason, $0.error) }, Self.init) }
}

/// Asked before the `before_send` hook is: is the outcome of this send settled already, and where does it go?
public struct SendPreviewRead: Sendable, Equatable, DeclaredRead, WireRecord {
    public var send: SendCommand
    public init(_ send: SendCommand) {
        self.send = send
        // A decoded send shares the buffer that the socket read, and this read outlives its turn.
        self.send.content = ByteBuffer(buffer: send.content)
    }

    public typealias Answer = SendPreview
    static var tag: UInt8 { 98 }
    var home: HomePartition { .of(send.conversation) }
    public var request: ReadRequest { .sendPreview(self) }
    static var fields: some WireFields<Self> { FieldList({ $0.send }, Self.init) }
}

public struct SendPreview: Sendable, Equatable, WireRecord {
    /// Set if the send repeats an accepted one, or would be refused.
    public var result: CommandResult?
    public var type: ConversationType
    public var name: String?
    /// The other member of a direct conversation.
    public var peer: UserID?
    public init(result: CommandResult?, type: ConversationType, name: String?, peer: UserID?) {
        self.result = result
        self.type = type
        self.name = name
        self.peer = peer
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.result, $0.type, $0.name, $0.peer) }, Self.init) }
}
