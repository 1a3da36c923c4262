import GRDB
import RoostChat
import Synchronization

/// The connection on which the event loop reads the rows that a decision needs at once.
final class LookupConnection: Sendable {
    private let connection: DatabaseQueue
    private let directory: String?
    /// It rises when a lookup begins and when it ends, so it is odd during one.
    private let steps = Atomic<UInt64>(0)

    init(_ connection: DatabaseQueue, directory: String?) {
        self.connection = connection
        self.directory = directory
    }

    /// A number that identifies the lookup under way, or nil if there is none. Any thread may ask.
    var current: UInt64? {
        let step: UInt64 = steps.load(ordering: .relaxed)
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
    /// Identifies the lookup that the event loop is waiting for, or is nil if there is none.
    package var currentLookup: UInt64? { lookups.current }
}
