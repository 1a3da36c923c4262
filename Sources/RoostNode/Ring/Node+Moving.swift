import Logging
internal import RoostChat
internal import RoostCore
import RoostModel

/// Nodes that restart at a new address. Such a node tells the peers that would dial it, then updates the ring.
extension Node {
    /// Where a node may be, the likeliest first.
    func addresses(of node: NodeID, inFile file: String?) -> [String] {
        var list = ring?[node]?.addresses(inFile: file) ?? file.map { [$0] } ?? []
        if let found = neighbours[node]?.address {
            list.removeAll { $0 == found }
            list.insert(found, at: 0)
        }
        return list
    }

    /// This node listens elsewhere than the ring says.
    var hasMoved: Bool {
        guard let listed = ring?[me], let own = configuration.node(me) else { return false }
        return listed.state != .removed && listed.peerAddress != own.peerAddress
    }

    /// The node has announced a new address. Dial it there from now on.
    func hasFound(_ node: NodeID, at address: String) {
        let known = addresses(of: node, inFile: configuration.node(node)?.peerAddress)
        guard peers[node] != nil, node != me, known.first != address else { return }
        neighbours[node, default: Neighbour()].address = address
        context.logger.notice("\(node): has moved", metadata: ["address": "\(address)"])
    }

    /// Records this node's address and protocol version in the ring if they have changed.
    func announceOwn() {
        guard phase == .serving, !proposingRing, let listed = ring?[me], let own = configuration.node(me),
            hasMoved || listed.state != .removed && (listed.speaks, listed.zone) != (configuration.speaks, own.zone)
        else { return }
        proposingRing = true
        call(.propose(Command(RingChange.move(RingMember(own, speaks: configuration.speaks)))), partition: 0) {
            [weak self] _ in
            self?.onCore { $0.proposingRing = false }
        }
    }
}

extension RingMember {
    /// The addresses to try. `cluster.json` overrides the ring, unless the node has announced a move.
    func addresses(inFile file: String?) -> [String] {
        guard let file, file != peerAddress else { return [peerAddress] }
        return moved > 0 ? [peerAddress, file] : [file]
    }
}
