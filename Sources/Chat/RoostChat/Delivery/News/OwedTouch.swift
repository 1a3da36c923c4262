package import RoostCore
import RoostModel

/// Records that the partitions of a user's conversations may not have heard of a change in the user's account. Telling
/// them is called a *touch*.
///
/// The log entry that changes the account also writes this row, so no crash can come between the two. `ListToucher`
/// then sends each partition a `TouchConversationsCommand`, and removes the row.
package struct OwedTouch: Sendable, Hashable, WireRecord {
    package var user: UserID
    var cause: TouchConversationsCommand.Cause
    /// The index of the log entry that last changed the account for this cause.
    var index: UInt64

    package static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.cause, $0.index) }, Self.init) }

    package func command(for partition: PartitionID) -> TouchConversationsCommand {
        TouchConversationsCommand(of: user, in: partition, cause: cause)
    }
}

extension OwedTouch: SortedRow {
    package static let table = CheckedTable(79, "owed_touches", key: ["partition", "user", "cause"], values: ["entry"])
    package var keyCells: [Cell] { [.id(user), .integer(Int64(cause.rawValue))] }
    package var valueCells: [Cell] { [.bits(index)] }

    package init(columns row: some StoredColumns) throws {
        let cause = TouchConversationsCommand.Cause(rawValue: UInt8(clamping: try row.integer(2)))
        try self.init(user: UserID(row.uuid(1)), cause: cause ?? .profile, index: row.bits(3))
    }

    package func precedes(_ other: Self) -> Bool { (user, cause.rawValue) < (other.user, other.cause.rawValue) }
}

extension PartitionState {
    /// All touches that this partition's accounts owe, sorted by user.
    package var owedTouches: [OwedTouch] { resident[OwedTouch.self].rows }

    func owedTouches(of user: UserID) -> [OwedTouch] {
        Array(owedTouches[owedTouches.lowerBound { $0.user < user }...].prefix { $0.user == user })
    }

    mutating func oweTouch(of user: UserID, cause: TouchConversationsCommand.Cause, into output: inout ApplyOutput) {
        let touch = OwedTouch(user: user, cause: cause, index: appliedIndex)
        resident[OwedTouch.self].write(touch, into: &output)
    }
}

/// Returns the touches that a user's account owes, together with the partitions that they must reach (the user's
/// footprint).
package struct OwedTouchesRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var user: UserID

    package init(of user: UserID) { self.user = user }

    static var tag: UInt8 { 67 }
    var home: HomePartition { .of(user) }
    package static var fields: some WireFields<Self> { FieldList({ $0.user }, Self.init(of:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<HomeAnswer<[OwedTouch]>> {
        .answer(HomeAnswer(replica.state.owedTouches(of: user), footprint: replica.state.footprint(of: user)))
    }
}

/// Removes a user's owed touches once all their partitions have applied them. A touch for a later change stays.
package struct SettleTouchesCommand: Sendable, Equatable, StoredCommand, WireRecord {
    package var user: UserID
    package var throughIndex: UInt64

    package init(_ touches: [OwedTouch], of user: UserID) {
        self.init(user: user, throughIndex: touches.map(\.index).max() ?? 0)
    }

    private init(user: UserID, throughIndex: UInt64) {
        self.user = user
        self.throughIndex = throughIndex
    }

    package static let tag = CommandTag(121, "settleTouches")
    package var home: HomePartition { .of(user) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.user, $0.throughIndex) }, Self.init(user:throughIndex:))
    }

    package func apply(to state: inout PartitionState, stamp: Int64, into output: inout ApplyOutput) -> CommandResult {
        for touch in state.owedTouches(of: user) where touch.index <= throughIndex {
            state.resident[OwedTouch.self].delete(touch, into: &output)
        }
        return .done
    }
}
