internal import RoostCore

extension GossipCluster {
    private static let changesPerSecond: UInt64 = 1_000

    mutating func storm(_ effort: GossipScenario.Effort, into report: inout GossipReport) {
        run(for: 20_000_000_000)
        var before = traffic
        run(for: effort.quietSeconds * 1_000_000_000)
        let idle = traffic - before
        report.add("idle", "idle", idle, nodes: options.nodes, seconds: effort.quietSeconds)
        var devices = GossipDevices(nodes: options.nodes, each: max(2, 4_000 / options.nodes))
        let seconds = min(effort.quietSeconds, 20)
        watch.presenceTimes = []
        before = traffic
        for _ in 0..<(Self.changesPerSecond * seconds) {
            devices.change(pick(), in: &self)
            run(for: 1_000_000_000 / Self.changesPerSecond)
        }
        report.add(
            "busy", "\(Self.changesPerSecond) changes/s", traffic - before, nodes: options.nodes, seconds: seconds)
        report.add("busy_presence", "such a change is known everywhere", times: presenceTimes())
        guard options.nodes > 1 else { return }
        join(idlePerSecond: idle, idleSeconds: effort.quietSeconds, into: &report)
    }

    /// A node restarts with no state.
    private mutating func join(idlePerSecond idle: GossipTraffic, idleSeconds: UInt64, into report: inout GossipReport)
    {
        run(for: 5_000_000_000)
        let node = pick()
        kill(node)
        watch.setDown(node, true)
        run(for: 20_000_000_000)
        let start = now
        let before = traffic
        watch.setDown(node, false)
        watch.lookFor(node, epoch: nodes[node].swim.own.epoch + 1, status: .alive)
        restart(node)
        var knowsAllAt: UInt64?
        while now < start + 10_000_000_000 {
            run(for: 5_000_000)
            if knowsAllAt == nil, watch.disagreements == 0, knowsAll(node) { knowsAllAt = now }
        }
        let spent = Double((traffic - before).bytes)
        let usual = Double(idle.bytes) / Double(max(1, idleSeconds)) * Double(now - start) / 1e9
        report.add("join_known", "a joining node is known everywhere", times: [(watch.learnt.last ?? now) - start])
        report.add("join_knows", "and knows all members and their presence", times: [(knowsAllAt ?? now) - start])
        report.add("join_bytes", "bytes that a join costs all nodes together", max(0, spent - usual), "B")
    }
}

extension GossipReport {
    fileprivate mutating func add(
        _ key: String, _ text: String, _ traffic: GossipTraffic, nodes: Int, seconds: UInt64
    ) {
        let each = Double(nodes) * Double(max(1, seconds))
        add("\(key)_bytes", "\(text): sent by a node", Double(traffic.bytes) / each, "B/s")
        add("\(key)_swim_bytes", "of this SWIM", Double(traffic.swimBytes) / each, "B/s")
        add("\(key)_frames", "\(text): frames sent by a node", Double(traffic.frames) / each, "1/s")
    }
}
