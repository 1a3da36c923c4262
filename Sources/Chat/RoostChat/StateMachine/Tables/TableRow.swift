package import NIOCore
package import RoostCore
package import RoostModel

/// A kind of row that has a database table of its own. A command writes such a row with `StateChange.write`, and the
/// feature that owns the type lists it among its rows.
package protocol TableRow: Sendable, Equatable {
    static var table: CheckedTable { get }
    /// Whether every plain message, acknowledgement or push makes such a row. Routine rows are written to disk with a
    /// delay, because the log has them already. Other rows are written at once.
    static var isRoutine: Bool { get }
    /// The values of the primary key's columns, without the partition.
    var keyCells: [Cell] { get }
    var valueCells: [Cell] { get }
}

extension TableRow {
    package static var isRoutine: Bool { false }

    func equals(_ other: any TableRow) -> Bool { self == other as? Self }
}

/// A row of a table whose first column is `partition`.
package protocol PartitionRow: TableRow {
    init(columns row: some StoredColumns) throws
}

/// A row that a feature keeps about one device in one conversation, under the key `conversation, user, device`. The row
/// is loaded with the conversation, and deleted with the device.
package protocol DeviceRow: TableRow {
    var conversation: ConversationID { get }
    var user: UserID { get }
    var device: DeviceID { get }
    init(columns row: some StoredColumns, in conversation: ConversationID) throws
}

extension DeviceRow {
    package var keyCells: [Cell] { [.id(conversation), .id(user), .text(device.text)] }
}

/// A row that a feature keeps about a group or channel, under a key that begins with `conversation`. The row is loaded
/// with the conversation.
package protocol GroupRow: TableRow {
    /// Whether the row is also part of each member's view, which is the small copy of the conversation in that member's
    /// list of conversations (`Memberships`).
    static var isInViews: Bool { get }
    var conversation: ConversationID { get }
    init(columns row: some StoredColumns, in conversation: ConversationID) throws
    /// Puts this row into the conversation's state, in place of any row with the same key.
    func restore(into conversation: inout ConversationState)
}

extension GroupRow {
    package static var isInViews: Bool { false }
}

/// A row of a conversation that is not kept in memory, although its new value depends on a stored row. The thread that
/// writes to the database looks up that stored row. The key begins with `conversation`.
package protocol MergedRow: TableRow {
    init(columns row: some StoredColumns, in conversation: ConversationID) throws
    /// Returns the row to store, or nil to leave the table as it is.
    /// - Parameter previous: the stored row with the same key, or else the conversation's last row before that key.
    func merged(with previous: Self?) -> Self?
}

/// The value of one column in a row.
package enum Cell: Sendable, Hashable {
    case integer(Int64)
    case text(String?)
    case uuid(UUID128)
    /// An empty blob is stored as NULL.
    case blob(ByteBuffer?)

    static func bits(_ number: UInt64) -> Cell { .integer(Int64(bitPattern: number)) }
    static func id<Kind>(_ id: Identifier<Kind>) -> Cell { .uuid(id.uuid) }
}

/// The columns of a stored row whose checksum has been verified. They are numbered from 0, in the order of
/// `CheckedTable.columns`.
package protocol StoredColumns {
    func integer(_ index: Int) throws -> Int64
    func bits(_ index: Int) throws -> UInt64
    func text(_ index: Int) throws -> String
    func optionalText(_ index: Int) throws -> String?
    func uuid(_ index: Int) throws -> UUID128
    func buffer(_ index: Int) throws -> ByteBuffer
    func decoded<Value: BinaryCodable>(_ index: Int) throws -> Value
    func decodedIfPresent<Value: BinaryCodable>(_ index: Int) throws -> Value?
}

/// A row that depends on an entry of the log. The entry's command must implement `remains` so that compaction keeps the
/// entry for as long as the row exists. The background check of the database verifies that the entry is there.
package protocol EntryKeepingRow: PartitionRow {
    var keptEntry: UInt64? { get }
}

/// A row to write or to delete.
package struct RowChange: Sendable, Equatable {
    package let row: any TableRow
    package let isDeletion: Bool
    /// Whether the row is a `MergedRow` that has yet to be merged.
    package fileprivate(set) var isMerged: Bool = false

    package var table: CheckedTable { type(of: row).table }

    package static func == (a: Self, b: Self) -> Bool {
        a.isDeletion == b.isDeletion && a.isMerged == b.isMerged && a.row.equals(b.row)
    }
}

extension StateChange {
    /// Returns a change that writes the row, in place of any row with the same key.
    package static func write(_ row: some TableRow) -> StateChange { .row(RowChange(row: row, isDeletion: false)) }
    package static func delete(_ row: some TableRow) -> StateChange { .row(RowChange(row: row, isDeletion: true)) }
    static func merge(_ row: some MergedRow) -> StateChange {
        .row(RowChange(row: row, isDeletion: false, isMerged: true))
    }

    /// Returns the row that this change writes, or nil unless it writes a row of this kind.
    package func written<Row: TableRow>(_ kind: Row.Type) -> Row? {
        guard case .row(let change) = self, !change.isDeletion, type(of: change.row) == kind else { return nil }
        return change.row as? Row
    }
}
