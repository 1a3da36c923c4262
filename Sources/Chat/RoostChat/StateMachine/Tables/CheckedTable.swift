/// Describes a database table whose rows are derived from the log and protected by checksums.
///
/// The first column is `partition`, or `conversation`, which holds a key that the storage layer gives each
/// conversation. That layer ends each row with a checksum, verifies the checksums in the background, copies the table
/// into snapshots, and empties it for a rebuild. A migration in `Schema` creates the table.
package final class CheckedTable: Sendable, Equatable {
    /// The table's number seeds the checksums of its rows, so never change or reuse a number.
    package let number: UInt64
    package let name: String
    /// The names of the columns, beginning with those of the primary key.
    package let columns: [String]
    package let keyCount: Int
    package let isByConversation: Bool

    package init(_ number: UInt64, _ name: String, key: [String], values: [String] = []) {
        self.number = number
        self.name = name
        columns = key + values
        keyCount = key.count
        isByConversation = key.first == "conversation"
    }

    package static func == (a: CheckedTable, b: CheckedTable) -> Bool { a.number == b.number }
}
