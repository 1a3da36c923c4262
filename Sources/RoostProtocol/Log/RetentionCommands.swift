internal import NIOCore
public import RoostModel

/// A new retention floor for a conversation.
public struct FloorRaise: Sendable, Equatable, WireRecord {
    public var conversation: ConversationID
    public var seq: UInt64
    public init(conversation: ConversationID, seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }
}

/// The content of messages up to a seq is removed.
public struct RaiseFloorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var raises: [FloorRaise]
    public init(_ raises: [FloorRaise]) { self.raises = raises }

    static var tag: CommandTag { .raiseFloors }
    var home: HomePartition { raises.first.map { .of($0.conversation) } ?? .given }
    static var fields: some WireFields<Self> { FieldList({ $0.raises }, Self.init) }
}

/// The ids of messages up to a seq are forgotten; only of messages whose content is removed.
public struct RaiseIDFloorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    public var raises: [FloorRaise]
    public init(_ raises: [FloorRaise]) { self.raises = raises }

    static var tag: CommandTag { .raiseIDFloors }
    var home: HomePartition { raises.first.map { .of($0.conversation) } ?? .given }
    static var fields: some WireFields<Self> { FieldList({ $0.raises }, Self.init) }
}
