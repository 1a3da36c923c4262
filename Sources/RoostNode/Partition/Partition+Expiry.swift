import NIOCore
import RoostModel
import RoostProtocol
import RoostStorage

struct ExpiryWatch: Sendable {
    /// No message of the partition has to go before, microseconds since 1970; 0: nobody has looked yet.
    var next: Int64 = 0
    /// Deletions that are not answered yet, or the search for them.
    var pending = 0
    var takesNewest = false
}

/// Messages whose time has come. Nobody can read them from then on. Their leader deletes them soon after, as their senders
/// could, so that the content goes from every disk and clients hear of it.
extension Partition {
    /// In one sweep, which comes once a second.
    private static let messagesASweep = 256

    func sweepExpired() {
        guard isLeader, expiry.pending == 0, expiry.next <= clusterTime, let now = removalTime else { return }
        expiry.pending = 1
        expiry.next = .max
        // From both ends in turn: a user with very many of them does not hold up the others.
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

    /// Refused where it is deleted already, or where the sender's messages go to more members than they may for now: then it
    /// is the turn of another sweep.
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
