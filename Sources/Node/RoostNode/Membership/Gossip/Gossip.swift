import Logging
internal import RoostChat
import RoostCore
internal import RoostStorageAPI

/// Runs the SWIM membership protocol, which says which nodes are reachable, and the presence table, which says which
/// devices are connected to which node.
final class Gossip: NodePart {
    private static let maxPresenceDelay: UInt64 = 600_000_000

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let users: Users
    private(set) var swim: Swim
    private var swimAlarm = Alarm()
    private(set) var presence: PresenceTable
    private var presenceAlarm = Alarm()
    /// When this node last sent its presence changes, in nanoseconds on the node's clock.
    private var presenceFlushedAt: UInt64 = 0
    /// The id of the database that each peer had when its link last came up.
    private var disks: [NodeID: StoreID] = [:]
    /// The peers that were last logged as unresponsive.
    private var silent: Set<NodeID> = []
    /// When this process started, in nanoseconds on the node's clock.
    private let startedAt: UInt64

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas, _ users: Users, seeds: [NodeAddress]) {
        self.life = life
        self.links = links
        self.replicas = replicas
        self.users = users
        let context = life.context
        startedAt = context.clock.now()
        let configuration = life.context.configuration
        swim = Swim(
            me: context.id, epoch: life.facts.epoch, address: configuration.node(context.id)?.peerAddress ?? "",
            seeds: seeds, timing: SwimTiming(configuration.timing), now: context.clock.now(),
            seed: life.generator.next())
        var limits = PresenceLimits()
        limits.batchDelay = UInt64(configuration.timing.presenceBatchMilliseconds) * 1_000_000
        presence = PresenceTable(me: context.id, epoch: life.facts.epoch, limits: limits)
    }

    static func of(_ node: isolated Node) -> Gossip { node.gossip }

    func start() { rescheduleSwim() }

    func stop() {
        swimAlarm.cancel()
        presenceAlarm.cancel()
    }

    // MARK: Nodes

    func status(of node: NodeID) -> MemberStatus? { swim.state(of: node)?.status }
    func hasMet(_ node: NodeID) -> Bool { disks[node] != nil || silent.contains(node) }

    func linkUp(_ link: LinkPeer) {
        silent.remove(link.node)
        presence.linkUp(link.node)
        let formerEpoch = swim.state(of: link.node)?.epoch ?? 0
        tell(.linkUp(link.node, epoch: link.epoch, address: link.address))
        remindOfFormerLife(link, epoch: formerEpoch)
    }

    /// Makes a peer that has come back with a new database raise its epoch, the number that distinguishes its runs.
    ///
    /// Such a peer does not know its old epoch and may reuse it, so that its gossip would be mistaken for the old
    /// process's. Telling it that it has left in that epoch makes it raise the epoch. Raising only its SWIM incarnation
    /// would not work, because it may have refuted its death in the meantime.
    private func remindOfFormerLife(_ link: LinkPeer, epoch: Epoch) {
        let former = disks.updateValue(link.store, forKey: link.node)
        guard let former, former != link.store, epoch >= link.epoch else { return }
        let life = MemberRumour(
            node: link.node, epoch: epoch, incarnation: 0, status: .left, address: link.address)
        links.send(control: .swim(SwimMessage(body: .ping(sequence: 0), rumours: [life])), to: link.node)
    }

    func setMembers(_ members: [NodeAddress]) {
        for node in swim.unlisted(in: members.map(\.node)) {
            // Drop the removed node's presence entries.
            guard var state = swim.state(of: node) else { continue }
            state.status = .left
            tellPresence { $0.memberChanged(state, wall: context.clock.wall(), into: &$1) }
        }
        swim.setMembers(members, now: now)
        rescheduleSwim()
    }

    func forget(_ node: NodeID) {
        disks[node] = nil
        silent.remove(node)
    }

    func tell(_ event: Swim.Event) {
        var actions: [Swim.Action] = []
        swim.receive(event, now: now, into: &actions)
        for action in actions {
            switch action {
            case .send(var message, let node):
                message.digests = presence.digests(for: message.body)
                links.send(control: .swim(message), to: node)
            case .statusChanged(let old, let new): statusChanged(old: old, new: new)
            case .refuted(let incarnation):
                context.logger.notice(
                    "other nodes considered this node suspect or dead; it has refuted that",
                    metadata: ["incarnation": "\(incarnation)"])
            case .conflictingSelf(let epoch): raiseEpoch(above: epoch)
            case .digests(let digests, let from):
                tellPresence { $0.compare(digests, from: from, now: now, into: &$1) }
            }
        }
        rescheduleSwim()
    }

    private func rescheduleSwim() {
        guard let deadline = swim.nextDeadline else { return swimAlarm.cancel() }
        let ring = callback {
            $0.swimAlarm.hasRung()
            $0.tell(.tick)
        }
        swimAlarm.set(deadline, context.clock, ring)
    }

    private func statusChanged(old: MemberState?, new: MemberState) {
        log(old: old, new: new)
        tellPresence { $0.memberChanged(new, wall: context.clock.wall(), into: &$1) }
        guard new.node != me, new.isHeard else { return }
        if new.status == .dead || new.status == .left {
            report { $0.tellPartitions(lost: new.node) }
            // A link to a dead node that still looks open would only hold frames back.
            if links.isUp(new.node), new.status == .dead {
                context.transport.reset(new.node, reason: "the node is dead")
            }
        } else if new.status == .alive, links.isUp(new.node) {
            replicas.tell(.peerReachable(new.node))
        }
    }

    /// Logs a change of status, unless the link's own log line already covers it.
    private func log(old: MemberState?, new: MemberState) {
        guard new.isHeard, new.node != me, old?.status != new.status else { return }
        let epoch: Logger.Metadata = ["epoch": "\(new.epoch)"]
        switch new.status {
        case .dead:
            context.counters.deaths.increment()
            silent.insert(new.node)
            context.logger.warning("\(new.node): dead: nobody reaches it", metadata: epoch)
        case .suspect:
            guard links.isUp(new.node) else { return }
            silent.insert(new.node)
            context.logger.notice("\(new.node): does not answer", metadata: epoch)
        case .left:
            silent.remove(new.node)
            // A node that is draining logs this only for debugging, because the whole cluster may be shutting down.
            let level: Logger.Level = life.phase == .draining ? .debug : .notice
            context.logger.log(level: level, "\(new.node): left, drained", metadata: epoch)
        case .alive:
            if silent.remove(new.node) != nil { context.logger.notice("\(new.node): alive again", metadata: epoch) }
        }
    }

    private func raiseEpoch(above epoch: Epoch) {
        let raised = max(life.facts.epoch, epoch) + 1
        let synced = callback {
            $0.presence.raise(to: raised)
            $0.tell(.epochRaised(raised))
        }
        life.saveFacts({ $0.epoch = raised }, synced: synced)
    }

    // MARK: Devices

    func isOnline(_ user: UserID, _ device: DeviceID) -> Bool {
        presence.sessions(of: user).contains { $0.entry.device == device }
    }

    /// Returns when an offline device disconnected, in microseconds since 1970, or nil if that was before this process
    /// started. Peers report some earlier times too, but the device may have had a later session that they have not
    /// reported, such as one at this node.
    func lastOnline(_ user: UserID, _ device: DeviceID) -> Int64? {
        let start = context.clock.wall() - Int64(clamping: (now - startedAt) / 1_000)
        return presence.lastOnline(user: user, device: device).flatMap { $0 >= start ? $0 : nil }
    }

    func announce(_ device: Device) {
        let entry = PresenceEntry(
            user: device.user.id, device: device.id, session: device.session, generation: device.generation,
            since: context.clock.wall())
        presence.announce(entry, now: now)
        schedulePresenceFlush()
    }

    func withdraw(_ device: Device) {
        if !configuration.planted.contains(.presenceNotWithdrawn) {
            presence.withdraw(
                user: device.user.id, device: device.id, session: device.session, at: context.clock.wall(), now: now)
        }
        schedulePresenceFlush()
    }

    func received(_ message: PresenceMessage, from node: NodeID) {
        tellPresence { $0.receive(message, from: node, now: now, into: &$1) }
    }

    private func tellPresence(_ event: (inout PresenceTable, inout [PresenceTable.Action]) -> Void) {
        var actions: [PresenceTable.Action] = []
        event(&presence, &actions)
        for action in actions {
            switch action {
            case .send(let message, let node):
                // A snapshot may be megabytes long, so keep it off the control connection, which carries probes and
                // votes.
                if case .snapshot = message {
                    links.send(stream: .presence(message), to: node)
                } else {
                    links.send(control: .presence(message), to: node)
                }
            case .appeared(let entry, _):
                // If the same device has an older session on this node, that session is closed.
                users.connected(entry.user)?.onCore { $0.endOlder(than: entry) }
                report { $0.watchers.changed(entry.user) }
            case .partChanged(let node):
                for entry in presence.devices(on: node) {
                    users.connected(entry.user)?.onCore { $0.endOlder(than: entry) }
                }
                report { $0.watchers.reread() }
            case .disappeared(let entry, _): report { $0.watchers.changed(entry.user, isGone: true) }
            case .visited(let user): report { $0.watchers.visited(user) }
            }
        }
        schedulePresenceFlush()
    }

    /// How long a presence change may wait to share a packet, in nanoseconds. Changes go to every node, so they wait
    /// longer in a larger cluster.
    private var presenceDelay: UInt64 { min(Self.maxPresenceDelay, UInt64(max(1, 2 * links.count - 6)) * 50_000_000) }

    private func schedulePresenceFlush() {
        guard let due = presence.nextDeadline else { return }
        presenceAlarm.set(
            max(due, presenceFlushedAt + presenceDelay / 4), context.clock, callback { $0.flushPresence() })
    }

    private func flushPresence() {
        presenceAlarm.hasRung()
        let messages = presence.tick(now: now)
        if !messages.isEmpty { presenceFlushedAt = now }
        for message in messages {
            // A delta without changes only repeats the table's version, so it can wait longest.
            let delay = if case .delta(_, _, _, _, []) = message { Self.maxPresenceDelay } else { presenceDelay }
            for peer in links.others { links.send(presence: message, to: peer, by: now + delay) }
        }
        schedulePresenceFlush()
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
