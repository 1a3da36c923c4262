internal import RoostChat
internal import RoostCore
import RoostStorageAPI

/// Decides the steps by which a replica that lacks state gets it from another one. One step is under way at a time.
///
/// The sources take turns whenever one fails. What is installed is kept until a newer snapshot begins, so a restart or
/// a broken link costs nothing as long as some replica still has this one open.
struct Refill: Sendable {
    enum Step: Sendable, Equatable {
        /// Ask for a snapshot that has the entry at `from`. Answer with `opened` or `failed`.
        case open(at: NodeID, from: UInt64)
        /// Compact the log to the snapshot and empty the tables. Answer with `begun`.
        case begin(SnapshotHeader)
        /// Fetch the piece and install it. Answer with `installed`, `closed` or `failed`.
        case fetch(UInt32, of: SnapshotHeader, from: NodeID)
        case finish(SnapshotHeader)
    }

    /// How long a snapshot that makes no progress is waited for, in nanoseconds.
    static let patience: UInt64 = 5_000_000_000
    /// After a failure.
    private static let pause: UInt64 = 100_000_000

    private(set) var installation: Installation?
    /// A snapshot that is ahead of the log here. Raft must have committed its entry first.
    private var offer: SnapshotHeader?
    /// The node that was asked last.
    private(set) var source: NodeID?
    private var hasFailed = false
    /// Nodes that do not have the snapshot of `installation` open.
    private var lacking: Set<NodeID> = []
    private var underWay: Step?
    private var movedAt: UInt64
    private var notBefore: UInt64 = 0
    private var logEnd: UInt64 = 0

    init(resuming installation: Installation?, now: UInt64) {
        self.installation = installation
        movedAt = now
    }

    /// Whether it has a snapshot open at a source, or is asking for one.
    func isActive(at now: UInt64) -> Bool {
        underWay != nil || (offer != nil || installation != nil) && now < movedAt + Self.patience
    }

    /// - Parameters:
    ///   - members: all other members, ascending, and whether they can be asked now.
    ///   - log: from the base to the last entry that is committed and synced here.
    ///   - isLed: whether the group has a leader. Without one the log may never reach a snapshot, and asking again and
    ///     again would hold places, here and at the source, that other partitions need.
    ///   - mayOpen: whether another snapshot may be under way to this node.
    mutating func next(
        members: [(node: NodeID, isUp: Bool)], log: ClosedRange<UInt64>, isLed: Bool, mayOpen: Bool, now: UInt64
    ) -> Step? {
        guard underWay == nil, now >= notBefore else { return nil }
        if installation?.header.base.index != log.lowerBound { installation = nil }
        // A log that lags would never reach a snapshot if that were always replaced by a newer one.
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
        (underWay, source) = (step, node ?? source)
        return step
    }

    /// The same snapshot again goes on where it stopped.
    mutating func opened(_ header: SnapshotHeader, now: UInt64) {
        if header != installation?.header { offer = header }
        moved(now)
    }

    mutating func begun(_ header: SnapshotHeader, now: UInt64) {
        (offer, installation) = (nil, Installation(header: header, pieces: 0))
        moved(now)
    }

    /// - Parameter wait: how long the next piece must wait.
    mutating func installed(wait: UInt64, now: UInt64) {
        installation?.pieces += 1
        notBefore = now + wait
        moved(notBefore)
    }

    /// The source does not have the snapshot open.
    mutating func closed(now: UInt64) {
        if let source { lacking.insert(source) }
        failed(now: now)
    }

    mutating func failed(now: UInt64) { (underWay, offer, hasFailed, notBefore) = (nil, nil, true, now + Self.pause) }

    private mutating func moved(_ now: UInt64) { (underWay, hasFailed, lacking, movedAt) = (nil, false, [], now) }
}
