internal import NIOCore

/// A leader applies only entries that it has synced itself, so its group is no quicker than its disk. When that hangs,
/// the leader hands over, but only on evidence that this helps: a majority of the voters, not counting itself, must
/// confirm a new entry without reporting a slow disk. If all disks are slow, each reports that before it confirms.
extension RaftGroup {
    mutating func setStorageSlow(_ isSlow: Bool, _ now: UInt64, _ actions: inout [Action]) {
        if isSlow != isStorageSlow { (isStorageSlow, pacingIndex, skippedElections) = (isSlow, nil, 0) }
        guard isSlow, pacingIndex == nil, takesEntries, peers.count(where: \.isVoter) >= quorum else { return }
        appendNoop(now, &actions)
        pacingIndex = log.lastIndex
    }

    /// Whether the other voters have shown that they can commit without this leader's disk. One that is unreachable
    /// gets the benefit of the doubt, because the fault may be this machine's too.
    var isOutpaced: Bool {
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
