package import RoostChat
package import RoostCore

/// Serves a replica's cache misses from the store. A state machine cannot handle errors, so the first one is kept here,
/// and its owner must check `failure` before it acts on anything that the state has said.
package final class StoredState: StateSource {
    package private(set) var failure: StoreError?
    package private(set) var rowsRead = 0
    private let store: any NodeStore
    private let partition: PartitionID
    private let onRead: (_ cost: Int) -> Void

    package init(_ store: any NodeStore, partition: PartitionID, onRead: @escaping (_ cost: Int) -> Void = { _ in }) {
        self.store = store
        self.partition = partition
        self.onRead = onRead
    }

    package func rows(for request: StateRequest) -> StateRows? {
        guard failure == nil else { return nil }
        do {
            let rows = try store.lookUp(request, of: partition)
            rowsRead += rows.cost
            onRead(rows.cost)
            return rows
        } catch {
            failure = error
            return nil
        }
    }

    package func everything() -> StateRequest {
        do {
            return try store.requestForEverything(in: partition)
        } catch {
            failure = failure ?? error
            return StateRequest()
        }
    }
}
