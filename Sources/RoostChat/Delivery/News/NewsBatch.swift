package import RoostCore

/// The news that a leader has for one node. It takes a position in their stream as deliveries do, so its loss shows.
package struct NewsBatch: FrameItem, Sendable, Equatable, WireRecord {
    package var partition: PartitionID
    package var term: UInt64
    package var position: UInt64
    /// With this batch, the stream has carried the news of all entries up to this one.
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
    var since: UInt16 { News.since }
    static func frame(_ items: [Self]) -> PeerFrame { .newsBatches(items) }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.partition, $0.term, $0.position, $0.toldIndex, $0.sessions, $0.accounts) }, Self.init)
    }
}

/// Says which news a node has had before it opens streams again, so that their leader can repeat the rest.
package struct Resumption: Sendable, Equatable, WireRecord {
    /// The last `NewsBatch.toldIndex` without a gap before it, for each partition of the request. It is 0 if there was none.
    package var toldIndexes: [UInt64]
    /// The node needs no account news that is older than so many milliseconds, because its sessions have begun since.
    package var neededMilliseconds: UInt64

    package init(toldIndexes: [UInt64], neededMilliseconds: UInt64) {
        self.toldIndexes = toldIndexes
        self.neededMilliseconds = neededMilliseconds
    }

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.toldIndexes, $0.neededMilliseconds) }, Self.init)
    }
}
