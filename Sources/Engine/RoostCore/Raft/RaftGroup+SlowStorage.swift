internal import NIOCore

/// Moves leadership away from a slow disk.
///
/// A leader applies only entries that it has synced itself, so its group is no quicker than its disk. When that disk
/// hangs, the leader hands over, but only on evidence that this helps: a majority of the voters, not counting itself,
/// must confirm a new entry without reporting a slow disk, and its own disk must still be waiting afterwards. Disks
/// that pause together also resume together, so they give no such evidence.
extension RaftGroup {
    /// The evidence must hold for this many ticks of the node's timer. A single tick could fall between the moments at
    /// which two disks resume.
    private static let ticksOfEvidence: Int = 2

    /// Reports whether this replica's disk is stalled. The node calls this at each of its ticks during a stall.
    /// - Parameter isWaiting: whether a write is overdue right now. `isSlow` stays true for some seconds longer than
    ///   that.
    mutating func setStorageSlow(_ isSlow: Bool, isWaiting: Bool, _ now: UInt64, _ actions: inout [Action]) {
        if isSlow != isStorageSlow {
            isStorageSlow = isSlow
            pacingIndex = nil
            skippedElections = 0
        }
        if !isWaiting, !isOutpaced { pacingIndex = nil }
        outpacedTicks = areOthersQuick ? outpacedTicks + 1 : 0
        if isOutpaced { return handOver(now, &actions) }
        guard isSlow, isWaiting, pacingIndex == nil, takesEntries, peers.count(where: \.isVoter) >= quorum else {
            return
        }
        appendNoop(now, &actions)
        pacingIndex = log.lastIndex
    }

    var isOutpaced: Bool { outpacedTicks >= Self.ticksOfEvidence && areOthersQuick }

    /// Whether the other voters have shown that they can commit without this leader's disk. An unreachable voter gets
    /// the benefit of the doubt, because the fault may be this machine's too.
    private var areOthersQuick: Bool {
        guard let pacingIndex else { return false }
        let quick: Int = peers.count { isFit($0) && $0.match >= pacingIndex }
        return quick > 0 && quick + peers.count { $0.isVoter && !$0.isReachable } >= quorum
    }

    mutating func appendNoop(_ now: UInt64, _ actions: inout [Action]) {
        rouse(now)
        let entry = RaftEntry(index: log.lastIndex + 1, term: term, kind: .noop, payload: ByteBuffer())
        appendAsLeader([entry], now, &actions)
    }
}
