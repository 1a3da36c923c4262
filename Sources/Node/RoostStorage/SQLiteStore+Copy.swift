import GRDB
package import RoostChat
import Synchronization

extension SQLiteStore {
    /// Fills this new in-memory database with everything that `source` has committed. The simulator uses it to copy a
    /// disk.
    package func copy(from source: SQLiteStore) throws(StoreError) {
        try mappingErrors(directory: nil) { try source.writer.backup(to: writer) }
        let slot = source.lastSlot.withLock { $0 }
        lastSlot.withLock { $0 = slot }
    }
}
