internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// Where a message is: what the leader knows of it, and what each replica has.
extension Partition {
    private struct Found: Sendable {
        var row: MessageRow
        var stored: LoggedMessage
        var term: UInt64
    }

    func locate(_ read: MessageRead, _ finish: @escaping Finish) {
        let partition = id
        fromStore(
            for: nil, of: nil,
            { (store: any NodeStore) throws(StoreError) -> Found? in
                // Take the oldest, because other senders may have reused the id.
                let rows = try store.messages(withID: read.message, partition: partition)
                guard let row = rows.min(by: { $0.sentAt < $1.sentAt }) else { return nil }
                let stored = try store.messages(
                    partition: partition, conversation: row.conversation, after: row.seq - 1, before: row.seq + 1,
                    descending: false, skip: 0, limit: 1, maxBytes: 4 << 20)
                let entries = try store.entries(
                    partition: partition, from: row.index, through: row.index, maxBytes: 4 << 20)
                guard let stored = stored.first, let entry = entries.first else { return nil }
                return Found(row: row, stored: stored, term: entry.term)
            }, failed: { finish($0, .failure(.unavailable)) }
        ) { partition, found in
            finish(partition, read.answer(found.map { partition.location($0, among: read.among) }))
        }
    }

    private func location(_ found: Found, among users: [UserID]) -> MessageLocation {
        let row = found.row
        let readers = Array(state.readers(of: row.conversation, row.seq, among: users).prefix(Self.maxMembers))
        return MessageLocation(
            conversation: row.conversation, seq: row.seq, sender: row.sender,
            originDevice: found.stored.message.originDevice, sentAt: row.sentAt, index: row.index, term: found.term,
            leader: context.id,
            replicas: view().replicas.map { MessageReplica(node: $0.node, isVoter: $0.isVoter) },
            readers: readers, cursors: state.cursors(of: row.conversation, readers))
    }

    /// Reports this replica's copy of an entry, leader or not. Everything in the database is synced.
    func tellReplica(_ call: UInt64, _ read: ReplicaRead, to origin: NodeID) {
        let (partition, index) = (id, read.index)
        readStorage({ (store: any NodeStore) throws(StoreError) -> (term: UInt64, at: Int64?)? in
            let entries = try store.entries(partition: partition, from: index, through: index, maxBytes: 4 << 20)
            guard let entry = entries.first else { return nil }
            return (entry.term, try store.syncedAt(partition: partition, index: index))
        }) { $0.tellReplica(call, read, $1, to: origin) }
    }

    private func tellReplica(
        _ call: UInt64, _ read: ReplicaRead, _ result: Result<(term: UInt64, at: Int64?)?, StoreError>,
        to origin: NodeID
    ) {
        let answer: ReadAnswer
        switch result {
        case .success(let found):
            answer = read.answer(
                ReplicaStatus(
                    term: found?.term, syncedAt: found?.at, lastIndex: raft.persistedIndex,
                    appliedIndex: state.appliedIndex))
        case .failure(let error):
            node.onCore { $0.storageFailed(error, doing: "reading an entry of partition \(id)") }
            answer = .failure(.unavailable)
        }
        node.onCore { $0.links.send(reply: ReadReply(id: call, outcome: .answered(answer)), to: origin) }
    }
}
