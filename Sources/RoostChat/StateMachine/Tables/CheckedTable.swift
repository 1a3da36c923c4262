/// A table of state that is derived from the log. Its first column is `partition`, or `conversation`, which holds a
/// key that storage gives each conversation. Storage ends each row with a checksum, scrubs the table, copies it into
/// snapshots, and empties it for a rebuild. A migration in `Schema` creates it.
package final class CheckedTable: Sendable, Equatable {
    /// It seeds the checksums of the rows: never change or reuse one.
    package let number: UInt64
    package let name: String
    /// The primary key comes first.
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
