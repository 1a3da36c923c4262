import RoostModel
internal import RoostNode

/// Injects the faults of a plan into a cluster, and undoes them.
package final class Nemesis: @unchecked Sendable {
    // Unchecked: touched by the simulation's one thread only.
    private struct Active {
        var kind: FaultPlan.Kind
        /// The affected nodes, which may be missing from any majority.
        var nodes: [NodeID]
        var end: UInt64
        var undo: () throws -> Void
    }

    private let cluster: SimulationCluster
    private let plan: FaultPlan
    private var generator: SeededGenerator
    private var active: [Active] = []
    private var faultsOnLink: [Set<NodeID>: Int] = [:]
    private let administrator: Operator
    private var quorums: QuorumWatch
    /// Commands that wait for their moment in a fault, and faults that wait for theirs in a command.
    private var due: [(at: UInt64, kind: FaultPlan.Kind, node: NodeID?)] = []
    private var next: UInt64
    /// When the last fault came or ended, in virtual nanoseconds.
    package private(set) var changedAt: UInt64 = 0
    package private(set) var counts: [FaultPlan.Kind: Int] = [:]
    private var damage: DamageBook
    private var damagedNodes: Set<NodeID> = []

    package init(cluster: SimulationCluster, logs: LogWatch, plan: FaultPlan, seed: UInt64) throws {
        self.cluster = cluster
        self.plan = plan
        damage = DamageBook(cluster: cluster)
        administrator = Operator(cluster: cluster, seed: ~seed)
        quorums = QuorumWatch(cluster: cluster, logs: logs)
        generator = SeededGenerator(seed: seed)
        next = 0
        cluster.network.latency = plan.latency
        cluster.network.duplicates = plan.duplicates
        for node in cluster.nodeIDs {
            if plan.drift > 0 { cluster.setDrift(node, Int.random(in: -plan.drift...plan.drift, using: &generator)) }
            cluster.changeDisk(node) { $0.commit = plan.commit }
        }
        next = drawNext()
    }

    private func random(_ range: ClosedRange<UInt64>) -> UInt64 { .random(in: range, using: &generator) }

    /// Gaps between faults are evenly spread up to twice their mean.
    private func drawNext() -> UInt64 { cluster.executor.now + random(0...2 * plan.gap) * 1_000_000 }

    /// When there is something to do next.
    package var deadline: UInt64 {
        min(plan.kinds.isEmpty ? .max : next, (active.map(\.end) + due.map(\.at)).min() ?? .max)
    }

    /// Where a command has made a partition unavailable.
    package var breaches: [Breach] { quorums.breaches }

    /// Does what is due.
    package func act() throws {
        let now = cluster.executor.now
        // The watch must see each fault before it ends.
        quorums.look()
        for fault in active where fault.end <= now { try undo(fault) }
        active.removeAll { $0.end <= now }
        restartEnded()
        followCommands()
        while let place = due.firstIndex(where: { $0.at <= now }) {
            let (_, kind, node) = due.remove(at: place)
            try inflict(kind, on: node)
        }
        try interruptSnapshot()
        guard now >= next else { return }
        next = drawNext()
        let total = plan.kinds.reduce(0) { $0 + $1.weight }
        guard total > 0 else { return }
        var draw = random(0...total - 1)
        for kind in plan.kinds {
            if draw < kind.weight { return try inflict(kind.kind) }
            draw -= kind.weight
        }
    }

    /// Ends all faults. From here on the cluster must recover by itself.
    package func heal() throws {
        quorums.look()
        for fault in active { try undo(fault) }
        active.removeAll()
        for a in cluster.nodeIDs {
            cluster.resume(a)
            cluster.changeDisk(a) {
                $0.isFull = false
                $0.failsNext = false
            }
            for b in cluster.nodeIDs where a < b { cluster.network.heal(a, b) }
        }
        cluster.network.loseNone()
        for node in cluster.nodeIDs { try cluster.start(node) }
        changedAt = cluster.executor.now
        cluster.note("healed")
    }

    private func undo(_ fault: Active) throws {
        cluster.note("over: \(fault.kind.rawValue) \(fault.nodes.map(\.name).joined(separator: " "))")
        try fault.undo()
        changedAt = cluster.executor.now
    }

    // MARK: Who is well

    /// What the faults and commands of this moment do to the nodes.
    var harm: Harm {
        let damaged: Set<NodeID> = damage.damagedNodes()
        if damaged != exchange(&damagedNodes, with: damaged) { changedAt = cluster.executor.now }
        var harm = Harm(nodes: damaged.union(administrator.named), tolerable: tolerable, changedAt: changedAt)
        harm.absent = Set(administrator.named)
        for fault in active { harm.add(fault.kind, on: fault.nodes) }
        return harm
    }

    /// Damage to disks that is not mended and commands that are not carried out, a line each.
    package func unmended() -> [String] {
        followCommands()
        quorums.look()
        return damage.unmended() + (cluster.isChanging ? ["commands are under way: \(cluster.unsettled())"] : [])
    }

    private var tolerable: Int { (cluster.replication.lowerBound - 1) / 2 }

    /// A process that ended by itself is started again after a while, as a supervisor would.
    private func restartEnded() {
        let restarting: Set<FaultPlan.Kind> = [.crash, .crashAll, .drain, .wipe, .failedSync]
        let down = Set(active.flatMap { restarting.contains($0.kind) ? $0.nodes : [] })
        for node in cluster.nodeIDs where cluster.running[node] == nil && !down.contains(node) {
            begin(.failedSync, [node]) { [cluster] in try cluster.start(node) }
        }
    }

    // MARK: Faults

    private func begin(_ kind: FaultPlan.Kind, _ nodes: [NodeID], _ undo: @escaping () throws -> Void) {
        // Mostly short, sometimes long. A pause of minutes would take up the whole run.
        let isPause = kind == .pause
        let isLong = random(0...(isPause ? 15 : 3)) == 0
        let longest = isPause ? max(plan.lasts.upperBound, 120_000) : plan.lasts.upperBound
        let bound = isLong ? longest : isPause ? min(plan.lasts.upperBound, 5_000) : max(1, longest / 8)
        let milliseconds = random(plan.lasts.lowerBound...max(plan.lasts.lowerBound, bound))
        cluster.note("fault: \(kind.rawValue) \(nodes.map(\.name).joined(separator: " ")) for \(milliseconds) ms")
        counts[kind, default: 0] += 1
        changedAt = cluster.executor.now
        active.append(
            Active(kind: kind, nodes: nodes, end: cluster.executor.now + milliseconds * 1_000_000, undo: undo))
        // Half of the faults meet a command, while they last or while the cluster recovers. Every refill meets one.
        guard !plan.commands.isEmpty, kind == .wipe || random(0...1) == 0 else { return }
        let delay = random((kind == .wipe ? milliseconds : 0)...milliseconds + 1_000) * 1_000_000
        due += plan.commands.randomElement(using: &generator).map { [(cluster.executor.now + delay, $0, nil)] } ?? []
    }

    /// Now and then, kills a node that has half a snapshot, or one that it may come from.
    private func interruptSnapshot() throws {
        guard plan.kinds.contains(where: { $0.kind == .crash }), cluster.executor.now >= changedAt + 500_000_000,
            let node = cluster.nodeIDs.first(where: { cluster.onNode($0) { $0.hasHalfSnapshot } == true }),
            random(0...3) == 0
        else { return }
        try inflict(.crash, on: random(0...2) == 0 ? nil : node)
    }

    private func inflict(_ kind: FaultPlan.Kind, on victim: NodeID? = nil) throws {
        var nodes = cluster.nodeIDs.shuffled(using: &generator)
        if let place = nodes.firstIndex(where: { $0 == victim }) { nodes.swapAt(0, place) }
        guard let node = nodes.first else { return }
        if FaultPlan.Kind.membership.contains(kind) { return try command(kind, node) }
        // No other faults while a clock is wrong.
        if active.contains(where: { $0.kind == .wrongClock }) { return }
        // A removed node will not be back, and its replicas are not elsewhere yet.
        let harmed = Set(active.flatMap(\.nodes) + administrator.named.filter { !cluster.nodeIDs.contains($0) })
        if plan.sparesMajority {
            switch kind {
            case .crashAll, .split: return
            // With link faults and pauses, either end may be the one that drops out.
            default: if harmed.union([node]).count > tolerable { return }
            }
        }
        switch kind {
        case .crash, .crashAll, .drain, .pause, .slowNode, .failedSync, .wipe, .oldDisk:
            try inflict(process: kind, node)
        case .lostConnection, .lostDelivery, .cut, .silence, .oneWay, .isolation, .split, .slowLink, .lossyLink,
            .lossyNode:
            if let other = nodes.dropFirst().first { inflict(network: kind, node, other, nodes) }
        case .slowDisk, .hungDisk, .hungReads, .fullDisk, .flippedBit, .clockJump, .wrongClock:
            try inflict(machine: kind, node)
        case .join, .leave, .remove, .replication: break
        }
    }

    private func command(_ kind: FaultPlan.Kind, _ node: NodeID) throws {
        // With fewer than three nodes, nobody can tell which clock is wrong.
        guard !active.contains(where: { $0.kind == .wrongClock }) || kind == .join || kind == .replication else {
            return
        }
        let isFirst = !cluster.isChanging
        guard try administrator.give(kind, node, damage: &damage) else { return }
        quorums.commandGiven(isFirst: isFirst)
        counts[kind, default: 0] += 1
        changedAt = cluster.executor.now
        // A third of the commands meet a crash, mostly of the node that they name.
        guard random(0...2) == 0 else { return }
        let victim = random(0...2) == 0 ? nil : administrator.named.last
        due.append((cluster.executor.now + random(100...4_000) * 1_000_000, .crash, victim))
    }

    private func followCommands() { if administrator.follow() { changedAt = cluster.executor.now } }

    private func inflict(process kind: FaultPlan.Kind, _ node: NodeID) throws {
        guard cluster.running[node] != nil, !active.contains(where: { $0.nodes.contains(node) && $0.kind == kind })
        else { return }
        switch kind {
        case .crash:
            cluster.kill(node)
            begin(kind, [node]) { [cluster] in try cluster.start(node) }
        case .crashAll:
            for node in cluster.nodeIDs { cluster.kill(node) }
            begin(kind, cluster.nodeIDs) { [cluster] in for node in cluster.nodeIDs { try cluster.start(node) } }
        case .drain:
            guard !cluster.isPaused(node) else { return }
            cluster.ask(node) {
                await $0.drain()
            } then: { [cluster] in
                cluster.kill(node)
            }
            begin(kind, [node]) { [cluster] in
                cluster.kill(node)
                try cluster.start(node)
            }
        case .pause:
            cluster.pause(node)
            begin(kind, [node]) { [cluster] in cluster.resume(node) }
        case .slowNode:
            let throttle = Throttle(node, in: cluster, pauseMilliseconds: random(100...1_500))
            // Each pause is a fault of its own, and the moment between two can be shorter than a step of the run.
            throttle.onResume = { [weak self] in self?.quorums.look() }
            begin(kind, [node]) { throttle.end() }
        case .wipe:
            guard damage.mayLose(node) else { return }
            damage.lost(node)
            try cluster.wipe(node)
            begin(kind, [node]) { [cluster] in try cluster.start(node) }
        case .oldDisk:
            // The cluster must be able to do without the new disk.
            guard active.isEmpty, try cluster.exchangeDisk(node) else { return }
            damage.lost(node)
            begin(kind, [node]) { [cluster] in
                if try !cluster.exchangeDisk(node) { try cluster.start(node) }
            }
        default:
            cluster.changeDisk(node) { $0.failsNext = true }
            begin(kind, [node]) { [cluster] in try cluster.start(node) }
        }
    }

    private func inflict(network kind: FaultPlan.Kind, _ node: NodeID, _ other: NodeID, _ nodes: [NodeID]) {
        let network = cluster.network
        switch kind {
        case .lostConnection:
            cluster.note("fault: lost-connection \(node) \(other)")
            counts[kind, default: 0] += 1
            changedAt = cluster.executor.now
            network.drop(node, other)
        case .lostDelivery:
            cluster.note("fault: lost-delivery \(node) \(other)")
            counts[kind, default: 0] += 1
            network.loseDelivery(from: node, to: other)
        case .cut:
            network.cut(node, other)
            begin(kind, [node], onLinksTo: [other])
        case .silence:
            network.stall(node, other)
            begin(kind, [node], onLinksTo: [other])
        case .oneWay:
            network.mute(from: node, to: other)
            begin(kind, [node], onLinksTo: [other])
        case .lossyLink, .lossyNode:
            let (percent, others) = (random(50...90), kind == .lossyLink ? [other] : Array(nodes.dropFirst()))
            for other in others { network.lose(percent: percent, between: node, other) }
            begin(kind, [node], onLinksTo: others)
        case .isolation:
            separate([node], from: Array(nodes.dropFirst()), kind)
        case .split:
            let size = Int(random(1...UInt64(max(1, nodes.count / 2))))
            separate(Array(nodes.prefix(size)), from: Array(nodes.dropFirst(size)), kind)
        default:
            let least = random(5_000_000...200_000_000)
            let delay = least...(2 * least)
            network.slow(from: node, to: other, delay)
            network.slow(from: other, to: node, delay)
            begin(kind, [node]) {
                network.slow(from: node, to: other, nil)
                network.slow(from: other, to: node, nil)
            }
        }
    }

    private func separate(_ some: [NodeID], from others: [NodeID], _ kind: FaultPlan.Kind) {
        let network = cluster.network
        let isSilent = random(0...1) == 0
        for a in some {
            for b in others { if isSilent { network.stall(a, b) } else { network.cut(a, b) } }
        }
        begin(kind, some, onLinksTo: others)
    }

    /// A link heals only when the last fault on it ends. The checkers rely on each fault to last its whole time.
    private func begin(_ kind: FaultPlan.Kind, _ nodes: [NodeID], onLinksTo others: [NodeID]) {
        let links: [(NodeID, NodeID)] = nodes.flatMap { node in others.map { (node, $0) } }
        for (a, b) in links { faultsOnLink[[a, b], default: 0] += 1 }
        begin(kind, nodes) { [unowned self] in
            for (a, b) in links {
                faultsOnLink[[a, b], default: 0] -= 1
                if faultsOnLink[[a, b]] == 0 { cluster.network.heal(a, b) }
            }
        }
    }

    private func inflict(machine kind: FaultPlan.Kind, _ node: NodeID) throws {
        switch kind {
        case .slowDisk:
            let least = random(5_000_000...400_000_000)
            cluster.changeDisk(node) { $0.commit = least...(3 * least) }
            begin(kind, [node]) { [cluster, plan] in cluster.changeDisk(node) { $0.commit = plan.commit } }
        case .hungDisk where random(0...1) == 0:
            cluster.changeDisk(node) { $0.commit = 2_000_000_000...4_000_000_000 }
            begin(kind, [node]) { [cluster, plan] in cluster.changeDisk(node) { $0.commit = plan.commit } }
        case .hungDisk, .hungReads:
            let hangs: WritableKeyPath<DiskBehaviour, Bool> = kind == .hungDisk ? \.hangsOnWrites : \.hangsOnReads
            cluster.changeDisk(node) { $0[keyPath: hangs] = true }
            begin(kind, [node]) { [cluster] in cluster.changeDisk(node) { $0[keyPath: hangs] = false } }
        case .fullDisk:
            cluster.changeDisk(node) { $0.isFull = true }
            begin(kind, [node]) { [cluster] in cluster.changeDisk(node) { $0.isFull = false } }
        case .flippedBit:
            guard let place = try damage.flipBit(at: node, using: &generator) else { return }
            cluster.note("fault: flipped-bit \(place)")
            counts[kind, default: 0] += 1
        case .wrongClock:
            // All nodes must know each other's clocks: with one peer, a node cannot tell who is wrong.
            guard active.isEmpty, cluster.executor.now > changedAt + 3_000_000_000, cluster.nodeIDs.count >= 3,
                !cluster.isChanging
            else { return }
            let tenDays: Int64 = 864_000_000_000
            cluster.setWallOffset(node, Int64.random(in: -tenDays...tenDays, using: &generator))
            begin(kind, [node]) { [cluster] in cluster.setWallOffset(node, 0) }
        default:
            let hour: Int64 = 3_600_000_000
            let range = random(0...1) == 0 ? hour : 5_000_000
            cluster.setWallOffset(node, Int64.random(in: -range...range, using: &generator))
            counts[kind, default: 0] += 1
        }
    }
}
