import Logging
import NIOCore
import RoostChat
import RoostCore
internal import RoostStorageAPI

/// Tracks which of the other nodes can be reached, and gathers the frames that are sent to them at the end of each turn
/// of the event loop.
///
/// A *link* is the direct connection between two nodes. `LinkWatch` sends checks over it: the link is *overdue* while a
/// check's reply is late, and *distrusted* then and for a while afterwards.
///
/// Two nodes whose link is down or distrusted take a *detour* through a third node, the *relay*, that has links with
/// both. Proposals, reads, streams, acknowledgements and presence are relayed, over one hop. Each node tells the others
/// whom it has links with, so every node knows who can relay. The frames of SWIM, Raft and the cluster's founding are
/// not relayed: those protocols judge the links themselves, and a leader that reaches a majority needs no detour.
final class Links: NodePart {
    /// Whether the other nodes were just told about this node's links (`justTold`), and whether the links have changed
    /// again since (`due`).
    private enum News { case none, justTold, due }

    let life: NodeLife
    /// The version of the peer protocol that all members speak.
    var spoken: UInt16 = PeerFrameCodec.oldest
    /// The linked nodes that exchange no Raft messages with this one, and are not told what it leads. `OldCopyGuard`
    /// lists a node here until that has had the chance to reveal that this node runs on an old copy of its data.
    var unheard: [NodeID] = []
    /// The queue of outgoing frames for each node, including this one.
    private var peers: [NodeID: PeerQueue] = [:]
    /// The nodes that each peer has links to.
    private var reaches: [NodeID: Set<NodeID>] = [:]
    private var news = News.none
    /// The queues that have got frames in this turn.
    private var marked: [PeerQueue] = []

    init(_ life: NodeLife, to nodes: [NodeID]) {
        self.life = life
        add(nodes + [me])
    }

    static func of(_ node: isolated Node) -> Links { node.links }

    // MARK: Who is there

    /// All nodes, including this one. The list is sorted, as are `others` and `linked`.
    var nodes: [NodeID] { peers.keys.sorted() }
    var others: [NodeID] { peers.keys.filter { $0 != me }.sorted() }
    var linked: [NodeID] { others.filter(isUp) }
    /// This node's index in `nodes`.
    var rank: Int { peers.keys.count { $0 < me } }
    var hasOthers: Bool { peers.count > 1 }
    var count: Int { peers.count }
    /// Whether this node reaches a majority of all nodes, counting itself and those behind a relay.
    var reachesMajority: Bool { 2 * peers.values.count { $0.onCore { $0.isReachable } } > peers.count }
    /// Whether this node reaches a majority even without the nodes whose link is overdue and that have no relay.
    var hearsMajority: Bool {
        2 * peers.values.count { $0.onCore { $0.isReachable && (!$0.watch.isOverdue || $0.relay != nil) } }
            > peers.count
    }

    func knows(_ node: NodeID) -> Bool { peers[node] != nil }
    func isUp(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.isUp } ?? false }
    func isRelayed(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.relay != nil } ?? false }
    func isReachable(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.isReachable } ?? false }
    func isOverdue(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.watch.isOverdue } ?? false }
    /// Whether the link is up, and its checks have been answered in time lately.
    func isTrusted(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.isUp && !$0.watch.isDistrusted } ?? false }
    func keepsDetour(to link: LinkPeer) -> Bool { peers[link.node]?.onCore { $0.keepsDetour(to: link) } ?? false }
    func speaks(_ node: NodeID) -> UInt16? { peers[node]?.onCore { $0.link?.speaks } }
    func store(of node: NodeID) -> StoreID? { node == me ? life.facts.store : peers[node]?.onCore { $0.link?.store } }
    func epoch(of node: NodeID) -> Epoch? { node == me ? life.facts.epoch : peers[node]?.onCore { $0.link?.epoch } }

    /// The peers that have no link with this node although others reach them, or that have not confirmed their link
    /// yet.
    var missing: [NodeID] {
        others.filter { node in
            isUp(node) ? reaches[node]?.contains(me) != true : reaches.values.contains { $0.contains(node) }
        }
    }

    func add(_ nodes: [NodeID]) {
        for node in nodes where peers[node] == nil { peers[node] = PeerQueue(id: node, context: context) }
    }

    func remove(_ node: NodeID) {
        peers[node] = nil
        reaches[node] = nil
    }
    func linkUp(_ link: LinkPeer) { peers[link.node]?.onCore { $0.linkUp(link) } }
    func linkDown(_ node: NodeID) { peers[node]?.onCore { $0.linkDown() } }
    func stop() {
        peers = [:]
        marked = []
    }

    // MARK: Sending

    private func toPeer(_ node: NodeID, onLink: Bool = false, _ body: @Sendable (inout PeerBatch) -> Void) {
        guard let peer = peers[node], peer.onCore({ (onLink ? $0.isUp : $0.isReachable) && $0.gather(body) })
        else { return }
        marked.append(peer)
        life.needTurn()
    }

    private func hold(for node: NodeID, _ add: @Sendable (inout PeerBatch) -> Void) -> Bool {
        peers[node]?.onCore { $0.hold(add) } ?? false
    }

    /// Sends an append of Raft, which may wait until `due` to share a packet with other appends.
    func send(append envelope: RaftEnvelope, to peer: RaftPeer, by due: UInt64) {
        if !hold(for: peer.node, { $0.appends.append(envelope, until: due) }) { send(raft: envelope, to: peer) }
    }

    /// Sends the appends that are waiting at the end of this turn.
    func releaseAppends() {
        for node in others { toPeer(node, onLink: true) { $0.appends.release(dueBy: .max) } }
    }

    /// Sends a presence message, which may wait until `due` to share a packet with other frames.
    func send(presence message: PresenceMessage, to node: NodeID, by due: UInt64) {
        if hold(for: node, { $0.gossip.append(message, until: due) }) { return }
        send(control: .presence(message), to: node)
    }
    /// Tells a leader that a session has ended. The frame may wait until `due` to share a packet with other frames.
    func send(end: SubscriptionEnd, to node: NodeID, by due: UInt64) {
        if hold(for: node, { $0.ends.append(end, until: due) }) { return }
        toPeer(node) { $0.ends.append(end, until: nil) }
    }

    func send(raft envelope: RaftEnvelope, to peer: RaftPeer) {
        guard !unheard.contains(peer.node) else { return }
        toPeer(peer.node, onLink: true) { $0.add(raft: envelope) }
    }
    func send(proposal: Proposal, to node: NodeID) { toPeer(node) { $0.proposals.append(proposal) } }
    func send(result: ProposalResult, to node: NodeID) { toPeer(node) { $0.results.append(result) } }
    func send(read: ReadCall, to node: NodeID) { toPeer(node) { $0.reads.append(read) } }
    func send(read: WitnessedRead, to node: NodeID) { toPeer(node) { $0.witnessedReads.append(read) } }
    func send(reply: ReadReply, to node: NodeID) {
        var reply = reply
        // A large reply is replaced by a failure if the link is congested, because a full queue would hurt all its
        // traffic.
        if reply.isLarge, context.transport.queuedBytes(to: node) > context.configuration.limits.maxLinkQueueBytes / 4 {
            reply.outcome = .answered(.failure(.unavailable))
        }
        toPeer(node) { [reply] in $0.replies.append(reply) }
    }
    func send(acks: AckBatch, to node: NodeID) { toPeer(node) { $0.acks.append(acks) } }
    func send(stream frame: PeerFrame, to node: NodeID) {
        let traits = FrameTraits(frame)
        guard traits.since <= spoken else { return }
        toPeer(node, onLink: !traits.mayBeRelayed) { $0.add(stream: frame) }
    }
    func send(control frame: PeerFrame, to node: NodeID) {
        let traits = FrameTraits(frame)
        guard traits.since <= spoken else { return }
        toPeer(node, onLink: !traits.mayBeRelayed) { $0.control.append(frame) }
    }

    /// Sends a frame that may be lost. Such signals are the first to be dropped when a link is congested.
    func send(signal frame: PeerFrame, to node: NodeID) {
        guard context.transport.queuedBytes(to: node) < configuration.limits.maxLinkQueueBytes / 16 else { return }
        send(stream: frame, to: node)
    }

    func answer(_ call: UInt64, of node: NodeID, with answer: ReadAnswer) {
        send(reply: ReadReply(id: call, outcome: .answered(answer)), to: node)
    }

    func broadcast(control frame: PeerFrame) { for node in others { send(control: frame, to: node) } }
    func broadcast(stream frame: PeerFrame) { for node in others { send(stream: frame, to: node) } }

    // MARK: The end of the turn

    var hasFrames: Bool { !marked.isEmpty }

    /// Removes and returns the frames that this node has sent to itself, or nil if there are none.
    func takeOwnFrames() -> [PeerFrame]? {
        guard let place = marked.firstIndex(where: { $0.id == me }) else { return nil }
        return marked.remove(at: place).onCore { $0.takeForSelf() }
    }

    /// Sends the frames that were gathered for the other nodes.
    func flush() {
        let out = exchange(&marked, with: [])
        for peer in out where peer.id != me { flush(peer) }
        for peer in out where peer.id == me { marked.append(peer) }
    }

    /// Sends a peer's frames, on its link or through its relay.
    private func flush(_ peer: PeerQueue) {
        let detour = peer.onCore { $0.flush() }
        guard !detour.isEmpty, let relay = peer.onCore({ $0.relay }) else { return }
        for frame in detour {
            var wire = ByteBuffer()
            guard PeerFrameCodec.encode(frame, into: &wire) else { continue }
            while let body = try? PeerFrameCodec.nextFrame(from: &wire) {
                send(stream: .relayed(RelayedFrame(origin: me, target: peer.id, payload: body)), to: relay)
            }
        }
    }

    // MARK: Checks

    /// Checks the links, and chooses relays where they are needed. Called every 100 ms.
    /// - Parameter leaders: the nodes that lead a partition with a replica here. Their links are checked even when they
    ///   are idle, because the follower of an idle partition expects no heartbeats, and would not notice that its
    ///   leader has stopped.
    func tick(_ tick: UInt64, leaders: Set<NodeID>) {
        for node in others {
            guard let peer = peers[node] else { continue }
            changeWatch(of: node) { $0.tick() }
            let isDistrusted = peer.onCore { $0.watch.isDistrusted }
            for lane in PeerLane.allCases where isDistrusted || lane == .control && leaders.contains(node) {
                guard let check = peer.onCore({ $0.beginCheck(of: lane) }) else { continue }
                toPeer(node, onLink: true) { $0.checks.append(check) }
            }
            if tick % LinkWatch.reminderInterval == 0 { requestDetour(of: node) }
            tellTime(to: peer, tick: tick)
        }
        chooseRelays()
    }

    /// Sends the peer this node's wall clock time once a second. The frame waits up to half a second for a packet that
    /// it can share.
    private func tellTime(to peer: PeerQueue, tick: UInt64) {
        if tick % 10 == 0 { peer.onCore { $0.owesTime = true } }
        guard tick % 10 == 5, let frame = peer.onCore({ $0.takeTime() }) else { return }
        send(control: frame, to: peer.id)
    }

    func received(_ check: LinkCheck, from node: NodeID) {
        guard !check.isAnswer else { return changeWatch(of: node) { $0.answered(on: check.lane) } }
        peers[node]?.onCore { [yields = me > node] in $0.watch.checked(on: check.lane, yields: yields) }
        toPeer(node, onLink: true) { $0.checks.append(LinkCheck(of: check.lane, isAnswer: true)) }
    }

    func detourRequested(by node: NodeID) {
        changeWatch(of: node) { $0.detourRequested() }
        chooseRelays()
    }

    private func changeWatch(of node: NodeID, _ change: @Sendable (inout LinkWatch) -> Void) {
        let wasOverdue = isOverdue(node)
        peers[node]?.onCore { change(&$0.watch) }
        guard isOverdue(node) != wasOverdue else { return }
        report { $0.replicas.tell(wasOverdue ? .peerReachable(node) : .peerUnreachable(node)) }
        tellLinks()
    }

    private func requestDetour(of node: NodeID) {
        guard peers[node]?.onCore({ $0.relay != nil && $0.watch.isDistrusted }) == true else { return }
        toPeer(node) { $0.control.append(.detour) }
    }

    // MARK: Relays

    /// Called when the link to the node has come up or gone down.
    func changed(to node: NodeID) {
        tellLinks()
        guard !isUp(node) else { return }
        reaches[node] = nil
        chooseRelays()
    }

    /// Tells the linked nodes which nodes this one can relay to. It does so at most every 50 ms, because a node that
    /// starts would otherwise tell every peer about each link in turn.
    private func tellLinks() {
        guard news == .none else { return news = .due }
        news = .justTold
        let up = linked
        let reach = Reach(up.filter { !isOverdue($0) })
        for node in up { send(control: .reaches(reach), to: node) }
        schedule(afterMilliseconds: 50) { if exchange(&$0.news, with: .none) == .due { $0.tellLinks() } }
    }

    func received(_ reach: Reach, from node: NodeID) {
        reaches[node] = Set(reach.nodes)
        chooseRelays()
    }

    private func chooseRelays() {
        for node in others {
            guard let peer = peers[node] else { continue }
            let former = peer.onCore { $0.relay }
            let needsRelay = peer.onCore { !$0.isUp || $0.watch.wantsDetour(isOnDetour: former != nil) }
            let relay: NodeID? = needsRelay ? relay(to: node, preferring: former) : nil
            guard former != relay else { continue }
            peer.onCore { $0.goThrough(relay) }
            if isUp(node) { logDetour(to: node, through: relay) }
            // Frames that are still on the detour will arrive, so a return to a good link loses nothing and need not be
            // reported.
            guard needsRelay else { continue }
            if former != nil || isUp(node) { report { $0.lostTouch(with: node) } }
            requestDetour(of: node)
            if isReachable(node) { report { $0.gotInTouch(with: node) } }
        }
    }

    private func relay(to node: NodeID, preferring former: NodeID?) -> NodeID? {
        let possible: [NodeID] = reaches.compactMap { relay, reached in
            reached.contains(node) && isUp(relay) && !isOverdue(relay) ? relay : nil
        }
        // Prefer relays that report a working link to this node. If this node is slow, a relay notices sooner than this
        // node that the link between them has failed.
        let listening = possible.filter { reaches[$0]?.contains(me) == true }
        let relays = listening.isEmpty ? possible : listening
        return relays.first { $0 == former } ?? relays.filter(isTrusted).min() ?? relays.min()
    }

    private func logDetour(to node: NodeID, through relay: NodeID?) {
        let news =
            relay.map { "the link does not answer in time; frames go through \($0)" } ?? "frames take the link again"
        context.logger.notice("\(node): \(news)")
    }

    /// Returns a relayed frame that is for this node, and forwards others. Only a neighbour's own frames are forwarded,
    /// so there is one hop at most.
    func unwrap(_ relayed: RelayedFrame, from node: NodeID) -> PeerFrame? {
        guard relayed.target == me else {
            if relayed.origin == node, isUp(relayed.target) { send(stream: .relayed(relayed), to: relayed.target) }
            return nil
        }
        var body = relayed.payload
        guard relayed.origin != me, peers[relayed.origin] != nil, let frame = try? PeerFrameCodec.decode(&body),
            FrameTraits(frame).mayBeRelayed
        else { return nil }
        return frame
    }
}
