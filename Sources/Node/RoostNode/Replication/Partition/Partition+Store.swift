internal import RoostChat
import RoostCore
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

    /// While the disk hangs, a follower fails its users' reads, so that they go to the leader.
    func storageStalled(_ isStalled: Bool, isWaiting: Bool) {
        receive(.storageSlow(isStalled, isWaiting: isWaiting))
        guard isStalled, !isLeader else { return }
        for waiter in rows.takeWaiters(where: { $0.failed != nil }) { waiter.failed?(self) }
        for failed in openReads.takeAll() { failed(self) }
    }

    private func readStore<T: Sendable>(
        for user: UserID?, _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> T,
        failed: @escaping @Sendable (isolated Partition) -> Void,
        _ body: @escaping @Sendable (isolated Partition, T) -> Void
    ) {
        let ticket: UInt64? = user == nil ? nil : openReads.add(failed)
        // Captures `self` strongly, so that the caller is answered even if the replica is retired.
        context.storage.read(for: user, job) { [self] (result: Result<T, StoreError>) in
            onCore { partition in
                if let ticket, !partition.openReads.end(ticket) { return }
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
