import NIOCore
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Partition {
    private static let messagesPerScan = 128

    /// Answered by the conversations' leader. The user leaves a group before it is searched, so that the search ends.
    func leftovers(_ read: LeftoversRead, _ finish: @escaping Finish) {
        guard let (conversation, mustLeave, seqs) = state.nextToClean(read), let end = seqs.through else {
            return finish(self, read.answer(nil))
        }
        if mustLeave {
            let place = SyncRequest.Place(conversation: conversation, seq: seqs.after)
            return finish(self, read.answer(Leftovers(place: place, mustLeave: true, messages: [])))
        }
        let query = MessageQuery(
            partition: id, conversation: conversation, wanted: .messages(for: nil), at: 0, after: seqs.after,
            before: end + 1, limit: Self.messagesPerScan, maxBytes: Self.replyBytes)
        fromStore(
            for: read.user, of: [conversation],
            { (store: any NodeStore) throws(StoreError) -> MessagePage in try store.page(query) },
            failed: { finish($0, .failure(.unavailable)) }
        ) { partition, page in
            // Tables that are being removed look empty.
            guard !partition.isRetired, !partition.isAbandoned else { return finish(partition, .failure(.unavailable)) }
            let own = page.messages.map(\.message).filter { $0.sender == read.user && $0.state?.isDeleted != true }
            let place = SyncRequest.Place(conversation: conversation, seq: page.isWhole ? end : page.reached)
            finish(partition, read.answer(Leftovers(place: place, mustLeave: false, messages: own.map(\.seq))))
        }
    }
}
