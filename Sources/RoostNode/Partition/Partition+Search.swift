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

extension Node {
    /// Bytes of log entries indexed per second, and per step.
    private static let indexedBytes = 512 << 10
    private static let indexedAtOnce = 128 << 10
    /// Seconds between two updates of a partition's index. An update costs about the same for 1 message as for 50.
    private static let indexPeriod = 16

    /// Called once a second. Indexing yields to all other work of the storage.
    func indexOn(second: UInt64) {
        guard configuration.searches, record != nil else { return }
        let first = Int(second % UInt64(Self.indexPeriod))
        for number in stride(from: first, to: partitionCount, by: Self.indexPeriod) {
            disk.unindexed.append(PartitionID(UInt16(number)))
        }
        if !disk.isIndexing { index(Self.indexedBytes) }
    }

    /// Called every tick. Files a few accounts anew by their names, until an upgrade has left none.
    func renewNames() {
        guard disk.mayRenewNames, !disk.isFull, phase == .serving else { return }
        disk.mayRenewNames = false
        readStorage({ (store: any NodeStore) throws(StoreError) -> PartitionID? in try store.partitionWithStaleNames() }
        ) { node, result in
            switch result {
            case .success(nil): break
            case .success(let partition?):
                var write = PartitionWrite(partition: partition)
                write.renewsNames = true
                node.write(write, .soon) { [weak node] in node?.onCore { $0.disk.mayRenewNames = true } }
            case .failure(let error): node.storageFailed(error, doing: "renewing the index of names")
            }
        }
    }

    private func index(_ room: Int) {
        let load = context.storage.metrics()
        guard room > 0, !disk.isFull, load.queuedReads == 0, load.queuedWrites < 64,
            let partition = disk.unindexed.popFirst()
        else { return }
        disk.isIndexing = true
        readStorage({ (store: any NodeStore) throws(StoreError) -> Int in
            let bytes = try store.indexMessages(of: partition, maxBytes: Self.indexedAtOnce)
            guard bytes <= Self.indexedAtOnce / 2 else { return bytes }
            return try store.tidyIndex(of: partition, maxBytes: Self.indexedAtOnce) ? Self.indexedAtOnce : bytes
        }) { node, result in
            node.disk.isIndexing = false
            switch result {
            case .success(let bytes):
                // A step that large may have left more.
                if bytes > Self.indexedAtOnce / 2 { node.disk.unindexed.append(partition) }
                node.index(room - bytes)
            case .failure(let error): node.storageFailed(error, doing: "indexing messages for searches")
            }
        }
    }
}
