import Logging
internal import RoostChat
package import RoostCore
import RoostModel
import RoostStorage

/// Tracks the newest ring, and keeps links, SWIM and replica placement in line with it.
extension Node {
    /// The nodes of `cluster.json` before the founding, and those of the ring after it, with the address to dial first.
    static func members(
        _ facts: NodeFacts, _ configuration: ClusterConfig
    ) -> [(node: NodeID, address: String)] {
        guard let record = facts.founded else { return configuration.nodes.map { ($0.id, $0.peerAddress) } }
        let ring = facts.ring ?? Ring(founding: record, configuration)
        return ring.present.map { ($0.node, $0.addresses(inFile: configuration.node($0.node)?.peerAddress)[0]) }
    }

    /// Adopts a ring from the log, a peer or the disk, if it is newer.
    func learned(_ newer: Ring) {
        guard record != nil, newer.version > ring?.version ?? 0 else { return }
        let former = ring
        if former?[me]?.state == .leaving { leaving.hasBegun = true }
        ring = newer
        facts.ring = newer
        saveFacts { _ in }
        tellChanges(from: former, to: newer)
        follow(newer)
        for node in peers.keys.sorted() where node != me && isUp(node) {
            send(control: .ring(.record(newer)), to: node)
        }
    }

    /// Brings links, SWIM and the wanted replicas in line.
    func follow(_ ring: Ring) {
        spoken = ring.speaks
        guard spoken <= configuration.speaks else {
            return fail(
                "the cluster speaks version \(spoken) of the peer protocol by now, this build only \(configuration.speaks): "
                    + "it cannot read the newer log entries. Install the version that the other nodes have")
        }
        let members = Self.members(facts, configuration)
        for member in members where peers[member.node] == nil {
            peers[member.node] = PeerQueue(id: member.node, context: context)
        }
        layout = wantedReplicas(ring)
        for node in swim.unlisted(in: members.map(\.node)) {
            // Drop the removed node's presence entries.
            guard var state = swim.state(of: node) else { continue }
            state.status = .left
            var actions: [PresenceTable.Action] = []
            presence.memberChanged(state, wall: context.clock.wall(), into: &actions)
            perform(actions)
        }
        swim.setMembers(members, now: context.clock.now())
        rescheduleSwim()
        context.transport.peersChanged()
        // Give removed nodes time to receive the new ring.
        if peers.keys.contains(where: { $0 != me && ring[$0]?.state ?? .removed == .removed }) {
            schedule(afterMilliseconds: 300) { $0.dropRemovedPeers() }
        }
        guard let own = ring[me] else { return }
        if own.state == .removed { wasRemoved() }
    }

    /// By partition: the nodes that should hold it, the one that should lead it first.
    private func wantedReplicas(_ ring: Ring) -> [[NodeID]] {
        guard let record else { return [] }
        return Placement.layout(
            partitions: Int(record.partitions), among: ring.active, zones: ring.zones, count: Int(record.replication))
    }

    private func dropRemovedPeers() {
        guard let ring, !isStopped else { return }
        for node in peers.keys.sorted() where node != me && ring[node]?.state ?? .removed == .removed {
            unlinked(node, reason: "it was removed from the cluster")
            tellPartitions(lost: node)
            lostTouch(with: node)
            peers[node] = nil
            neighbours[node] = nil
        }
        context.transport.peersChanged()
    }

    private func tellChanges(from former: Ring?, to newer: Ring) {
        for member in newer.members where former?[member.node]?.state != member.state && member.node != me {
            let version: Logger.Metadata = ["ring": "\(newer.version)"]
            switch (former?[member.node]?.state, member.state) {
            case (_, .active): context.logger.notice("\(member.node) joined the cluster", metadata: version)
            case (_, .leaving):
                context.logger.notice(
                    "\(member.node) is leaving: its replicas move to the other nodes", metadata: version)
            case (.leaving, .removed): context.logger.notice("\(member.node) left the cluster", metadata: version)
            case (_, .removed):
                context.logger.notice("\(member.node) was removed from the cluster", metadata: version)
            }
        }
    }

    // MARK: Spreading

    func received(_ message: RingMessage, from node: NodeID) {
        switch message {
        case .version(let version):
            if let ring, ring.version > version { send(control: .ring(.record(ring)), to: node) }
        case .record(let newer):
            if record == nil { founding.offered(newer) } else { learned(newer) }
        case .isRemoved(let id, let store):
            let peer = RaftPeer(node: node, store: store)
            guard let partition = partitions[id] else { return }
            if partition.onCore({ $0.raft.isTombstone(peer) }) {
                send(control: .ring(.wasRemoved(partition: id, store: store)), to: node)
            } else if !layout[Int(id.value)].contains(node) {
                partition.onCore { $0.bury(peer) }
            }
        case .wasRemoved(let id, let store):
            if partitions[id]?.me.store == store { giveBack(id) }
        }
    }

    /// When a link comes up.
    func tellRing(to link: LinkPeer) {
        guard let ring else { return }
        // A blank node that joined after the founding needs the ring to know that it is a member.
        let isBlank = link.clusterID == .zero
        send(control: .ring(isBlank ? .record(ring) : .version(ring.version)), to: link.node)
    }

    /// The leader of partition 0 writes the initial ring to the log, which allows changes to it. After `roost recover`
    /// it also restores a newer ring that the log has lost.
    func ensureRing() {
        guard let record, !proposingRing else { return }
        let known = ring ?? Ring(founding: record, configuration)
        guard partitions[0]?.onCore({ $0.isLeader && $0.state.ring?.version ?? 0 < known.version }) == true else {
            return
        }
        proposingRing = true
        call(.propose(Command(known.version == 1 ? withVersions(known) : known)), partition: 0) { [weak self] _ in
            self?.onCore { $0.proposingRing = false }
        }
    }

    /// The founding record does not say what its members speak, but their links do. So a new cluster has all features
    /// from the start, without waiting for each member's announcement.
    private func withVersions(_ founding: Ring) -> Ring {
        var members = founding.members
        for place in members.indices {
            let node = members[place].node
            members[place].speaks = node == me ? configuration.speaks : peers[node]?.onCore { $0.link?.speaks } ?? 1
        }
        return members == founding.members ? founding : Ring(version: founding.version + 1, members: members)
    }
}

extension Ring {
    init(founding record: FoundingRecord, _ configuration: ClusterConfig) {
        self.init(
            version: 1,
            members: record.members.compactMap { member in
                let node = configuration.node(member.node)
                return RingMember(
                    member.node, peerAddress: member.address, clientPort: node?.clientPort ?? 0,
                    adminPort: node?.adminPort ?? 0)
            })
    }
}

extension RingMember {
    /// `host:port` or `[host]:port`; an address that is neither is kept as a name that nobody can dial.
    init(_ node: NodeID, peerAddress: String, clientPort: Int, adminPort: Int) {
        let colon = peerAddress.lastIndex(of: ":")
        var host = colon.map { peerAddress[..<$0] } ?? peerAddress[...]
        if host.hasPrefix("["), host.hasSuffix("]") { host = host.dropFirst().dropLast() }
        let port = colon.flatMap { UInt16(peerAddress[peerAddress.index(after: $0)...]) } ?? 0
        self.init(
            node: node, host: String(host), peerPort: port, clientPort: UInt16(clamping: clientPort),
            adminPort: UInt16(clamping: adminPort))
    }

    var knownClientPort: Int? { clientPort > 0 ? Int(clientPort) : nil }
    var knownAdminPort: Int? { adminPort > 0 ? Int(adminPort) : nil }

    package init(_ node: ClusterConfig.Node, speaks version: UInt16) {
        self.init(node.id, peerAddress: node.peerAddress, clientPort: node.clientPort, adminPort: node.adminPort)
        speaks = version
        zone = node.zone
    }
}
