import GRDB
import RoostChat
import Synchronization

/// The database connection on which the event loop synchronously reads the rows that it needs at once, such as an
/// account that is not cached. Such a read is called a *lookup*.
final class LookupConnection: Sendable {
    private let connection: DatabaseQueue
    private let directory: String?
    /// A counter that rises when a lookup begins and again when it ends, so it is odd during a lookup.
    private let steps = Atomic<UInt64>(0)

    init(_ connection: DatabaseQueue, directory: String?) {
        self.connection = connection
        self.directory = directory
    }

    /// A number that identifies the lookup under way, or nil if there is none. Any thread may read this property.
    var current: UInt64? {
        let step = steps.load(ordering: .relaxed)
        return step.isMultiple(of: 2) ? nil : step
    }

    func read<T>(inTransaction: Bool = true, _ body: (Database) throws -> T) throws(StoreError) -> T {
        steps.wrappingAdd(1, ordering: .relaxed)
        defer { steps.wrappingAdd(1, ordering: .relaxed) }
        return try mappingErrors(directory: directory, connection) {
            try connection.inDatabase { db in try inTransaction ? db.transaction { try body(db) } : body(db) }
        }
    }

    func close() throws { try connection.close() }
}

extension SQLiteStore {
    /// A number that identifies the lookup that the event loop is waiting for, or nil if there is none.
    package var currentLookup: UInt64? { lookups.current }
}
