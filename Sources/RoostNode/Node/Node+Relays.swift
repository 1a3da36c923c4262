import NIOCore
internal import RoostChat
import RoostModel

/// Two nodes that have lost the link between them talk through a third that has links with both: proposals, reads,
/// streams, acknowledgements and presence, over one hop. Each node tells the others whom it has links with, so everyone
/// knows who can relay. SWIM, Raft and the founding take no part: they judge the links themselves, and a leader that
/// reaches a majority needs no detour.
extension Node {
    func isReachable(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.isReachable } ?? false }

    /// Whether the others were just told about this node's links, and whether those have changed since.
    enum LinkNews { case none, justTold, due }

    /// The link to the node came or went.
    func linkChanged(to node: NodeID) {
        tellLinks()
        guard !isUp(node) else { return }
        neighbours[node]?.reaches = []
        chooseRelays()
    }

    /// At most every 50 ms: a node that starts would otherwise tell every peer about each link in turn.
    private func tellLinks() {
        guard linkNews == .none else { return linkNews = .due }
        linkNews = .justTold
        let up = peers.keys.filter { $0 != me && isUp($0) }.sorted()
        for node in up { send(control: .reaches(Reach(up)), to: node) }
        schedule(afterMilliseconds: 50) { node in
            let isDue = node.linkNews == .due
            node.linkNews = .none
            if isDue { node.tellLinks() }
        }
    }

    func received(reaches nodes: [NodeID], from node: NodeID) {
        neighbours[node, default: Neighbour()].reaches = Set(nodes)
        chooseRelays()
    }

    private func chooseRelays() {
        let down = peers.keys.filter { !isUp($0) }
        guard !down.isEmpty else { return }
        let relays = neighbours.filter { !$0.value.reaches.isEmpty && isUp($0.key) }.mapValues(\.reaches)
        for node in down.sorted() {
            guard let peer = peers[node] else { continue }
            let former = peer.onCore { $0.relay }
            if let former, relays[former]?.contains(node) == true { continue }
            let relay = relays.filter { $0.value.contains(node) }.keys.min()
            guard former != relay else { continue }
            peer.onCore { $0.goThrough(relay) }
            if former != nil { lostTouch(with: node) }
            guard relay != nil else { continue }
            reopenStreams()
            for id in partitionsLed(by: node) { resendCalls(of: id) }
        }
    }

    /// Frames in transit to the node may have been lost.
    func lostTouch(with node: NodeID) {
        subscriptions.end(node: node)
        for index in receivers.indices where receivers[index].leader == node { receivers[index].leaderLost() }
        dropOpens(to: node)
    }

    /// End of the turn: what was gathered for the node goes out, on its link or through its relay.
    func flush(_ peer: PeerQueue) {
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

    /// Receives or forwards a relayed frame. Only a neighbour's own frames are forwarded, so there is one hop at most.
    func received(_ relayed: RelayedFrame, from node: NodeID) {
        guard relayed.target == me else {
            if relayed.origin == node, isUp(relayed.target) { send(stream: .relayed(relayed), to: relayed.target) }
            return
        }
        var body = relayed.payload
        guard relayed.origin != me, peers[relayed.origin] != nil, let frame = try? PeerFrameCodec.decode(&body),
            FrameTraits(frame).mayBeRelayed
        else { return }
        receive([frame], from: relayed.origin)
    }
}
