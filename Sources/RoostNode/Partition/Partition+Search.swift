import RoostConsensus
import RoostModel
import RoostProtocol
import RoostStorage

extension Partition {
    private static let maxFound = 100

    /// Of many conversations, those with the latest activity are searched.
    func search(_ read: SearchRead, _ finish: @escaping Finish) {
        guard context.configuration.searches else { return finish(self, .failure(.unavailable)) }
        var conversations = state.conversations(of: read.user, limit: Self.maxConversations).map(\.conversation)
        if let conversation = read.conversation {
            guard state.lastSeq(of: conversation) != nil else {
                return finish(self, .failure(.noConversation(conversation)))
            }
            guard !state.readableRanges(read.user, conversation).isEmpty else {
                return finish(self, .failure(.notMember))
            }
            conversations = [conversation]
        }
        let query = SearchQuery(
            partition: id, text: read.text, user: read.user, at: clusterTime,
            places: conversations.map { ($0, state.readable(read.user, $0, after: 0)) }, before: read.before,
            limit: min(Int(read.limit), Self.maxFound))
        fromStore(
            for: read.user, of: conversations,
            { (store: any NodeStore) throws(StoreError) -> SearchPage in try store.search(query) },
            failed: { finish($0, .failure(.unavailable)) }
        ) { partition, page in
            let messages = page.messages.filter { partition.state.shows($0, to: read.user) }
            finish(partition, read.answer(SearchPage(messages: messages, reached: page.reached)))
        }
    }
}

extension Node {
    /// Of entries that are indexed in a second, and at once.
    private static let indexedBytes = 512 << 10
    private static let indexedAtOnce = 32 << 10

    /// Once a second; not while storage has other things to do.
    func indexOn() {
        guard configuration.searches, !disk.isIndexing, record != nil else { return }
        index(Self.indexedBytes)
    }

    private func index(_ room: Int) {
        let load = context.storage.metrics()
        guard room > 0, !disk.isFull, load.queuedReads == 0, load.queuedWrites < 64 else { return }
        disk.isIndexing = true
        readStorage({ (store: any NodeStore) throws(StoreError) -> Int in
            try store.indexMessages(maxBytes: Self.indexedAtOnce)
        }) { node, result in
            node.disk.isIndexing = false
            switch result {
            case .success(let bytes): if bytes > 0 { node.index(room - bytes) }
            case .failure(let error): node.storageFailed(error, doing: "indexing messages for searches")
            }
        }
    }
}
