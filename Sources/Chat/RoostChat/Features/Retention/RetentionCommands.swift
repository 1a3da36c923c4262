package import RoostCore
package import RoostModel

/// A new floor for a conversation: the seq up to which retention removes the content or the ids of its messages.
package struct FloorRaise: Sendable, Equatable, WireRecord {
    package var conversation: ConversationID
    package var seq: UInt64

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.seq) }, Self.init) }
}

/// Removes the content of messages up to a seq, in each of the given conversations.
package struct RaiseFloorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var raises: [FloorRaise]
    package init(_ raises: [FloorRaise]) { self.raises = raises }

    package static let tag = CommandTag(13, "raiseFloors")
    package var home: HomePartition { raises.first.map { .of($0.conversation) } ?? .given }
    package var conversations: [ConversationID] { raises.map(\.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.raises }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for raise in raises {
            guard let position = state.position(of: raise.conversation) else { continue }
            let floor = state.conversations[position].retention.floor
            let seq = min(raise.seq, state.conversations[position].lastSeq)
            guard seq > floor else { continue }
            state.conversations[position].retention.floor = seq
            if state.conversations[position].retention.markSeq == 0 {
                state.conversations[position].retention.markSeq = seq
                state.conversations[position].retention.markAt = state.time(at: stamp)
            }
            output.changes.append(.conversation(state.conversations[position].row))
            output.changes.append(.write(Removal(conversation: raise.conversation, seq: seq, time: state.time)))
            output.changes.append(.stripped(conversation: raise.conversation, SeqRange(after: floor, through: seq)))
        }
        return .done
    }
}

/// Forgets the ids of messages up to a seq, in each of the given conversations. It affects only messages whose content
/// has been removed.
package struct RaiseIDFloorsCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var raises: [FloorRaise]
    package init(_ raises: [FloorRaise]) { self.raises = raises }

    package static let tag = CommandTag(14, "raiseIDFloors")
    package var home: HomePartition { raises.first.map { .of($0.conversation) } ?? .given }
    package var conversations: [ConversationID] { raises.map(\.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.raises }, Self.init) }

    /// Raises the id floors. The newest message of a conversation always keeps its row, which records the last seq.
    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for raise in raises {
            guard let position = state.position(of: raise.conversation) else { continue }
            var retention = state.conversations[position].retention
            let before = retention.idFloor
            let seq = min(raise.seq, retention.floor, state.conversations[position].lastSeq &- 1)
            guard seq > before else { continue }
            retention.idFloor = seq
            if seq >= min(retention.markSeq, state.conversations[position].lastSeq &- 1) {
                // `markSeq` is an earlier floor whose ids were waiting to be forgotten. The ids of messages that were
                // removed above it begin their waiting period now.
                let more = retention.floor > retention.markSeq
                retention.markSeq = more ? retention.floor : 0
                retention.markAt = more ? state.time(at: stamp) : 0
            }
            state.conversations[position].retention = retention
            output.changes.append(.conversation(state.conversations[position].row))
            output.changes.append(
                .idsForgotten(conversation: raise.conversation, SeqRange(after: before, through: seq)))
        }
        return .done
    }
}
