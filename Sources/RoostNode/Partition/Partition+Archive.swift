import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// Reads for backups and exports. At the database they take their turns like one more user.
extension Partition {
    private static let archivePageBytes = 256 << 10

    func log(_ read: LogRead, _ finish: @escaping Finish) {
        guard read.after <= state.appliedIndex else { return finish(self, .failure(.invalid)) }
        let (partition, proven) = (id, state.appliedIndex)
        answerFromStore(of: nil, finish) { store throws(StoreError) in
            var (page, last, room) = (LogPage(), read.after, Self.archivePageBytes)
            while room > 0 {
                // Looked up again after each read, because entries applied meanwhile may have stripped what was read.
                let end = max(proven, try store.appliedIndex(partition))
                page.isLast = last >= end
                if page.isLast { break }
                let entries = try store.entries(partition: partition, from: last + 1, through: end, maxBytes: room)
                guard let newest = entries.last else { return .failure(.unavailable) }
                last = newest.index
                room -= entries.reduce(0) { $0 + $1.payload.readableBytes + 8 }
                page.entries += entries.map(\.portable)
            }
            return read.answer(page)
        }
    }

    func archivedMessages(_ read: ArchivedMessagesRead, _ finish: @escaping Finish) {
        let conversation = read.conversation
        let all = SeqRange(
            after: max(read.after, state.retention(of: conversation).floor), through: state.lastSeq(of: conversation))
        let ranges = read.reader.map { state.readable($0, conversation, after: read.after) } ?? [all]
        let queries = ranges.map { range in
            MessageQuery(
                partition: id, conversation: conversation, wanted: .messages(for: read.reader), at: clusterTime,
                after: range.after, before: (range.through ?? 0) + 1, limit: 500, maxBytes: Self.archivePageBytes,
                changesEnd: read.reader.map { state.changesEnd(for: $0, in: conversation) } ?? .max,
                hidden: read.reader.map { state.hidden(by: $0, in: conversation) } ?? [])
        }
        answerFromStore(of: [conversation], finish) { store throws(StoreError) in
            var (found, room) = ([ArchivedMessage](), Self.archivePageBytes)
            for query in queries where found.isEmpty {
                for message in try store.page(query).messages.map(\.message) where room > 0 {
                    var item = ArchivedMessage(message, reactions: [])
                    // Former members must not learn who is still active.
                    if message.state?.reactions.isEmpty == false, query.changesEnd == .max {
                        item.reactions = try store.reactions(
                            partition: query.partition, conversation: conversation, target: message.seq)
                    }
                    room -= 32 * item.reactions.count
                    found.append(item)
                }
            }
            return read.answer(found)
        }
    }

    private func answerFromStore(
        of conversations: [ConversationID]?, _ finish: @escaping Finish,
        _ job: @escaping @Sendable (any NodeStore) throws(StoreError) -> ReadAnswer
    ) {
        fromStore(for: .everybody, of: conversations, job, failed: { finish($0, .failure(.unavailable)) }) {
            // The tables of a retired replica may have been cleared under the read.
            finish($0, $0.isRetired || $0.isAbandoned ? .failure(.unavailable) : $1)
        }
    }
}

extension RaftEntry {
    /// The entry as another cluster needs it. That has nodes of its own, and must refuse this one's tokens: it does not
    /// know which of them were revoked after the backup. An empty entry keeps the place, because feeds count entries.
    fileprivate var portable: RaftEntry {
        switch (kind, stamped?.command) {
        case (.configuration, _), (_, .other(is Ring)), (_, .other(is RingChange)), (_, .other(is SigningKey)),
            (_, .other(is ActivateSigningKeyCommand)), (_, .other(is RemoveSigningKeyCommand)):
            RaftEntry(index: index, term: term, kind: .noop, payload: ByteBuffer())
        default: self
        }
    }
}
