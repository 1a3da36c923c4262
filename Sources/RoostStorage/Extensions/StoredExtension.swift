import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The storage side of a `MessageExtension` that needs SQL of its own. A value stands for the extension's rows in one
/// conversation, and exists only if there are any.
protocol StoredExtension: SendableMetatype {
    static var table: CheckedTable { get }
    /// What an operator is told is lost with a row, by the names of its tables.
    static var losses: [String: String] { get }
    /// An SQL expression for `uncounted` in the conversation ?1, from the seq ?2 through ?3. It is NULL unless that number
    /// is the same for all users.
    static var uncountedForAll: String { get }

    init(db: Database, partition: PartitionID, key: Int64)
    /// Adds to a message that is read, even a deleted one.
    /// - Parameter related: rows that were read ahead for the message, if any were.
    func add(to message: inout Message, _ query: MessageQuery, _ related: RelatedRows?) throws
    /// Whether the message counts in the user's unread messages of the main line.
    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool
    /// How many messages in the range do not count so.
    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64
    /// Deletes the rows of messages that are removed without a placeholder.
    func forget(_ range: ClosedRange<UInt64>) throws
}

enum StoredExtensions {
    private static let all: [any StoredExtension.Type] = [ReplyRows.self, AboveMarkRows.self]

    static func loss(ofRowIn table: String) -> String? { all.lazy.compactMap { $0.losses[table] }.first }

    /// An SQL expression with a bit for each extension that has rows in the conversation ?1.
    static let presence: String = all.enumerated().reduce("0") { sum, item in
        sum + " + \(1 << item.offset) * EXISTS (SELECT 1 FROM \(item.element.table.name) WHERE conversation = ?1)"
    }
    /// The sum of the extensions' `uncountedForAll`.
    static let uncountedForAll: String = all.map { $0.uncountedForAll }.joined(separator: " + ")
    private static let selectPresence: String = "SELECT \(presence)"

    /// - Parameter bits: the value of `presence`, if the caller has it.
    static func present(
        _ bits: Int64? = nil, db: Database, partition: PartitionID, key: Int64
    ) throws -> [any StoredExtension] {
        guard let bits = try bits ?? db.firstInteger(selectPresence, key), bits != 0 else { return [] }
        return all.indices.filter { bits & 1 << $0 != 0 }.map { all[$0].init(db: db, partition: partition, key: key) }
    }
}
