internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Keeps the search indexes of messages and of accounts' names up to date, in the background.
final class Indexer: NodePart {
    /// How many bytes of text one step indexes. Other reads take their turn between two steps.
    private static let indexedAtOnce = 64 << 10
    /// The pause between two steps, so that an update does not take a CPU core away from messages for long.
    private static let pauseMilliseconds = 3
    /// The seconds between two updates of the index. An update costs about the same for 1 message as for 50.
    private static let indexPeriod: UInt64 = 4

    let life: NodeLife
    private let writer: Writer
    private var isIndexing = false
    /// Whether the next step must purge removed words from the index's files. That is due once in each period.
    private var mustTidy = false
    /// Whether a step of `renewNames` may start: some names may still be indexed by outdated rules, and no such step is
    /// under way.
    private var mayRenewNames = true

    init(_ life: NodeLife, _ writer: Writer) {
        self.life = life
        self.writer = writer
    }
    static func of(_ node: isolated Node) -> Indexer { node.indexer }

    /// Starts an update of the message index if one is due. Called once a second.
    /// - Parameter rank: this node's position among all nodes. Nodes update their indexes in turn, so that the others
    ///   are undisturbed meanwhile.
    func step(second: UInt64, rank: Int) {
        guard configuration.searches, (second + UInt64(rank)) % Self.indexPeriod == 0 else { return }
        mustTidy = true
        if !isIndexing { index() }
    }

    /// Indexes the names of a few accounts again, until none is left that an older version indexed by other rules.
    /// Called every 100 ms.
    func renewNames() {
        guard mayRenewNames, !writer.isFull, life.phase == .serving else { return }
        mayRenewNames = false
        readStorage(doing: "renewing the index of names") { store throws(StoreError) in
            try store.partitionWithStaleNames()
        } then: { indexer, partition in
            guard let partition else { return }
            var write = PartitionWrite(partition: partition)
            write.renewsNames = true
            indexer.writer.write(write, .soon, completion: indexer.callback { $0.mayRenewNames = true })
        }
    }

    /// Indexes messages step by step until the index has caught up, on one reader thread at a time.
    private func index() {
        isIndexing = !writer.isFull
        guard isIndexing else { return }
        let tidies = exchange(&mustTidy, with: false)
        readStorage(doing: "indexing messages for searches") {
            store throws(StoreError) -> (isBehind: Bool, isUntidy: Bool) in
            let isBehind = try store.indexMessages(maxBytes: Self.indexedAtOnce) >= Self.indexedAtOnce
            guard tidies else { return (isBehind: isBehind, isUntidy: false) }
            return (isBehind: isBehind, isUntidy: try store.tidyIndex())
        } then: { indexer, left in
            if left.isUntidy { indexer.mustTidy = true }
            guard left.isBehind || left.isUntidy else { return indexer.isIndexing = false }
            indexer.schedule(afterMilliseconds: Self.pauseMilliseconds) { $0.index() }
        } failed: { indexer, _ in
            indexer.isIndexing = false
        }
    }
}
