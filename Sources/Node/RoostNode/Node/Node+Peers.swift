import Logging
internal import NIOCore
package import RoostChat
package import RoostCore
internal import RoostProtocol
internal import RoostStorageAPI

/// Receives the events of the transport, which keeps the links to other nodes. The transport calls these methods on the
/// node's event loop (the core executor).
extension Node: LinkEvents {
    package nonisolated func identity() -> LinkIdentity { onCore { $0.ring.identity } }
    package nonisolated func linkUp(_ peer: LinkPeer) { whileRunning { $0.linked(peer) } }
    package nonisolated func linkDown(_ node: NodeID, reason: String) { whileRunning { $0.unlinked(node, reason) } }
    package nonisolated func found(_ node: NodeID, at address: String) {
        whileRunning { $0.ring.found(node, at: address) }
    }
    package nonisolated func metOtherCluster(_ peer: LinkPeer) { whileRunning { $0.startup.metOtherCluster(peer) } }
    package nonisolated func received(_ frames: [PeerFrame], from node: NodeID) {
        whileRunning { $0.receive(frames, from: node) }
    }
    package nonisolated func join(
        _ member: RingMember, _ done: @escaping @Sendable (Result<JoinGrant, RingRefusal>) -> Void
    ) {
        onCore { RingChanges.of($0).admit(member, done) }
    }
    package nonisolated func refusedAsRemoved() { onCore { $0.departure.refusedAsRemoved() } }

    private nonisolated func whileRunning(_ body: @Sendable (isolated Node) -> Void) {
        onCore { if !$0.life.isStopped { body($0) } }
    }
}

/// Tells the node's components when a link to a peer comes up or goes down, and passes each frame to the component that
/// it is for.
extension Node {
    private func linked(_ link: LinkPeer) {
        let node = link.node
        // This node may have joined a cluster during the handshake.
        if let own = life.facts.founded?.clusterID, link.clusterID != own, link.clusterID != .zero {
            return context.transport.reset(node, reason: "it belongs to another cluster")
        }
        if !links.knows(node) { ring.found(node, at: link.address) }
        guard links.knows(node) else { return }
        // Clean up after the previous link, even if its end was never reported.
        if node != context.id { unlinked(node, "replaced by a newer one") }
        if links.isRelayed(node), !links.keepsDetour(to: link) { lostTouch(with: node) }
        links.linkUp(link)
        // If the loss of this peer was logged, log its return as a notice, so that an operator who reads only notices
        // and warnings sees both.
        context.logger.log(
            level: gossip.hasMet(node) ? .notice : .info,
            "\(node): link up", metadata: ["epoch": "\(link.epoch)", "store": "\(link.store)"])
        // Send this node's time first, so that the peer knows it before it must put a timestamp on any proposal.
        links.send(control: .clock(WallClock(context.clock.wall())), to: node)
        ring.linkUp(link)
        startup.linkUp(link)
        replicas.tell(.storeSeen(link.store, on: node))
        gossip.linkUp(link)
        oldCopyGuard.linkUp(link)
        replicas.tell(.peerReachable(node))
        if life.phase == .draining { links.send(control: .draining, to: node) }
        links.changed(to: node)
        fitness.linkUp(node)
        keeper.compactor.linkUp(node)
        gotInTouch(with: node)
    }

    private func unlinked(_ node: NodeID, _ reason: String) {
        guard links.isUp(node) else { return }
        links.linkDown(node)
        // The loss is not logged as a warning if the peer said goodbye, or has already been logged as dead.
        let status = gossip.status(of: node)
        let expected = status == .left || status == .dead || ring[node]?.state == .removed || fitness.isDraining(node)
        // Nodes that have no data yet end their links to each other when they join a cluster.
        let isOutside = life.phase == .founding || departure.isRemoved
        context.logger.log(level: expected || isOutside ? .debug : .warning, "\(node): link lost: \(reason)")
        fitness.linkDown(node)
        startup.linkDown(node)
        oldCopyGuard.linkDown(node)
        gossip.tell(.linkDown(node))
        replicas.tell(.peerUnreachable(node))
        if !links.isRelayed(node) { lostTouch(with: node) }
        signing.forget(node)
        links.changed(to: node)
    }

    /// Called when a peer can be reached again, on a direct link or through a third node that relays its frames.
    func gotInTouch(with node: NodeID) {
        streams.gotInTouch(with: node)
        for id in streams.partitions(ledBy: node) { leaders.resend(of: id) }
    }

    /// Called when frames on their way to or from a peer may have been lost.
    func lostTouch(with node: NodeID) {
        subscriptions.end(node: node)
        streams.lostTouch(with: node)
    }

    func tellPartitions(lost node: NodeID) {
        subscriptions.end(node: node)
        replicas.tell(.peerUnreachable(node))
    }

    func forget(_ node: NodeID) {
        unlinked(node, "it was removed from the cluster")
        tellPartitions(lost: node)
        lostTouch(with: node)
        links.remove(node)
        gossip.forget(node)
        fitness.forget(node)
        keeper.compactor.forget(node)
    }

    // MARK: Frames

    func receive(_ frames: [PeerFrame], from node: NodeID) {
        for frame in frames { receive(frame, from: node) }
    }

    private func receive(_ frame: PeerFrame, from node: NodeID) {
        switch frame {
        case .raft(let envelopes):
            guard let store = links.store(of: node), !links.unheard.contains(node) else { return }
            let isOverdue = links.isOverdue(node)
            for envelope in envelopes where store.replicaNumber(of: envelope.fromStore) != nil {
                if let partition = replicas[envelope.partition], partition.me.store == envelope.toStore {
                    let sender = RaftPeer(node: node, store: envelope.fromStore)
                    partition.onCore {
                        $0.receive(.received(envelope.message, from: sender))
                        // A leader behind a failing link must not stay in office because an occasional frame still gets
                        // through.
                        if isOverdue, !$0.isLeader { $0.receive(.peerUnreachable(node)) }
                    }
                } else {
                    keeper.consider(envelope)
                }
            }
        case .propose(let proposals): for proposal in proposals { propose(proposal, from: node) }
        case .proposalResults(let results): for result in results { leaders.received(result, from: node) }
        case .read(let reads): for call in reads { read(call, from: node) }
        case .witnessedRead(let reads): for item in reads { read(item.call, from: node, witness: item.witness) }
        case .readReplies(let replies): for reply in replies { leaders.received(reply, from: node) }
        case .open(let request): open(request, from: node, witnesses: [])
        case .witnessedOpen(let item): open(item.request, from: node, witnesses: item.witnesses)
        case .opened(let replies): for reply in replies { streams.opened(reply, by: node) }
        case .unsubscribe(let ends): for end in ends { subscriptions.close(end, at: node) }
        case .deliver(let batches): for batch in batches { streams.received(batch, from: node) }
        case .footprints(let list): for news in list { streams.received(news, from: node) }
        case .streamStatus(let list) where life.phase == .founding: startup.leads(list.map(\.partition), node)
        case .streamStatus(let list):
            for status in list {
                features.witness.heard(ofLeader: node, of: status.partition)
                if streams.received(status, from: node) { leaders.resend(of: status.partition) }
            }
        case .acks(let batches):
            for batch in batches { replicas[batch.partition]?.onCore { $0.acknowledge(batch.cursors) } }
        case .revoked(let revoked): for user in revoked.users { signOut(user, everywhere: false) }
        case .tokensRevoked(let list): for revoked in list { revoke(revoked, everywhere: false) }
        case .signals(let signals):
            for item in signals {
                replicas[of: item.signal.conversation]?.onCore { $0.signal(item.signal, from: item.user) }
            }
        case .news(let list): tellSessions(list)
        case .newsBatches(let batches): for batch in batches { receive(batch, from: node) }
        case .trace(let message): tracer.received(message)
        case .swim(let message): gossip.tell(.received(message, from: node))
        case .presence(let message): gossip.received(message, from: node)
        case .founding(let message): startup.received(message, from: node)
        case .repair(let message): receive(message, from: node)
        case .ring(let message): receive(message, from: node)
        case .reaches(let reach): links.received(reach, from: node)
        case .draining:
            fitness.drains(node)
            departure.handOverLeaderships()
        case .relayed(let relayed):
            if let frame = links.unwrap(relayed, from: node) { receive(frame, from: relayed.origin) }
        case .clock(let wall): clock.received(wall, from: node)
        case .linkCheck(let check): links.received(check, from: node)
        case .detour: links.detourRequested(by: node)
        case .voiceCalls(let list): for news in list { features.switchboard.take(news) }
        case .linkPing, .linkPong: break  // The transport handles these frames itself.
        case .later: break
        }
    }

    private func receive(_ message: RepairMessage, from node: NodeID) {
        switch message {
        case .ask(let id, _) where keeper.quarantine.isolates(id),
            .rows(let id, _) where keeper.quarantine.isolates(id),
            .compacted(let id, _, _, _) where keeper.quarantine.isolates(id):
            break
        case .history(let id, let store, let history, let asks):
            keeper.quarantine.received(history, of: RaftPeer(node: node, store: store), in: id, asks: asks)
        case .ask(let partition, let indices): repairs.answer(partition, indices, to: node)
        case .rows(let partition, let rows): repairs.mend(partition, with: rows, from: node)
        case .compacted(let partition, let base, let rows, let gone):
            repairs.mend(partition, below: base, with: rows, gone: gone, from: node)
        case .progress(let list): keeper.compactor.received(list, from: node)
        case .unfit(let isFull, let partitions, let unfilled):
            fitness.received(Unfitness(isFull: isFull, partitions: partitions, unfilled: Int(unfilled)), from: node)
        case .regressed(let partition, let term, let store, let confirmed):
            repairs.regressed(partition, term: term, store: store, confirmed: confirmed, says: node)
        }
    }

    private func receive(_ message: RingMessage, from node: NodeID) {
        switch message {
        case .version(let version): ring.received(version: version, from: node)
        case .record(let newer) where ring.record == nil: startup.offered(newer, by: node)
        case .record(let newer): if ring.newest.map(newer.follows) == true { ring.learned(newer) }
        case .configurations(let list): oldCopyGuard.received(list, from: node)
        case .isRemoved(let id, let store): keeper.asked(whetherRemoved: RaftPeer(node: node, store: store), from: id)
        case .wasRemoved(let id, let store): keeper.wasRemoved(store, from: id, says: node)
        }
    }

    private func propose(_ proposal: Proposal, from node: NodeID) {
        if let partition = replicas[proposal.partition] { return partition.onCore { $0.propose(proposal, from: node) } }
        let leader = streams.leader(of: proposal.partition)
        links.send(result: ProposalResult(id: proposal.id, outcome: .notLeader(leader)), to: node)
    }

    private func open(_ request: OpenRequest, from node: NodeID, witnesses: [NodeID?]) {
        for (place, id) in request.partitions.enumerated() {
            if let partition = replicas[id] {
                let witness: NodeID? = place < witnesses.count ? witnesses[place] : nil
                partition.onCore { $0.open(request, from: node, witness: witness) }
                continue
            }
            let reply = OpenReply(
                id: request.id, partition: id, slots: request.sessions.map(\.slot),
                outcome: .notLeader(streams.leader(of: id)))
            links.send(stream: .opened([reply]), to: node)
        }
    }

    private func read(_ call: ReadCall, from node: NodeID, witness: NodeID? = nil) {
        if call.request.isForNode, answer(call, from: node) { return }
        if let partition = replicas[call.partition] {
            return partition.onCore { $0.read(call, from: node, witness: witness) }
        }
        links.send(reply: ReadReply(id: call.id, outcome: .notLeader(streams.leader(of: call.partition))), to: node)
    }

    /// Handles a read that is addressed to this node itself, and not to one of its partitions. Returns false if no
    /// component knows the read.
    private func answer(_ call: ReadCall, from node: NodeID) -> Bool {
        if let read = call.request.read as? TestimoniesRead {
            links.answer(call.id, of: node, with: read.answer(read.partitions.map(leaders.witnesses.testimony)))
        } else if let read = call.request.read as? KeysHeldRead {
            links.answer(call.id, of: node, with: read.answer(signing.holds(read.digest)))
        } else if call.request.read is ReplicaReportsRead {
            RingChanges.of(self).reportReplicas(to: node, call: call.id)
        } else if let read = call.request.read as? NodeStatusRead {
            tell(.present, call, of: node) { read.answer($0) }
        } else if let read = call.request.read as? NodeHistoryRead {
            tell(.history, call, of: node) { read.answer($0) }
        } else {
            return features.all.contains { $0.answer(call, from: node) }
        }
        return true
    }

    private func tell(
        _ kind: StatusKind, _ call: ReadCall, of node: NodeID, as answer: @escaping @Sendable (ByteBuffer) -> ReadAnswer
    ) {
        guard let writer = statusWriters[kind] else {
            return links.answer(call.id, of: node, with: .failure(.unavailable))
        }
        writer(links.callback { $0.answer(call.id, of: node, with: answer($1)) })
    }
}
