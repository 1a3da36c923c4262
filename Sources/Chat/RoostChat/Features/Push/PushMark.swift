package import NIOCore
package import RoostCore
package import RoostModel

/// One device in one conversation. The device shows at most one notification for the conversation's messages outside
/// threads.
package struct PushTarget: Sendable, Hashable, Comparable, WireRecord {
    package var conversation: ConversationID
    package var user: UserID
    package var device: DeviceID

    package init(conversation: ConversationID, user: UserID, device: DeviceID) {
        self.conversation = conversation
        self.user = user
        self.device = device
    }

    package static func < (a: Self, b: Self) -> Bool {
        (a.conversation, a.user, a.device) < (b.conversation, b.user, b.device)
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.conversation, $0.user, $0.device) }, Self.init) }
}

/// Records what has been pushed to a device from one conversation. The numbers are seqs and only rise, so marks may be
/// applied twice or out of order.
package struct PushMark: Sendable, Equatable {
    package var target: PushTarget
    /// The messages up to this seq were pushed or deliberately left out.
    package var settled: UInt64
    /// The seq of the last message that was pushed. A bot's message that was streamed in pieces counts with the seq of
    /// the event that ended it.
    package var shown: UInt64
    /// The device knows that no message up to this seq is unread, or has been told to take its notification back.
    package var cleared: UInt64
    /// The mark of a thread, if the push was about one. It is not stored with this mark, but by a command and in a row
    /// of its own.
    package var line: LineMark?
    package init(_ target: PushTarget, settled: UInt64 = 0, shown: UInt64 = 0, cleared: UInt64 = 0) {
        self.target = target
        self.settled = settled
        self.shown = shown
        self.cleared = cleared
    }

    /// Whether the device shows a notification of the conversation, or counts its messages in the badge.
    package var isShowing: Bool { cleared < shown }

    package func merged(with other: PushMark) -> PushMark {
        PushMark(
            target, settled: max(settled, other.settled), shown: max(shown, other.shown),
            cleared: max(cleared, other.cleared))
    }
}

extension PushMark: WireValue {
    package func encode(into buffer: inout ByteBuffer) {
        conversation.encode(into: &buffer)
        user.encode(into: &buffer)
        device.encode(into: &buffer)
        settled.encode(into: &buffer)
        shown.encode(into: &buffer)
        cleared.encode(into: &buffer)
    }

    @specialized(where Source == ByteBuffer)
    package init<Source: WireSource>(reading buffer: inout Source) throws(PeerCodecError) {
        try self.init(
            PushTarget(conversation: buffer.read(), user: buffer.read(), device: buffer.read()),
            settled: buffer.read(), shown: buffer.read(), cleared: buffer.read())
    }
}

extension PushMark: DeviceRow {
    package static let table = CheckedTable(
        17, "push_marks", key: ["conversation", "user", "device"], values: ["settled", "shown", "cleared"])
    package static var isRoutine: Bool { true }

    package var conversation: ConversationID { target.conversation }
    package var user: UserID { target.user }
    package var device: DeviceID { target.device }
    package var valueCells: [Cell] { [.bits(settled), .bits(shown), .bits(cleared)] }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        let user = UserID(try row.uuid(1))
        let device = DeviceID(validated: try row.text(2))
        try self.init(
            PushTarget(conversation: conversation, user: user, device: device), settled: row.bits(3),
            shown: row.bits(4), cleared: row.bits(5))
    }
}

/// Records in the log what has been pushed, so that a later leader does not push it again.
package struct AdvancePushMarksCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var marks: [PushMark]
    package init(_ marks: [PushMark]) { self.marks = marks }

    package static let tag = CommandTag(43, "advancePushMarks")
    package var home: HomePartition { marks.first.map { .of($0.target.conversation) } ?? .given }
    package var conversations: [ConversationID] { marks.map(\.target.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.marks }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for mark in marks {
            guard let position = state.position(of: mark.target.conversation),
                state.conversations[position].members.isCurrentOrFormer(mark.target.user)
            else { continue }
            let merged = state.conversations[position].pushMark(mark.target).merged(with: mark)
            state.conversations[position].deviceRows.set(merged)
            output.changes.append(.write(merged))
        }
        return .done
    }
}
