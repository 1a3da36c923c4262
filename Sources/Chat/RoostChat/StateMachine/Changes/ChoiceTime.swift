import NIOCore
package import RoostCore
package import RoostModel

/// Records when and on which device a user made a *choice*: an edit, reaction, vote or pin. If choices arrive out of
/// order, for example from a device that was offline, these times decide which one stays. See
/// docs/internals/decisions/0057-late-changes.md.
package struct ChoiceTime: Sendable, Equatable, WireRecord {
    var user: UserID
    /// A hash of the device's name. The name itself is not stored, because it would have to be erased with its account.
    var device: UInt64
    /// When the user made the choice, in microseconds since 1970 by the leader's clock.
    var chosenAt: Int64

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, WireWord($0.device), $0.chosenAt) }) { Self(user: $0, device: $1.value, chosenAt: $2) }
    }
}

extension ChoiceTime {
    /// How far apart two nodes' clocks can be while neither counts as wrong by the default bound, in microseconds.
    private static let clockDifference: Int64 = 10_000_000

    /// Returns nil for a change whose order does not matter, such as a deletion, and for one that the server makes in
    /// the user's name.
    init?(of change: SendCommand, arrivedAt time: Int64) {
        guard change.change?.kind.overridesEarlier == true, change.device != .reader else { return nil }
        let age: Int64 = min(Int64(clamping: change.terms?.ageMilliseconds ?? 0), max(0, time / 1_000))
        self.init(user: change.sender, device: StableHash.of(change.device.text.utf8), chosenAt: time - age * 1_000)
    }

    /// Returns whether this choice, which arrives `now`, was made before the user's present one.
    ///
    /// If the present choice is dated in the future, the leader has changed or its clock has gone back, and the two
    /// times cannot be compared. The choice that arrives is then the older one only if it has waited longer than the
    /// clocks can differ.
    func isOlder(than present: ChoiceTime, now: Int64) -> Bool {
        if present.chosenAt <= now { return chosenAt < present.chosenAt }
        return now &- chosenAt > Self.clockDifference && !present.chosenAt.isFromWrongClock(now: now)
    }
}

/// The stored time of a user's current choice of one kind for a message. The row is deleted with the message.
package struct StoredChoiceTime: TableRow {
    package static let table = CheckedTable(
        74, "choice_times", key: ["conversation", "target", "user", "kind"],
        values: ["device", "chosen_at", "seq", "sent_at"])

    let time: ChoiceTime
    /// The event that holds the choice.
    let event: ChangeEvent
    private let kind: Int64

    init(_ time: ChoiceTime, of kind: MessageChange.Kind, in event: ChangeEvent) {
        self.time = time
        self.event = event
        self.kind = Int64(kind.tag.rawValue)
    }

    package init(columns row: some StoredColumns, in conversation: ConversationID) throws {
        kind = try row.integer(3)
        time = try ChoiceTime(user: UserID(row.uuid(2)), device: row.bits(4), chosenAt: row.integer(5))
        event = try ChangeEvent(
            conversation: conversation, target: row.bits(1), seq: row.bits(6), sentAt: row.integer(7))
    }

    package var keyCells: [Cell] { [.id(event.conversation), .bits(event.target), .id(time.user), .integer(kind)] }
    package var valueCells: [Cell] {
        [.bits(time.device), .integer(time.chosenAt), .bits(event.seq), .integer(event.sentAt)]
    }
}
