internal import RoostChat
import RoostCore
import RoostStorageAPI

/// Keeps the indexes of messages and names up to date, in the background.
final class Indexer: NodePart {
    /// Bytes of text in one step. Other reads take their turn between two steps.
    private static let indexedAtOnce = 64 << 10
    /// Between two steps, so that an update does not take a core from messages for long.
    private static let pauseMilliseconds = 3
    /// Seconds between two updates of the index. An update costs about the same for 1 message as for 50.
    private static let indexPeriod: UInt64 = 4

    let life: NodeLife
    private let writer: Writer
    private var isIndexing = false
    /// Words that were removed are to leave the files, once in each period.
    private var mustTidy = false
    /// Names may still be filed by the rules of an older version, and no step that renews them is under way.
    private var mayRenewNames = true

    init(_ life: NodeLife, _ writer: Writer) {
        self.life = life
        self.writer = writer
    }
    static func of(_ node: isolated Node) -> Indexer { node.indexer }

    /// Called once a second.
    /// - Parameter rank: of this node among all. They take turns, so that the others are undisturbed meanwhile.
    func step(second: UInt64, rank: Int) {
        guard configuration.searches, (second + UInt64(rank)) % Self.indexPeriod == 0 else { return }
        mustTidy = true
        if !isIndexing { index() }
    }

    /// Called every tick. Files a few accounts anew by their names, until an upgrade has left none.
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

    /// Goes on until the index has caught up, on one reader thread at a time.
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
