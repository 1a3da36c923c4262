import GRDB
internal import RoostChat
internal import RoostCore
import RoostModel

/// The storage side of a feature of messages (a `MessageExtension`, such as threads) that needs SQL of its own. An
/// instance represents the feature's rows in one conversation, and is created only if the conversation has such rows.
protocol StoredExtension: SendableMetatype {
    /// The table with a row for each message that the feature concerns. Its key is the conversation and the seq.
    static var table: CheckedTable { get }
    /// For each of the feature's tables, by name, the words that tell an operator what was lost if a row is damaged
    /// beyond repair.
    static var losses: [String: String] { get }
    /// An SQL expression for the result of `uncounted` in the conversation ?1, from the seq ?2 through ?3. It is NULL
    /// unless that number is the same for all users.
    static var uncountedForAll: String { get }

    init(db: Database, partition: PartitionID, key: Int64)
    /// Adds the feature's data to a message that is being read, even if the message is deleted.
    /// - Parameter related: rows that were read ahead for the message, if any were.
    func add(to message: inout Message, _ query: MessageQuery, _ related: RelatedRows?) throws
    /// Returns whether the message counts towards the user's unread messages in the main line, which is the
    /// conversation outside of its threads.
    func isCounted(_ seq: UInt64, for user: UserID) throws -> Bool
    /// Returns the number of messages in the range for which `isCounted` is false.
    func uncounted(in range: ClosedRange<UInt64>, for user: UserID) throws -> UInt64
    /// Deletes the feature's rows for a range of messages that are removed entirely, without leaving a placeholder.
    func forget(_ range: ClosedRange<UInt64>) throws
}

/// The list of all `StoredExtension` types, and SQL that combines them.
enum StoredExtensions {
    private static let all: [any StoredExtension.Type] = [ReplyRows.self, AboveMarkRows.self]

    static func loss(ofRowIn table: String) -> String? { all.lazy.compactMap { $0.losses[table] }.first }

    /// An SQL expression with a bit for each extension that has rows in the conversation ?1.
    static let presence: String = all.enumerated().reduce("0") { sum, item in
        sum + " + \(1 << item.offset) * EXISTS (SELECT 1 FROM \(item.element.table.name) WHERE conversation = ?1)"
    }
    /// An SQL expression for the sum of all extensions' `uncountedForAll`.
    static let uncountedForAll: String = all.map { $0.uncountedForAll }.joined(separator: " + ")
    private static let selectPresence: String = "SELECT \(presence)"

    /// Returns an instance of each extension that has rows in the conversation `key`.
    /// - Parameter bits: the value of the expression `presence`, if the caller has already selected it.
    static func present(
        _ bits: Int64? = nil, db: Database, partition: PartitionID, key: Int64
    ) throws -> [any StoredExtension] {
        guard let bits = try bits ?? db.firstInteger(selectPresence, key), bits != 0 else { return [] }
        return all.indices.filter { bits & 1 << $0 != 0 }.map { all[$0].init(db: db, partition: partition, key: key) }
    }
}
