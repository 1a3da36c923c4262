internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

extension Partition {
    private static let maxFound = 100
    /// Bytes of the log that a search indexes first, so that it finds the newest messages.
    private static let indexedBySearch = 128 << 10

    /// Searches only the most recently active conversations, unless one is named.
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
        guard !conversations.isEmpty else { return finish(self, read.answer(SearchPage())) }
        let query = SearchQuery(
            partition: id, text: read.text, user: read.user, at: clusterTime,
            places: conversations.map { ($0, state.readable(read.user, $0, after: 0)) }, before: read.before,
            limit: min(Int(read.limit), Self.maxFound))
        fromStore(
            for: read.user, of: conversations,
            { (store: any NodeStore) throws(StoreError) -> SearchPage in
                // On a full disk, search what is indexed already.
                _ = try? store.indexMessages(of: query.partition, maxBytes: Self.indexedBySearch)
                return try store.search(query)
            },
            failed: { finish($0, .failure(.unavailable)) }
        ) { partition, page in
            let messages = page.messages.filter { partition.state.shows($0, to: read.user) }
            finish(partition, read.answer(SearchPage(messages: messages, reached: page.reached)))
        }
    }
}
