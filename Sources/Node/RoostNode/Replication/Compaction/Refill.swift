internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Decides the steps by which a replica without state fetches a snapshot, piece by piece, from another replica (the
/// *source*). One step is under way at a time. Times are in nanoseconds.
///
/// When a source fails, the next one is tried. The installed pieces are kept until a newer snapshot begins, so a
/// restart or a broken link costs nothing as long as some replica still has the same snapshot open.
struct Refill: Sendable {
    enum Step: Sendable, Equatable {
        /// Ask the node for a snapshot that includes the entry at `from`. Then call `opened` or `failed`.
        case open(at: NodeID, from: UInt64)
        /// Compact the log up to the snapshot, and empty the tables. Then call `begun`.
        case begin(SnapshotHeader)
        /// Fetch the piece with this number, and install it. Then call `installed`, `closed` or `failed`.
        case fetch(UInt32, of: SnapshotHeader, from: NodeID)
        case finish(SnapshotHeader)
    }

    /// How long a snapshot that makes no progress is waited for, in nanoseconds.
    static let patience: UInt64 = 5_000_000_000
    /// The pause after a failed step.
    private static let pause: UInt64 = 100_000_000

    private(set) var installation: Installation?
    /// A snapshot that a source has opened, but whose installation has not begun. It must wait until the local log has
    /// committed the snapshot's last entry.
    private var offer: SnapshotHeader?
    /// The node that was asked last.
    private(set) var source: NodeID?
    private var hasFailed = false
    /// The nodes that do not have the snapshot of `installation` open.
    private var lacking: Set<NodeID> = []
    private var underWay: Step?
    private var movedAt: UInt64
    private var notBefore: UInt64 = 0
    private var logEnd: UInt64 = 0

    init(resuming installation: Installation?, now: UInt64) {
        self.installation = installation
        movedAt = now
    }

    /// Returns whether this refill has a snapshot open at a source, or is asking for one.
    func isActive(at now: UInt64) -> Bool {
        underWay != nil || (offer != nil || installation != nil) && now < movedAt + Self.patience
    }

    /// Returns the next step, or nil if there is nothing to do right now.
    /// - Parameters:
    ///   - members: all other members of the partition, sorted, and whether each can be asked now.
    ///   - log: the local log, from its last compacted entry to the last entry that is committed and synced.
    ///   - isLed: whether the partition has a leader. Without one, the log may never reach a snapshot. Asking again and
    ///     again would then use up the limit of open snapshots, here and at the source, which other partitions need.
    ///   - mayOpen: whether this node may start to fetch one more snapshot.
    mutating func next(
        members: [(node: NodeID, isUp: Bool)], log: ClosedRange<UInt64>, isLed: Bool, mayOpen: Bool, now: UInt64
    ) -> Step? {
        guard underWay == nil, now >= notBefore else { return nil }
        if installation?.header.base.index != log.lowerBound { installation = nil }
        // Keep waiting for the offered snapshot while the log grows. A log that lags would never reach a snapshot if
        // that were always replaced by a newer one.
        if offer != nil, log.upperBound > logEnd { movedAt = max(movedAt, now) }
        logEnd = log.upperBound
        let isPatient = now < movedAt + Self.patience
        if let offer, log.contains(offer.base.index) { return start(.begin(offer)) }
        guard offer == nil || !isPatient else { return nil }
        offer = nil
        if let installation, installation.pieces >= installation.header.pieces {
            return start(.finish(installation.header))
        }
        guard let node = nextSource(among: members.filter(\.isUp).map(\.node)) else { return nil }
        if let installation, !hasFailed || isPatient && members.contains(where: { !lacking.contains($0.node) }) {
            return start(.fetch(installation.pieces, of: installation.header, from: node), at: node)
        }
        guard mayOpen, isLed || source == nil else { return nil }
        return start(.open(at: node, from: log.lowerBound), at: node)
    }

    private func nextSource(among nodes: [NodeID]) -> NodeID? {
        guard let source else { return nodes.first }
        return nodes.first { hasFailed ? $0 > source : $0 >= source } ?? nodes.first
    }

    private mutating func start(_ step: Step, at node: NodeID? = nil) -> Step {
        underWay = step
        source = node ?? source
        return step
    }

    /// Records that the source has opened a snapshot. If it is the one that is partly installed, the installation
    /// continues where it stopped.
    mutating func opened(_ header: SnapshotHeader, now: UInt64) {
        if header != installation?.header { offer = header }
        moved(now)
    }

    mutating func begun(_ header: SnapshotHeader, now: UInt64) {
        offer = nil
        installation = Installation(header: header, pieces: 0)
        moved(now)
    }

    /// Records that a piece was installed. The next piece is not fetched until `wait` has passed.
    mutating func installed(wait: UInt64, now: UInt64) {
        installation?.pieces += 1
        notBefore = now + wait
        moved(notBefore)
    }

    /// Records that the source does not have the snapshot open.
    mutating func closed(now: UInt64) {
        if let source { lacking.insert(source) }
        failed(now: now)
    }

    mutating func failed(now: UInt64) {
        underWay = nil
        offer = nil
        hasFailed = true
        notBefore = now + Self.pause
    }

    private mutating func moved(_ now: UInt64) {
        underWay = nil
        hasFailed = false
        lacking = []
        movedAt = now
    }
}
