package import RoostChat
package import RoostCore
@_exported import RoostStorageAPI

/// A store whose state is in SQL tables. Each feature implements its reads in an extension of this protocol, through a
/// `StateReader`.
package protocol TableStore: NodeStore {
    /// Runs `body` on a consistent view of the partition's state tables.
    func readState<T>(of partition: PartitionID, _ body: (StateReader) throws -> T) throws(StoreError) -> T
}

extension TableStore {
    package func loadRows(
        _ request: StateRequest, of partition: PartitionID
    ) throws(StoreError) -> (StateRows, UInt64) {
        try readState(of: partition) { (try $0.rows(for: request), try $0.applied().index) }
    }

    package func requestForEverything(in partition: PartitionID) throws(StoreError) -> StateRequest {
        try readState(of: partition) { try $0.everything() }
    }
}
