package import NIOCore
package import RoostCore
package import RoostModel

/// A kind of row, with a table of its own. A command writes one with `StateChange.write`, and its feature lists it.
package protocol TableRow: Sendable, Equatable {
    static var table: CheckedTable { get }
    /// See `StateChange.isRoutine`.
    static var isRoutine: Bool { get }
    /// The table's key, without the partition.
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

/// What a feature keeps about one device in one conversation, under the key `conversation, user, device`. It is loaded
/// with the conversation, and deleted with the device.
package protocol DeviceRow: TableRow {
    var conversation: ConversationID { get }
    var user: UserID { get }
    var device: DeviceID { get }
    init(columns row: some StoredColumns, in conversation: ConversationID) throws
}

extension DeviceRow {
    package var keyCells: [Cell] { [.id(conversation), .id(user), .text(device.text)] }
}

/// What a feature keeps about a group or channel, under a key that begins with `conversation`. It is loaded with it.
package protocol GroupRow: TableRow {
    /// Whether it is also part of each member's view: see `Memberships`.
    static var isInViews: Bool { get }
    var conversation: ConversationID { get }
    init(columns row: some StoredColumns, in conversation: ConversationID) throws
    /// Replaces a row with the same key.
    func restore(into conversation: inout ConversationState)
}

extension GroupRow {
    package static var isInViews: Bool { false }
}

/// A row of a conversation that is not kept in memory, although its value depends on what is stored. The writer looks
/// that up. Its key begins with `conversation`.
package protocol MergedRow: TableRow {
    init(columns row: some StoredColumns, in conversation: ConversationID) throws
    /// The row to store, or nil to leave the table as it is.
    /// - Parameter previous: the stored row with the same key, or else the conversation's last row before it.
    func merged(with previous: Self?) -> Self?
}

/// What is written into a column.
package enum Cell: Sendable, Hashable {
    case integer(Int64)
    case text(String?)
    case uuid(UUID128)
    /// An empty one is stored as NULL.
    case blob(ByteBuffer?)

    static func bits(_ number: UInt64) -> Cell { .integer(Int64(bitPattern: number)) }
    static func id<Kind>(_ id: Identifier<Kind>) -> Cell { .uuid(id.uuid) }
}

/// A row whose checksum matched. Columns are numbered as in its `CheckedTable`, from 0.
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

/// A row that needs an entry of the log, whose command `remains` as long. The scrub checks that it is there.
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
    /// It replaces a row with the same key.
    package static func write(_ row: some TableRow) -> StateChange { .row(RowChange(row: row, isDeletion: false)) }
    package static func delete(_ row: some TableRow) -> StateChange { .row(RowChange(row: row, isDeletion: true)) }
    static func merge(_ row: some MergedRow) -> StateChange {
        .row(RowChange(row: row, isDeletion: false, isMerged: true))
    }

    /// Nil unless it writes a row of this kind.
    package func written<Row: TableRow>(_ kind: Row.Type) -> Row? {
        guard case .row(let change) = self, !change.isDeletion, type(of: change.row) == kind else { return nil }
        return change.row as? Row
    }
}
