import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import RoostStorage

/// SWIM and the presence table: who is reachable, and who is connected where.
extension Node {
    func rescheduleSwim() {
        guard let deadline = swim.nextDeadline else { return swimAlarm.cancel() }
        swimAlarm.set(deadline, context.clock) { [weak self] in
            self?.onCore { node in
                node.swimAlarm.hasRung()
                node.tellSwim(.tick)
            }
        }
    }

    /// A late event loop may have missed the answer to a probe. Lowers SWIM's local health by a point per 100 ms of
    /// lag.
    func feelLag(since due: UInt64) {
        let now = context.clock.now()
        guard now > due, now - due >= 100_000_000 else { return }
        recent.lateTicks += 1
        tellSwim(.localHealth(penalty: Int(clamping: (now - due) / 100_000_000)))
    }

    func tellSwim(_ event: Swim.Event) {
        var actions: [Swim.Action] = []
        swim.receive(event, now: context.clock.now(), into: &actions)
        for action in actions {
            switch action {
            case .send(var message, let node):
                message.digests = presence.digests(for: message.body)
                send(control: .swim(message), to: node)
            case .statusChanged(let old, let new): statusChanged(old: old, new: new)
            case .refuted(let incarnation):
                context.logger.notice(
                    "other nodes considered this node suspect or dead; it has refuted that",
                    metadata: ["incarnation": "\(incarnation)"])
            case .conflictingSelf(let epoch): raiseEpoch(above: epoch)
            case .digests(let digests, let from):
                var out: [PresenceTable.Action] = []
                presence.compare(digests, from: from, now: context.clock.now(), into: &out)
                perform(out)
            }
        }
        rescheduleSwim()
    }

    func tellPartitions(lost node: NodeID) {
        subscriptions.end(node: node)
        for partition in sortedPartitions {
            partition.onCore { $0.receive(.peerUnreachable(node)) }
        }
    }

    private func statusChanged(old: MemberState?, new: MemberState) {
        tell(old: old, new: new)
        var out: [PresenceTable.Action] = []
        presence.memberChanged(new, wall: context.clock.wall(), into: &out)
        perform(out)
        guard new.node != me, new.isHeard else { return }
        if new.status == .dead || new.status == .left {
            tellPartitions(lost: new.node)
            // A link to a dead node that still looks open would only hold frames back.
            if isUp(new.node), new.status == .dead { context.transport.reset(new.node, reason: "the node is dead") }
        } else if new.status == .alive, isUp(new.node) {
            for partition in sortedPartitions { partition.onCore { $0.receive(.peerReachable(new.node)) } }
        }
    }

    /// Logs a change of status, unless the link's own log line already covers it.
    private func tell(old: MemberState?, new: MemberState) {
        guard new.isHeard, new.node != me, old?.status != new.status else { return }
        let epoch: Logger.Metadata = ["epoch": "\(new.epoch)"]
        switch new.status {
        case .dead:
            context.counters.deaths.increment()
            neighbours[new.node, default: Neighbour()].isSilent = true
            context.logger.warning("\(new.node): dead: nobody reaches it", metadata: epoch)
        case .suspect:
            guard isUp(new.node) else { return }
            neighbours[new.node, default: Neighbour()].isSilent = true
            context.logger.notice("\(new.node): does not answer", metadata: epoch)
        case .left:
            neighbours[new.node]?.isSilent = false
            // Stay quiet when the whole cluster shuts down.
            let level: Logger.Level = phase == .draining ? .debug : .notice
            context.logger.log(level: level, "\(new.node): left, drained", metadata: epoch)
        case .alive:
            guard neighbours[new.node]?.isSilent == true else { return }
            neighbours[new.node]?.isSilent = false
            context.logger.notice("\(new.node): alive again", metadata: epoch)
        }
    }

    private func raiseEpoch(above epoch: Epoch) {
        facts.epoch = max(facts.epoch, epoch) + 1
        let raised = facts.epoch
        saveFacts { node in
            node.presence.raise(to: raised)
            node.tellSwim(.epochRaised(raised))
        }
    }

    func perform(_ actions: [PresenceTable.Action]) {
        for action in actions {
            switch action {
            case .send(let message, let node):
                // A snapshot may be megabytes long, so keep it off the lane of probes and votes.
                if case .snapshot = message {
                    send(stream: .presence(message), to: node)
                } else {
                    send(control: .presence(message), to: node)
                }
            case .appeared(let entry, _):
                // The same device connected elsewhere: the newer generation stays.
                endOlder(than: entry)
                presenceChanged(entry.user)
            case .partChanged(let node):
                for entry in presence.devices(on: node) {
                    endOlder(than: entry)
                }
                presenceReread()
            case .disappeared(let entry, _): presenceChanged(entry.user, isGone: true)
            }
        }
        schedulePresenceFlush()
    }

    func schedulePresenceFlush() {
        guard let due = presence.nextDeadline else { return }
        presenceAlarm.set(due, context.clock) { [weak self] in
            self?.onCore { node in
                node.presenceAlarm.hasRung()
                let messages = node.presence.tick(now: node.context.clock.now())
                for peer in node.peers.keys.sorted() where peer != node.me {
                    for message in messages { node.send(control: .presence(message), to: peer) }
                }
                node.schedulePresenceFlush()
            }
        }
    }
}

extension SwimTiming {
    init(_ timing: ClusterConfig.Timing) {
        self.init()
        probePeriod = UInt64(timing.probeMilliseconds) * 1_000_000
        probeTimeout = UInt64(timing.probeTimeoutMilliseconds) * 1_000_000
        deadProbePeriod = probePeriod
        suspicionFactor = UInt64(timing.suspicionPeriods)
        suspicionCeiling = UInt64(timing.suspicionCeiling)
        gossipPeriod = UInt64(timing.gossipMilliseconds) * 1_000_000
        exchangePeriod = UInt64(timing.exchangeSeconds) * 1_000_000_000
    }
}
