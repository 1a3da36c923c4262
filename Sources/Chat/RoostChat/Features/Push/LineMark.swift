package import RoostCore
package import RoostModel

/// Records what has been pushed to a device from one thread, because each thread has a notification of its own. The
/// seqs only rise.
package struct LineMark: Sendable, Equatable, WireRecord {
    /// The seq of the thread's first message, which identifies the thread.
    package var id: UInt64
    /// The seq of the last message that was pushed.
    package var shown: UInt64
    /// The device has been told to take back the notification of any message up to this seq.
    package var cleared: UInt64 = 0

    var isShowing: Bool { cleared < shown }

    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.shown, $0.cleared) }, Self.init) }
}

/// The push marks of one device for the threads of a conversation.
package struct LineMarks: Sendable, Equatable, WireRecord {
    /// The most marks that are kept. Only the notifications of these threads, the latest ones, can be taken back.
    private static let limit: Int = 8

    package var target: PushTarget
    /// One mark for each thread, the most recently pushed first.
    package var lines: [LineMark]

    package init(_ target: PushTarget, _ lines: [LineMark]) {
        self.target = target
        self.lines = lines
    }

    package static var fields: some WireFields<Self> { FieldList({ ($0.target, $0.lines) }, Self.init) }

    fileprivate func merged(with other: Self) -> Self {
        let byID: [UInt64: LineMark] = Dictionary((lines + other.lines).map { ($0.id, $0) }) {
            LineMark(id: $0.id, shown: max($0.shown, $1.shown), cleared: max($0.cleared, $1.cleared))
        }
        return Self(target, Array(byID.values.sorted { ($1.shown, $0.id) < ($0.shown, $1.id) }.prefix(Self.limit)))
    }
}

extension LineMarks: DeviceRow, BinaryCodable {
    package static let table: CheckedTable = CheckedTable(
        52, "push_lines", key: ["conversation", "user", "device"], values: ["marks"])
    package static var isRoutine: Bool { true }

    package var conversation: ConversationID { target.conversation }
    package var user: UserID { target.user }
    package var device: DeviceID { target.device }
    package var valueCells: [Cell] { [.blob(encoded)] }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws { self = try row.decoded(3) }
}

/// Records in the log which replies have been pushed to devices, and which of their notifications were taken back.
package struct AdvanceLineMarksCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var marks: [LineMarks]

    package init(_ marks: [LineMarks]) { self.marks = marks }

    package static let tag: CommandTag = CommandTag(202, "advanceLineMarks")
    package var home: HomePartition { marks.first.map { .of($0.conversation) } ?? .given }
    package var conversations: [ConversationID] { marks.map(\.conversation) }
    package static var fields: some WireFields<Self> { FieldList({ $0.marks }, Self.init) }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for mark in marks {
            guard let position = state.position(of: mark.conversation),
                state.conversations[position].members.isCurrentOrFormer(mark.user)
            else { continue }
            let merged = state.conversations[position].lineMarks(mark.target).merged(with: mark)
            state.conversations[position].deviceRows.set(merged)
            output.changes.append(.write(merged))
        }
        return .done
    }
}

extension ConversationState {
    func lineMarks(_ target: PushTarget) -> LineMarks {
        deviceRows.first(of: target.user) { (marks: LineMarks) in marks.device == target.device }
            ?? LineMarks(target, [])
    }

    func isLineShown(to user: UserID) -> Bool {
        deviceRows.first(of: user) { (marks: LineMarks) in marks.lines.contains(where: \.isShowing) } != nil
    }
}
