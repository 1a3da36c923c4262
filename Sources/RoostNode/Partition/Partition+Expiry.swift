import NIOCore
internal import RoostChat
import RoostModel
import RoostStorage

struct ExpiryWatch: Sendable {
    /// The earliest possible expiry, in microseconds since 1970. 0 if unknown.
    var next: Int64 = 0
    /// Deletions that are not answered yet, or the search for them.
    var pending = 0
    var takesNewest = false
}

/// Expired messages are unreadable at once. Soon after, the leader deletes them as their sender would, which removes
/// the content from every disk and notifies clients.
extension Partition {
    /// In one sweep, which comes once a second.
    private static let messagesASweep = 256

    func sweepExpired() {
        guard isLeader, expiry.pending == 0, expiry.next <= clusterTime, let now = removalTime else { return }
        expiry.pending = 1
        expiry.next = .max
        // Alternate between both ends, so that one user's many messages do not delay everybody else's.
        expiry.takesNewest.toggle()
        let (partition, takesNewest) = (id, expiry.takesNewest)
        fromStore(
            for: nil, of: nil,
            { (store: any NodeStore) throws(StoreError) -> ExpiringMessages in
                try store.expiring(
                    partition: partition, by: now, newestFirst: takesNewest, limit: Self.messagesASweep)
            },
            failed: {
                $0.expiry.pending = 0
                $0.expiry.next = 0
            }
        ) { partition, found in
            partition.expiry.next = min(partition.expiry.next, found.next ?? .max)
            partition.expiry.pending = found.due.count
            for message in found.due { partition.delete(message) }
        }
    }

    /// May be refused if the message is already deleted or the sender is over the fan-out limit. A later sweep retries.
    private func delete(_ message: ExpiringMessages.Item) {
        let partition = id
        node.onCore { node in
            let command = SendCommand(
                .delete, of: message.seq, in: message.conversation, by: message.sender,
                id: MessageID(.version4(using: &node.generator)))
            _ = node.call(.propose(.send(command)), partition: partition) { [weak self] _ in
                self?.onCore { $0.expiry.pending -= 1 }
            }
        }
    }
}
