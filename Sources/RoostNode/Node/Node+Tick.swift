import RoostModel

/// Periodic housekeeping.
extension Node {
    /// Every 100 ms.
    func scheduleTick() {
        tickDue = context.clock.now() + 100_000_000
        tickTimer = schedule(afterMilliseconds: 100) {
            $0.tick()
            $0.scheduleTick()
        }
    }

    /// Spreads work over the ticks, so that each partition has its turn once in `period` of them.
    func partitionsDue(at tick: UInt64, period: UInt64) -> [Partition] {
        stride(from: Int(tick % period), to: sortedPartitions.count, by: Int(period)).map { sortedPartitions[$0] }
    }

    private func tick() {
        ticks += 1
        feelLag(since: tickDue)
        retryCalls()
        sendHeartbeats()
        if ticks % 5 == 0 { reopenStreams() }
        if ticks % UInt64(max(1, configuration.timing.streamStatusMilliseconds / 100)) == 0 { sendStreamStatus() }
        if ticks % 20 == 0 { balanceLeaders() }
        if ticks % 5 == 0, phase == .draining { handOverLeaderships() }
        if ticks % 10 == 0 {
            watchClocks()
            tendSigningKeys()
            askForRemovals()
        }
        if phase == .starting { checkServing() }
        if phase == .serving { checkReady() }
        if ticks % RecentActivity.ticksASample == 0 { recent.sample(totals) }
        if ticks % 600 == 50 { logProblems() }
        if ticks % 50 == 0 { tellWaiting() }
        if ticks % 5 == 0 {
            ensureSigningKey()
            ensureRing()
            announceOwn()
            mendReplicas()
            leaveOn()
        }
        for (place, partition) in sortedPartitions.enumerated() {
            partition.onCore { [ticks, count = sortedPartitions.count] in $0.tickDuties(ticks, place: place, of: count)
            }
        }
        for feature in features.all { feature.tick(ticks) }
        trimCaches(tick: ticks)
        renewNames()
        if ticks % 5 == 0 { tickRepairs() }
        if ticks % 10 == 0 {
            scrubOn()
            indexOn(second: ticks / 10)
        }
        // Each once a second.
        for partition in partitionsDue(at: ticks, period: 10) { partition.onCore { $0.flushState(urgent: false) } }
        for partition in partitionsDue(at: ticks, period: 600) { partition.onCore { $0.filter.dropIdle() } }
    }
}
