package import RoostCore

/// The news that a partition's leader has for one node. News says that something other than a message is out of date,
/// such as a profile or receipts. The batch takes a position in the leader's numbered stream to the node, as deliveries
/// do, so its loss shows as a gap.
package struct NewsBatch: FrameItem, Sendable, Equatable, WireRecord {
    package var partition: PartitionID
    package var term: UInt64
    package var position: UInt64
    /// The log index up to which the stream has carried all news, including this batch.
    package var toldIndex: UInt64
    package var sessions: [SessionNews]
    package var accounts: [AccountNews]

    package init(
        partition: PartitionID, term: UInt64, position: UInt64, toldIndex: UInt64, sessions: [SessionNews],
        accounts: [AccountNews]
    ) {
        self.partition = partition
        self.term = term
        self.position = position
        self.toldIndex = toldIndex
        self.sessions = sessions
        self.accounts = accounts
    }

    static var tag: UInt8 { 0x4e }
    static func frame(_ items: [Self]) -> PeerFrame { .newsBatches(items) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.partition, $0.term, $0.position, $0.toldIndex, $0.sessions, $0.accounts) }, Self.init)
    }
}

/// Says which news a node has already received when it opens streams again, so that their leader can repeat the rest.
package struct Resumption: Sendable, Equatable, WireRecord {
    /// The last `NewsBatch.toldIndex` that the node has received without a gap before it, for each partition that it
    /// opens. It is 0 if there was no such batch.
    package var toldIndexes: [UInt64]
    /// The age in milliseconds of the oldest news about accounts that the node needs. All its sessions have begun since
    /// then.
    package var neededMilliseconds: UInt64

    package init(toldIndexes: [UInt64], neededMilliseconds: UInt64) {
        self.toldIndexes = toldIndexes
        self.neededMilliseconds = neededMilliseconds
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.toldIndexes, $0.neededMilliseconds) }, Self.init)
    }
}
