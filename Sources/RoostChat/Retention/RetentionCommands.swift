internal import NIOCore
package import RoostCore
package import RoostModel

/// A new retention floor for a conversation.
package struct FloorRaise: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64
    package init(conversation: ConversationID, seq: UInt64) {
        self.conversation = conversation
        self.seq = seq
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }
}

/// The content of messages up to a seq is removed.
package struct RaiseFloorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var raises: [FloorRaise]
    package init(_ raises: [FloorRaise]) { self.raises = raises }

    package static let tag = CommandTag(13, "raiseFloors")
    package var home: HomePartition { raises.first.map { .of($0.conversation) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.raises }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.raiseFloors(raises, at: stamp, into: &output)
        return .done
    }
}

/// The ids of messages up to a seq are forgotten; only of messages whose content is removed.
package struct RaiseIDFloorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var raises: [FloorRaise]
    package init(_ raises: [FloorRaise]) { self.raises = raises }

    package static let tag = CommandTag(14, "raiseIDFloors")
    package var home: HomePartition { raises.first.map { .of($0.conversation) } ?? .given }
    package static var fields: some WireFields<Self> { FieldList({ $0.raises }, Self.init) }

    package func apply(to state: inout PartitionState, at stamp: Int64, into output: inout ApplyOutput) -> CommandResult
    {
        state.raiseIDFloors(raises, at: stamp, into: &output)
        return .done
    }
}
