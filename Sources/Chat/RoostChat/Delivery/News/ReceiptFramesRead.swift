package import NIOCore
package import RoostCore
package import RoostModel
import RoostProtocol

/// A frame for clients, with the users who are shown it.
package struct ViewedFrame: Sendable, Equatable, WireRecord {
    package var text: ByteBuffer
    package var viewers: [UserID]
    /// Whether the frame goes only to sessions that have its conversation on screen.
    package var needsFocus: Bool

    package init(_ text: ByteBuffer, for viewers: [UserID], needsFocus: Bool = false) {
        self.text = text
        self.viewers = viewers
        self.needsFocus = needsFocus
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.text, $0.viewers, $0.needsFocus) }, Self.init(_:for:needsFocus:))
    }
}

/// Returns the `receipts` frames that bring some members' sessions up to date, no matter which receipts they have
/// missed.
package struct ReceiptFramesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var conversation: ConversationID
    package var viewers: [UserID]

    package init(of conversation: ConversationID, for viewers: [UserID]) {
        self.conversation = conversation
        self.viewers = viewers
    }

    static var tag: UInt8 { 68 }
    var home: HomePartition { .of(conversation) }
    var needs: StateNeeds { .conversations([conversation], for: viewers.first) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.conversation, $0.viewers) }, Self.init(of:for:))
    }

    package func answer(in replica: ReplicaView) -> ReadStep<[ViewedFrame]> {
        let state = replica.state
        guard !state.isHuge(conversation) else { return .answer([]) }
        let members = state.members(of: conversation)
        let asking = Set(viewers)
        return .answer(state.receiptFrames(of: members, in: conversation, for: members.filter(asking.contains)))
    }
}

extension PartitionState {
    /// Returns the frames that tell the viewers how far the members in `moved` have received and read. The conversation
    /// must not have more members than `StateLimits.hugeConversation`.
    func receiptFrames(of moved: [UserID], in id: ConversationID, for viewers: [UserID]) -> [ViewedFrame] {
        let hasTotals = memberCount(of: id) > LeaderStreams.receiptMembers
        func frame(for viewers: [UserID], as viewer: UserID?) -> ViewedFrame {
            let marks = marks(of: id, hasTotals ? members(of: id) : moved, for: viewer)
            let frame = ReceiptsFrame(conversation: id, hasTotals ? .count(ReceiptCount(of: marks)) : .marks(marks))
            return ViewedFrame(frame.text, for: viewers, needsFocus: hasTotals)
        }
        let sharing = viewers.filter { !hidesReceipts($0) }
        // Users who hide their receipts see only their own read mark.
        let hiding = hasTotals ? [] : viewers.filter(hidesReceipts)
        return (sharing.isEmpty ? [] : [frame(for: sharing, as: nil)]) + hiding.map { frame(for: [$0], as: $0) }
    }
}
