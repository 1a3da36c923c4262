package import RoostCore
package import RoostModel

/// What a device has been pushed of one thread, which has a notification of its own. The seqs only rise.
package struct LineMark: Sendable, Equatable, WireRecord {
    package var id: UInt64
    /// The last message that was pushed.
    package var shown: UInt64
    /// The device has been told to take back the notification of any message up to here.
    package var cleared: UInt64 = 0

    var isShowing: Bool { cleared < shown }

    package static var fields: some WireFields<Self> { FieldList({ ($0.id, $0.shown, $0.cleared) }, Self.init) }
}

/// The marks of one device's threads in a conversation.
package struct LineMarks: Sendable, Equatable, WireRecord {
    /// Only so many notifications, the latest ones, can be taken back.
    private static let limit: Int = 8

    package var target: PushTarget
    /// The latest comes first.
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
            let merged: LineMarks = state.conversations[position].lineMarks(mark.target).merged(with: mark)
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
