import Logging
package import RoostChat
package import RoostCore
internal import RoostModel
import RoostStorage

/// The transport's side: called on the core executor.
extension Node: LinkEvents {
    package nonisolated func identity() -> LinkIdentity { onCore { $0.ownIdentity() } }
    package nonisolated func linkUp(_ peer: LinkPeer) { onCore { if !$0.isStopped { $0.linked(peer) } } }
    package nonisolated func found(_ node: NodeID, at address: String) {
        onCore { if !$0.isStopped { $0.hasFound(node, at: address) } }
    }
    package nonisolated func linkDown(_ node: NodeID, reason: String) {
        onCore { if !$0.isStopped { $0.unlinked(node, reason: reason) } }
    }
    package nonisolated func received(_ frames: [PeerFrame], from node: NodeID) {
        onCore { if !$0.isStopped { $0.receive(frames, from: node) } }
    }
}

extension Node {
    private func ownIdentity() -> LinkIdentity {
        var others: [NodeID: String] = [:]
        var alternatives: [NodeID: [String]] = [:]
        let inFile = Dictionary(configuration.nodes.map { ($0.id, $0.peerAddress) }) { first, _ in first }
        for node in peers.keys where node != me {
            let addresses = addresses(of: node, inFile: inFile[node])
            others[node] = addresses.first
            if addresses.count > 1 { alternatives[node] = Array(addresses.dropFirst()) }
        }
        var identity = LinkIdentity(
            cluster: configuration.cluster, clusterID: facts.founded?.clusterID ?? .zero, node: me, store: facts.store,
            epoch: facts.epoch, address: configuration.node(me)?.peerAddress ?? "", peers: others,
            removed: (ring?.removed ?? []).filter { peers[$0] == nil })
        identity.alternatives = alternatives
        identity.hasMoved = hasMoved
        identity.speaks = configuration.speaks
        return identity
    }

    private func linked(_ link: LinkPeer) {
        guard let peer = peers[link.node] else { return }
        // Clean up after the previous link, even if its end was never reported.
        if peer.onCore({ $0.relay != nil }) { lostTouch(with: link.node) }
        if link.node != me { unlinked(link.node, reason: "replaced by a newer one") }
        peer.onCore { $0.linkUp(link) }
        // Whoever reads only notices and warnings has seen the node go, and must see it return.
        let isBack = neighbours[link.node].map { $0.disk != nil || $0.isSilent } ?? false
        neighbours[link.node]?.isSilent = false
        context.logger.log(
            level: isBack ? .notice : .info,
            "\(link.node): link up", metadata: ["epoch": "\(link.epoch)", "store": "\(link.store)"])
        // Send the time first, before any proposal needs a stamp.
        send(control: .clock(WallClock(context.clock.wall())), to: link.node)
        tellRing(to: link)
        var actions: [Founding.Action] = []
        founding.linkUp(link, into: &actions)
        perform(actions)
        presence.linkUp(link.node)
        let formerEpoch = swim.state(of: link.node)?.epoch ?? 0
        tellSwim(.linkUp(link.node, epoch: link.epoch, address: link.address))
        remindOfFormerLife(link, epoch: formerEpoch)
        for partition in sortedPartitions { partition.onCore { $0.receive(.peerReachable(link.node)) } }
        if phase == .draining { send(control: .draining, to: link.node) }
        linkChanged(to: link.node)
        neighbours[link.node]?.unfitness = Unfitness()
        tellFitness(to: link.node)
        reopenStreams()
        for id in partitionsLed(by: link.node) { resendCalls(of: id) }
    }

    /// A node with a blank disk does not know its old epoch and may reuse it, so that its gossip would be mistaken for
    /// the old process's. Telling it that it has left in that epoch makes it raise the epoch. A higher incarnation
    /// would not work, because it may have refuted its death in the meantime.
    private func remindOfFormerLife(_ link: LinkPeer, epoch: Epoch) {
        let former = neighbours[link.node]?.disk
        neighbours[link.node, default: Neighbour()].disk = link.store
        guard let former, former != link.store, epoch >= link.epoch else { return }
        let life = MemberRumour(
            node: link.node, epoch: epoch, incarnation: 0, status: .left, address: link.address)
        send(control: .swim(SwimMessage(body: .ping(sequence: 0), rumours: [life])), to: link.node)
    }

    func unlinked(_ node: NodeID, reason: String) {
        guard let peer = peers[node], peer.onCore({ $0.isUp }) else { return }
        peer.onCore { $0.linkDown() }
        // No warning if the node said goodbye, or has already been logged as dead.
        let status = swim.state(of: node)?.status
        let expected =
            status == .left || ring?[node]?.state == .removed || status == .dead || neighbours[node]?.isDraining == true
        context.logger.log(level: expected ? .debug : .warning, "\(node): link lost: \(reason)")
        drainingEnded(node)
        founding.linkDown(node)
        tellSwim(.linkDown(node))
        for partition in sortedPartitions { partition.onCore { $0.receive(.peerUnreachable(node)) } }
        lostTouch(with: node)
        forgetKeysHeld(by: node)
        linkChanged(to: node)
    }

    func partitionsLed(by node: NodeID) -> [PartitionID] {
        receivers.indices.filter { receivers[$0].leader == node }.map { PartitionID(UInt16($0)) }
    }

    func isUp(_ node: NodeID) -> Bool { peers[node]?.onCore { $0.isUp } ?? false }

    // MARK: Sending

    private func toPeer(_ node: NodeID, onLink: Bool = false, _ body: @Sendable (inout PeerBatch) -> Void) {
        guard let peer = peers[node] else { return }
        let first = peer.onCore { (onLink ? $0.isUp : $0.isReachable) && $0.gather(body) }
        if first { mark(peer) }
    }

    func send(raft envelope: RaftEnvelope, to peer: RaftPeer) {
        toPeer(peer.node, onLink: true) { $0.add(raft: envelope) }
    }
    func send(proposal: Proposal, to node: NodeID) { toPeer(node) { $0.proposals.append(proposal) } }
    func send(result: ProposalResult, to node: NodeID) { toPeer(node) { $0.results.append(result) } }
    func send(read: ReadCall, to node: NodeID) { toPeer(node) { $0.reads.append(read) } }
    func send(reply: ReadReply, to node: NodeID) {
        var reply = reply
        // No large replies on a congested link: a full queue would hurt all its traffic.
        if reply.isLarge, context.transport.queuedBytes(to: node) > configuration.limits.maxLinkQueueBytes / 4 {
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

    // MARK: Receiving

    func receive(_ frames: [PeerFrame], from node: NodeID) {
        for frame in frames { receive(frame, from: node) }
    }

    private func receive(_ frame: PeerFrame, from node: NodeID) {
        switch frame {
        case .raft(let envelopes):
            guard let store = storeOf(node) else { return }
            for envelope in envelopes where store.replicaNumber(of: envelope.fromStore) != nil {
                if let partition = partitions[envelope.partition], partition.me.store == envelope.toStore {
                    let sender = RaftPeer(node: node, store: envelope.fromStore)
                    partition.onCore { $0.receive(.received(envelope.message, from: sender)) }
                } else {
                    considerReplica(for: envelope)
                }
            }
        case .propose(let proposals):
            for proposal in proposals { propose(proposal, from: node) }
        case .proposalResults(let results):
            for result in results { received(result, from: node) }
        case .read(let reads):
            for call in reads {
                if features.all.contains(where: { $0.answer(call, from: node) }) { continue }
                if case .keysHeld(let read) = call.request {
                    let answer = read.answer(holdsKeys(read.digest))
                    send(reply: ReadReply(id: call.id, outcome: .answered(answer)), to: node)
                } else if case .nodeStatus(let read) = call.request {
                    tellStatus(call.id, read, to: node)
                } else if let partition = partitions[call.partition] {
                    partition.onCore { $0.read(call, from: node) }
                } else {
                    send(reply: ReadReply(id: call.id, outcome: .notLeader(leader(of: call.partition))), to: node)
                }
            }
        case .readReplies(let replies):
            for reply in replies { received(reply, from: node) }
        case .open(let request):
            open(request, from: node)
        case .opened(let replies):
            for reply in replies { opened(reply, by: node) }
        case .unsubscribe(let ends):
            for end in ends { subscriptions.close(end, at: node) }
        case .deliver(let batches):
            for batch in batches { received(batch, from: node) }
        case .streamStatus(let list):
            for status in list { received(status, from: node) }
        case .acks(let batches):
            for batch in batches { partitions[batch.partition]?.onCore { $0.acknowledge(batch.cursors) } }
        case .revoked(let revoked):
            for user in revoked.users { endSessions(of: user) }
        case .tokensRevoked(let list):
            for revoked in list { judgeSessions(by: revoked) }
        case .signals(let signals): received(signals)
        case .news(let news): received(news)
        case .profiles(let people): received(people)
        case .trace(let message): received(message)
        case .swim(let message):
            tellSwim(.received(message, from: node))
        case .presence(let message):
            var actions: [PresenceTable.Action] = []
            presence.receive(message, from: node, now: context.clock.now(), into: &actions)
            perform(actions)
        case .founding(let message):
            var actions: [Founding.Action] = []
            founding.receive(message, from: node, into: &actions)
            perform(actions)
        case .repair(let message):
            received(message, from: node)
        case .ring(let message):
            received(message, from: node)
        case .reaches(let reach):
            received(reaches: reach.nodes, from: node)
        case .draining:
            draining(node)
        case .relayed(let relayed):
            received(relayed, from: node)
        case .clock(let wall):
            clocks.heard(wall.microseconds, from: node, now: context.clock.now())
        case .linkPing, .linkPong: break  // The transport's own.
        case .later: break
        }
    }

    private func storeOf(_ node: NodeID) -> StoreID? {
        node == me ? facts.store : peers[node]?.onCore { $0.link?.store }
    }

    /// Passes a proposal to the local replica.
    private func propose(_ proposal: Proposal, from node: NodeID) {
        guard let partition = partitions[proposal.partition] else {
            send(
                result: ProposalResult(id: proposal.id, outcome: .notLeader(leader(of: proposal.partition))), to: node)
            return
        }
        partition.onCore { $0.propose(proposal, from: node) }
    }
}
