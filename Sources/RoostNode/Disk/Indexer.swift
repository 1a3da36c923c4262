internal import RoostChat
import RoostCore
import RoostStorage

/// Keeps the indexes of messages and names up to date, in the background.
final class Indexer: NodePart {
    /// Bytes of log entries indexed per second, and per step.
    private static let indexedBytes = 512 << 10
    private static let indexedAtOnce = 128 << 10
    /// Seconds between two updates of a partition's index. An update costs about the same for 1 message as for 50.
    private static let indexPeriod = 16

    let life: NodeLife
    private let writer: Writer
    private var isIndexing = false
    /// Partitions whose search index is due for an update.
    private var unindexed = UniqueQueue<PartitionID>()
    /// Names may still be filed by the rules of an older version, and no step that renews them is under way.
    private var mayRenewNames = true

    init(_ life: NodeLife, _ writer: Writer) { (self.life, self.writer) = (life, writer) }
    static func of(_ node: isolated Node) -> Indexer { node.indexer }

    /// Called once a second. Indexing yields to all other work of the storage.
    func step(second: UInt64) {
        guard configuration.searches else { return }
        let first = Int(second % UInt64(Self.indexPeriod))
        for number in stride(from: first, to: context.partitionCount, by: Self.indexPeriod) {
            unindexed.append(PartitionID(UInt16(number)))
        }
        if !isIndexing { index(Self.indexedBytes) }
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

    private func index(_ room: Int) {
        guard room > 0, writer.hasTimeToSpare, let partition = unindexed.popFirst() else { return }
        isIndexing = true
        readStorage(doing: "indexing messages for searches") { store throws(StoreError) -> Int in
            let bytes = try store.indexMessages(of: partition, maxBytes: Self.indexedAtOnce)
            guard bytes <= Self.indexedAtOnce / 2 else { return bytes }
            return try store.tidyIndex(of: partition, maxBytes: Self.indexedAtOnce) ? Self.indexedAtOnce : bytes
        } then: { indexer, bytes in
            indexer.isIndexing = false
            // A step that large may have left more.
            if bytes > Self.indexedAtOnce / 2 { indexer.unindexed.append(partition) }
            indexer.index(room - bytes)
        } failed: { indexer, _ in
            indexer.isIndexing = false
        }
    }
}
