import Logging
import RoostChat
internal import RoostCore

/// Actors and parts collect what they want to send, propose or write, and the end of the turn does it in batches.
/// Housekeeping is done in ticks.
extension Node {
    /// Sends everything collected in this turn. Frames to this node are handled at once and may cause more work, for up
    /// to 8 rounds. The rest waits for the next turn.
    func endTurn() {
        for _ in 0..<8 {
            streams.openJoining()
            replicas.flushProposals()
            guard let frames = links.takeOwnFrames() else { break }
            receive(frames, from: context.id)
        }
        leaders.witnesses.inquire(through: leaders)
        life.closeTurn()
        writer.submit()
        links.flush()
        users.flush()
        if links.hasFrames || replicas.hasMarked || users.hasMarked || !writer.writes.isEmpty { life.needTurn() }
        writer.scheduleRows()
        replicas.trimIfGrown()
    }

    /// Every 100 ms, until the node stops.
    func scheduleTick(_ ticks: UInt64) {
        let period: UInt64 = 100_000_000
        let due = now() + period
        schedule(after: period) { node in
            guard !node.life.isStopped else { return }
            node.tick(ticks, lag: Int(clamping: (max(node.now(), due) - due) / period))
            node.scheduleTick(ticks + 1)
        }
    }

    /// - Parameter lag: by how many periods it is late.
    private func tick(_ ticks: UInt64, lag: Int) {
        if lag > 0 {
            recent.lateTicks += 1
            // A late event loop may have missed the answer to a probe.
            gossip.tell(.localHealth(penalty: lag))
        }
        let hasLagChanged = lagDetector.tick(lag: lag, othersLag: lagDetector.isLagging && fitness.areOthersNoBetter)
        if hasLagChanged { reviewFitness() }
        if hasLagChanged || lagDetector.isLagging {
            replicas.tell(.clusterLags(lagDetector.isLagging && fitness.areOthersNoBetter))
        }
        links.tick(ticks, leaders: Set(replicas.all.compactMap { streams.leader(of: $0.id) }))
        disk.tick()
        streams.tick()
        leaders.retry()
        users.tick()
        isolation.tick()
        if ticks % 5 == 0 { streams.reopen() }
        // Nodes without a replica learn of a new leader only by its status.
        let isStatusDue: Bool = ticks % UInt64(max(1, configuration.timing.streamStatusMilliseconds / 100)) == 0
        if exchange(&hasNewLeadership, with: false) || isStatusDue { sendStreamStatus() }
        if ticks % 20 == 0 { mover.balanceLeaders() }
        if ticks % 5 == 0 { departure.handOverLeaderships() }
        if ticks % 10 == 0 {
            clock.compare()
            watchers.tick(second: ticks / 10)
            recentPeople.removeOld(now: now())
            signing.tend(time: clock.time)
            keeper.askForRemovals()
        }
        oldCopyGuard.tick(ticks)
        startup.advance(hasKeys: !signing.keys.isEmpty)
        if ticks % RecentActivity.ticksASample == 0 { recent.sample(recent.totals(context)) }
        if ticks % 600 == 50 {
            // Repeats itself, because these problems last until somebody reads about them.
            for line in problems { context.logger.error("\(line)") }
            users.sweep()
        }
        if ticks % 50 == 0 { startup.logWaiting() }
        if ticks % 5 == 0, ring.record != nil {
            signing.ensureKey()
            ring.ensureInLog()
            ring.announceOwn()
            departure.leaveOn { features.all.allSatisfy { $0.hasHandedOver(ring: ring.version) } }
        }
        if ring.record != nil, life.phase != .draining || ring.isLeaving, links.unheard.isEmpty {
            mover.mend(tick: ticks, isLoading: keeper.isBusy)
        }
        for (place, partition) in replicas.all.enumerated() {
            partition.onCore { $0.tickDuties(ticks, place: place) }
        }
        for feature in features.all { feature.tick(ticks) }
        replicas.trim(tick: ticks)
        keeper.compactor.tick(ticks)
        keeper.refills.advance()
        indexer.renewNames()
        if ticks % 5 == 0 {
            repairs.tick()
            keeper.quarantine.askRivals()
            reviewFitness()
        }
        if ticks % 10 == 0, ring.record != nil {
            ring.reviewCopies()
            scrub.step()
            indexer.step(second: ticks / 10, rank: links.rank)
        }
        // After a restart, only the tables say which entries were committed, and so must be kept against another history.
        if life.phase == .draining {
            for partition in replicas.all { partition.onCore { $0.flushState(urgent: true) } }
        }
        replicas.flushRows(tick: ticks, isAlone: links.nodes.allSatisfy { $0 == context.id })
        for partition in replicas.due(at: ticks, period: 600) { partition.onCore { $0.filter.dropIdle() } }
    }

    /// Sends the status of the streams that this node leads, in one frame per node.
    private func sendStreamStatus() {
        let led = replicas.led.map { $0.onCore { ($0.id, $0.raft.term) } }
        guard !led.isEmpty else { return }
        for target in links.nodes where links.isReachable(target) && !links.unheard.contains(target) {
            for (id, _) in led { replicas[id]?.onCore { $0.sendToldIndex(to: target) } }
            let list = led.map { id, term in
                let stream = subscriptions.stream(of: id, to: target)
                return StreamStatus(
                    partition: id, term: term, position: stream?.position ?? 0, digest: stream?.digest ?? 0)
            }
            links.send(stream: .streamStatus(list), to: target)
        }
    }
}
