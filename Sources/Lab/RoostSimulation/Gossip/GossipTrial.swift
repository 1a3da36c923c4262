internal import RoostCore

/// Applies membership faults in a random order. After each, checks that all nodes learn the truth and that none
/// believed something false.
struct GossipTrial {
    private(set) var cluster: GossipCluster
    private(set) var broken: [String] = []
    private(set) var counts: [String: Int] = [:]
    private var count: Int { cluster.options.nodes }
    /// Nodes that may be declared dead in this round, because they are cut off.
    private var excused: Set<Int> = []
    private var seen = 0

    /// All of it heals within this, nanoseconds: with loss, a redial and a verdict of a node that sees nobody.
    private static let healing: UInt64 = 20_000_000_000
    /// Until all have the whole presence.
    private static let knowing: UInt64 = 10_000_000_000
    /// Until all know of a death; one whose suspicion nobody confirms would take 4.8 s at least.
    private static let mourning: UInt64 = 4_500_000_000
    /// Suspicions may still expire for this long after a fault ends.
    private static let grace: UInt64 = 2_000_000_000

    init(_ options: GossipOptions) {
        var options = options
        // Tiny limits, so that deltas and snapshots are split often.
        options.limits.changesPerMessage = 4
        options.limits.keptChanges = 16
        cluster = GossipCluster(options)
        cluster.settle()
    }

    mutating func run(rounds: Int) {
        for round in 0..<rounds where broken.count < 8 {
            let name = play()
            counts[name, default: 0] += 1
            settle("round \(round), \(name)")
        }
    }

    // MARK: Rounds

    private mutating func play() -> String {
        excused = []
        if count < 3 { return restart(frozen: draw(2) == 0) }
        switch draw(8) {
        case 0, 1, 2: return cut()
        case 3: return restart(frozen: true)
        case 4: return restart(frozen: false)
        case 5: return leave()
        case 6: return stall()
        default:
            cluster.raiseEpoch(cluster.pick())
            churn(for: seconds(1, 3))
            return "epoch raised"
        }
    }

    private mutating func cut() -> String {
        let shapes = GossipCut.allCases.filter { count >= $0.leastNodes }
        let shape = shapes[draw(shapes.count)]
        cluster.tearsLinks = draw(2) == 0
        cluster.make(shape)
        for pair in cluster.isCut.indices where cluster.isCut[pair] {
            excused.insert(pair)
            excused.insert(cluster.pair(pair % count, pair / count))
        }
        let deaf = cluster.nodes.indices.filter { index in
            count > 3 && cluster.nodes.indices.allSatisfy { $0 == index || cluster.isCut[cluster.pair($0, index)] }
        }
        churn(for: seconds(2, 25))
        // A node that hears nobody must declare nobody dead.
        for index in deaf {
            for other in cluster.nodes.indices where cluster.status(of: other, at: index) == .dead {
                broken.append("n\(index) hears nobody, and holds n\(other) for dead (\(shape))")
            }
        }
        judge()
        cluster.heal()
        cluster.tearsLinks = true
        return "cut"
    }

    private mutating func restart(frozen: Bool) -> String {
        let node = cluster.pick()
        end(node, frozen: frozen)
        let start = cluster.now
        // With more loss probes and rumours take their time.
        let bound = cluster.options.lossPerMillion <= 10_000 ? Self.mourning : 2 * Self.knowing
        while !cluster.others(node).allSatisfy({ cluster.status(of: node, at: $0) == .dead }),
            cluster.now < start + bound
        {
            churn(for: 100_000_000, except: node)
        }
        for index in cluster.others(node) {
            let id = GossipNode.id(node)
            if cluster.status(of: node, at: index) != .dead {
                broken.append("n\(node) is down for \((cluster.now - start) / 1_000_000) ms, and not so to n\(index)")
            } else if cluster.nodes[index].presence.deviceCount(on: id) > 0 {
                broken.append("n\(index) shows devices at n\(node), which is dead")
            }
        }
        churn(for: seconds(0, 10), except: node)
        begin(node)
        return frozen ? "stopped" : "killed"
    }

    private mutating func leave() -> String {
        let node = cluster.pick()
        cluster.feed(.leave, to: node)
        churn(for: 300_000_000, except: node)
        end(node, frozen: false)
        churn(for: seconds(3, 12), except: node)
        for index in cluster.others(node) where cluster.status(of: node, at: index) != .left {
            let status = cluster.status(of: node, at: index).map { "\($0)" } ?? "unknown"
            broken.append("n\(node) said goodbye, and is \(status) to n\(index)")
        }
        begin(node)
        return "left"
    }

    /// Stalls a process, then resumes it.
    private mutating func stall() -> String {
        let node = cluster.pick()
        cluster.watch.unhealthy.insert(node)
        cluster.hold(node, .process, for: seconds(1, 15))
        while cluster.nodes[node].stall != nil { churn(for: 100_000_000, except: node) }
        return "stood still"
    }

    private mutating func end(_ node: Int, frozen: Bool) {
        cluster.watch.setDown(node, true)
        cluster.kill(node, frozen: frozen)
    }

    private mutating func begin(_ node: Int) {
        cluster.watch.setDown(node, false)
        cluster.restart(node)
    }

    // MARK: After each

    private mutating func settle(_ round: String) {
        churn(for: Self.grace)
        judge()
        excused = []
        if !cluster.runUntilAgreed(for: Self.healing) {
            broken.append("\(round): \(disagreement) after \((Self.healing + Self.grace) / 1_000_000_000) s")
            cluster.runUntilAgreed(for: Self.healing)
        }
        judge()
        cluster.watch.unhealthy = []
        let end = cluster.now + Self.knowing
        while !cluster.hasSamePresence, cluster.now < end { cluster.run(for: 100_000_000) }
        if !cluster.hasSamePresence { broken.append("\(round): \(cluster.difference)") }
        broken += cluster.checkInvariants().map { "\(round): \($0)" }
        cluster.failures = []
    }

    private var disagreement: String {
        for index in cluster.nodes.indices {
            for other in cluster.others(index) where cluster.status(of: other, at: index) != .alive {
                let status = cluster.status(of: other, at: index).map { "\($0)" } ?? "unknown"
                return "n\(other) is \(status) to n\(index)"
            }
        }
        return "a former life is alive"
    }

    /// Checks that no reachable node was declared dead. Above 3% loss that is allowed.
    private mutating func judge() {
        defer { seen = cluster.watch.falseDeaths.count }
        guard cluster.options.lossPerMillion <= 30_000 else { return }
        for death in cluster.watch.falseDeaths[seen...]
        where !excused.contains(cluster.pair(death.observer, death.victim)) {
            broken.append("n\(death.observer) holds n\(death.victim) for dead, which it reaches")
        }
    }

    // MARK: Meanwhile

    /// Devices come and go for a time.
    private mutating func churn(for duration: UInt64, except skipped: Int? = nil) {
        let end = cluster.now + duration
        while cluster.now < end {
            let node = cluster.pick()
            if node != skipped, cluster.nodes[node].isUp { cluster.flip(node, device: draw(24)) }
            cluster.run(until: min(end, cluster.now + 20_000_000))
        }
    }

    private mutating func draw(_ count: Int) -> Int { Int(cluster.random(0...UInt64(count - 1))) }

    private mutating func seconds(_ low: UInt64, _ high: UInt64) -> UInt64 {
        cluster.random(low * 1_000_000_000...high * 1_000_000_000)
    }
}

extension GossipCluster {
    /// A device appears, or disappears if it is there.
    mutating func flip(_ node: Int, device number: Int) {
        let user = UserID(UUID128(high: UInt64(node), low: UInt64(number)))
        let device = DeviceID(validated: "phone")
        let there = nodes[node].presence.sessions(of: user).first { $0.node == GossipNode.id(node) }
        flips += 1
        let count = flips
        change(node) { table, now in
            let at = Int64(now / 1_000)
            if let there {
                table.withdraw(user: user, device: device, session: there.entry.session, at: at, now: now)
            } else {
                let entry = PresenceEntry(
                    user: user, device: device, session: SessionID(count),
                    generation: Generation(term: 1, count: count),
                    since: at)
                table.announce(entry, now: now)
            }
        }
    }

    /// Whether all have the same of each part as its owner, entry by entry.
    var hasSamePresence: Bool { isComplete && firstDifference == nil }

    var difference: String {
        guard let (index, owner) = firstDifference else { return "somebody's presence is behind" }
        let (id, truth) = (GossipNode.id(owner), nodes[owner].presence)
        let held = nodes[index].presence
        return
            "n\(index) knows \(held.deviceCount(on: id)) devices at n\(owner), version \(held.version(of: id)); there are "
            + "\(truth.deviceCount(on: id)), version \(truth.ownVersion)"
    }

    private var firstDifference: (Int, Int)? {
        for owner in nodes.indices where nodes[owner].isUp {
            let id = GossipNode.id(owner)
            let truth = nodes[owner].presence.devices(on: id)
            for index in nodes.indices where index != owner && nodes[index].isUp {
                if nodes[index].presence.devices(on: id) != truth { return (index, owner) }
            }
        }
        return nil
    }
}

extension GossipTrial {
    /// As a scenario: figures are what happened, failures what was broken.
    static func report(_ options: GossipOptions, rounds: Int) -> GossipReport {
        var trial = GossipTrial(options)
        let start = trial.cluster.now
        trial.run(rounds: rounds)
        var report = GossipReport(.gossip, options)
        for (name, number) in trial.counts.sorted(by: { $0.key < $1.key }) {
            report.add(name, "rounds: \(name)", Double(number), "")
        }
        report.failures = trial.broken
        report.virtualSeconds = Double(trial.cluster.now - start) / 1e9
        return report
    }
}
