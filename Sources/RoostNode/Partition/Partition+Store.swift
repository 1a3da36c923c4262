internal import RoostChat
import RoostModel
import RoostStorageAPI

/// Runs reads of the database on a reader thread.
extension Partition {
    /// Runs `job` once the tables are fresh enough, then `body` with its result. While the disk is full, fails if
    /// messages that it needs are still unwritten.
    /// - Parameter user: whom the read is for; nil for an operator.
    func fromStore<T: Sendable>(
        for user: UserID?, _ freshness: Freshness,
        _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition, T) -> Void
    ) {
        var conversations: [ConversationID]?
        switch freshness {
        case .messages(let ids) where ids.isEmpty || !areWritten(ids): conversations = ids
        case .asTheyAre, .messages: return readStore(for: user, job, failed: failed, body)
        case .everything: break
        }
        guard !node.onCore({ $0.writer.isFull }) || rows.writtenIndex >= state.appliedIndex else {
            if state.hasPendingMessages(in: conversations) { return failed(self) }
            return readStore(for: user, job, failed: failed, body)
        }
        whenWritten(failed: failed) { $0.readStore(for: user, job, failed: failed, body) }
    }

    private func readStore<T: Sendable>(
        for user: UserID?, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition, T) -> Void
    ) {
        // Captures `self` strongly, so that the caller is answered even if the replica is retired.
        context.storage.read(for: user, job) { [self] (result: Result<T, StoreError>) in
            onCore { partition in
                switch result {
                case .success(let value): body(partition, value)
                // The read queue is full, which is not a storage fault.
                case .failure(.full): failed(partition)
                case .failure(let error):
                    failed(partition)
                    partition.node.onCore {
                        $0.storageFailed(error, doing: "reading messages of partition \(partition.id)")
                    }
                }
            }
        }
    }
}
