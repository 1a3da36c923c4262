import HeapModule
import NIOCore
internal import RoostChat
internal import RoostCore

/// Runs only the production membership and presence machines, for many nodes, in virtual time. It drives them as
/// the node's `Gossip` does. The seed determines the run.
struct GossipCluster {
    enum Event {
        indirect case arrival(PeerFrame, from: Int, to: Int)
        case timer(Int)
        case link(Int, Int, isUp: Bool)
        /// A node stalls or resumes.
        case stall(Int)
    }

    /// Ordered by time, then by insertion.
    struct Item: Comparable {
        var at: UInt64
        var order: UInt64
        var event: Event

        static func < (a: Item, b: Item) -> Bool { (a.at, a.order) < (b.at, b.order) }
        static func == (a: Item, b: Item) -> Bool { (a.at, a.order) == (b.at, b.order) }
    }

    let options: GossipOptions
    var now: UInt64 = 1_000_000_000
    var watch: GossipWatch
    var nodes: [GossipNode] = []
    var queue = Heap<Item>()
    /// What all nodes have sent.
    private(set) var traffic = GossipTraffic()
    var generator: SeededGenerator
    /// Indexed by (from, to): whether the sender sees the link as up, and whether messages get through.
    var isLinked: [Bool]
    var isCut: [Bool]
    /// When the last message of a pair arrives: none overtakes it.
    private var lastArrival: [UInt64]
    private var order: UInt64 = 0
    private var scratch = ByteBuffer()
    private var swimActions: [Swim.Action] = []
    private var presenceActions: [PresenceTable.Action] = []
    /// Whether links are given up in silence (`GossipOptions.tearsLinks`).
    var tearsLinks: Bool
    /// Changes of devices by `flip`.
    var flips: UInt64 = 0
    /// Rules that were broken, of machines and codecs.
    var failures: [String] = []

    /// All nodes are there and linked, and know nothing of each other yet.
    init(_ options: GossipOptions) {
        self.options = options
        tearsLinks = options.tearsLinks
        let count = options.nodes
        generator = SeededGenerator(seed: options.seed)
        watch = GossipWatch(nodes: count)
        isLinked = Array(repeating: false, count: count * count)
        isCut = Array(repeating: false, count: count * count)
        lastArrival = Array(repeating: 0, count: count * count)
        for index in 0..<count { nodes.append(makeNode(index, epoch: 100)) }
        for index in 0..<count {
            setTimer(index)
            for other in 0..<count where other != index { linkUp(index, other) }
        }
    }

    func makeNode(_ index: Int, epoch: Epoch) -> GossipNode {
        GossipNode(
            index: index, epoch: epoch, options: options, now: now,
            seed: StableHash.mix(options.seed ^ UInt64(index) << 32 ^ epoch))
    }

    @inline(__always)
    func pair(_ from: Int, _ to: Int) -> Int { from * options.nodes + to }

    func others(_ node: Int) -> [Int] { nodes.indices.filter { $0 != node } }

    mutating func random(_ range: ClosedRange<UInt64>) -> UInt64 { UInt64.random(in: range, using: &generator) }

    // MARK: Time

    mutating func schedule(_ event: Event, at: UInt64) {
        order += 1
        queue.insert(Item(at: at, order: order, event: event))
    }

    mutating func run(for duration: UInt64) { run(until: now + duration) }

    mutating func run(until end: UInt64) {
        while let next = queue.min?.at, next <= end, let item = queue.popMin() {
            now = max(now, item.at)
            switch item.event {
            case .arrival(let frame, let from, let to): arrive(item, frame, from: from, to: to)
            case .timer(let node): fire(item, node)
            case .link(let node, let other, let isUp): changeLink(node, other, isUp: isUp)
            case .stall(let node): changeStall(node)
            }
        }
        now = max(now, end)
    }

    private mutating func fire(_ item: Item, _ index: Int) {
        guard nodes[index].isUp, nodes[index].timer == item.at else { return }
        if nodes[index].stall == .process {
            let end = nodes[index].stalledUntil
            nodes[index].timer = end
            schedule(.timer(index), at: end)
            return
        }
        nodes[index].timer = .max
        if let due = nodes[index].swim.nextDeadline, due <= now { feed(.tick, to: index) }
        if let due = nodes[index].presence.nextDeadline, due <= now {
            for message in nodes[index].presence.tick(now: now) { broadcast(message, from: index) }
        }
        setTimer(index)
    }

    mutating func setTimer(_ index: Int) {
        let due = max(now, nodes[index].deadline)
        guard due < nodes[index].timer else { return }
        nodes[index].timer = due
        schedule(.timer(index), at: due)
    }

    // MARK: Machines

    mutating func feed(_ event: Swim.Event, to index: Int) {
        swimActions.removeAll(keepingCapacity: true)
        nodes[index].swim.receive(event, now: now, into: &swimActions)
        perform(from: index)
    }

    private mutating func perform(from index: Int) {
        let actions = swimActions
        for action in actions {
            switch action {
            case .send(var message, let to):
                message.digests = nodes[index].presence.digests(for: message.body)
                send(.swim(message), from: index, to: [GossipNode.index(of: to)])
            case .statusChanged(let old, let new):
                watch.statusChanged(old: old, new: new, at: index, now: now)
                let wall = Int64(now / 1_000)
                withPresence(of: index) { $0.memberChanged(new, wall: wall, into: &$1) }
            case .digests(let digests, let from):
                let now = now
                withPresence(of: index) { $0.compare(digests, from: from, now: now, into: &$1) }
            case .refuted: break
            case .conflictingSelf: failures.append("node \(index) met another life of itself")
            }
        }
        setTimer(index)
    }

    private mutating func withPresence(
        of index: Int, _ body: (inout PresenceTable, inout [PresenceTable.Action]) -> Void
    ) {
        presenceActions.removeAll(keepingCapacity: true)
        body(&nodes[index].presence, &presenceActions)
        for case .send(let message, let to) in presenceActions {
            send(.presence(message), from: index, to: [GossipNode.index(of: to)])
        }
    }

    /// A device of a node comes or goes.
    mutating func change(_ index: Int, _ body: (inout PresenceTable, UInt64) -> Void) {
        body(&nodes[index].presence, now)
        setTimer(index)
    }

    // MARK: Messages

    private mutating func broadcast(_ message: PresenceMessage, from: Int) {
        if case .delta(_, _, let first, let last, _) = message, last > first {
            watch.flushed(from, version: last, now: now)
        }
        send(.presence(message), from: from, to: others(from))
    }

    /// The frame's size in the real codec.
    private mutating func measure(_ frame: PeerFrame) -> Int {
        scratch.clear()
        PeerFrameCodec.encode(frame, into: &scratch)
        let bytes = scratch.readableBytes
        if options.checksCodecs {
            var copy = scratch
            if let body = try? PeerFrameCodec.nextFrame(from: &copy) {
                var body = body
                let again = try? PeerFrameCodec.decode(&body)
                if again != frame { failures.append("a frame changed in a round trip: \(frame)") }
            }
        }
        return bytes
    }

    private mutating func send(_ frame: PeerFrame, from: Int, to receivers: [Int]) {
        let bytes = UInt64(measure(frame))
        for to in receivers where isLinked[pair(from, to)] {
            let pair = pair(from, to)
            traffic.frames += 1
            traffic.bytes += bytes
            if case .swim = frame { traffic.swimBytes += bytes }
            guard !isCut[pair] else { continue }
            if options.lossPerMillion > 0, random(0...999_999) < options.lossPerMillion { continue }
            var departure = now
            if nodes[from].stall == .messages { departure = max(now, nodes[from].stalledUntil) }
            lastArrival[pair] = max(departure + random(options.delay), lastArrival[pair] + 1)
            schedule(.arrival(frame, from: from, to: to), at: lastArrival[pair])
        }
    }

    private mutating func arrive(_ item: Item, _ frame: PeerFrame, from: Int, to: Int) {
        if nodes[to].stall != nil {
            // In the order in which it came.
            queue.insert(Item(at: nodes[to].stalledUntil, order: item.order, event: item.event))
            return
        }
        guard nodes[to].isUp, isLinked[pair(to, from)] else { return }
        let (sender, now) = (GossipNode.id(from), now)
        if case .swim(let message) = frame {
            feed(.received(message, from: sender), to: to)
        } else if case .presence(let message) = frame {
            withPresence(of: to) { $0.receive(message, from: sender, now: now, into: &$1) }
            if case .request = message { return }
            watch.heard(nodes[to].presence.version(of: sender), of: from, at: to, now: now)
        }
    }
}
