import Logging
import RoostChat
import RoostCore
import RoostStorageAPI

typealias NodeAddress = (node: NodeID, address: String)

/// Tracks the newest version of the *ring*, the cluster's member list, which is changed through the log of partition 0.
/// Keeps the links to other nodes, the members of SWIM gossip and the placement of replicas in line with it.
final class RingKeeper: NodePart {
    let life: NodeLife
    private let links: Links
    private let gossip: Gossip
    private let leaders: LeaderCalls
    private let replicas: Replicas
    /// The record that founded the cluster. Until the cluster is founded, this and `newest` are nil.
    private(set) var record: FoundingRecord?
    private(set) var newest: Ring?
    /// For each partition, the nodes that should hold it. The first of them is the preferred leader.
    private(set) var layout: [[NodeID]] = []
    /// Whether the ring lists this node as leaving, or has done so before.
    private(set) var isLeaving = false
    /// The number of replicas that `cluster.json` asked for when the node started. It is nil if there is no file, or
    /// once an operator has changed the number.
    private(set) var replicationInFile: Int?
    private var isProposing = false
    /// The new addresses that peers have announced.
    private var announced: [NodeID: String] = [:]
    /// The nodes that have connected as members although this node's ring lacks them, with their addresses. They may
    /// have a newer ring.
    private(set) var guests: [NodeID: String] = [:]
    /// True for two seconds after a restart, when the stored ring may be out of date. Meanwhile this node also dials
    /// the nodes that only `cluster.json` lists. It tells no node that it was removed, because that node may have
    /// joined again.
    private var doubtsRing: Bool

    init(_ life: NodeLife, _ links: Links, _ gossip: Gossip, _ leaders: LeaderCalls, _ replicas: Replicas) {
        self.life = life
        self.links = links
        self.gossip = gossip
        self.leaders = leaders
        self.replicas = replicas
        doubtsRing = life.facts.founded != nil
    }

    static func of(_ node: isolated Node) -> RingKeeper { node.ring }

    /// Returns the cluster's members, each with the address to dial first. They come from `cluster.json` before the
    /// cluster is founded, and from the ring afterwards.
    static func members(_ facts: NodeFacts, _ configuration: ClusterConfig) -> [NodeAddress] {
        guard let record = facts.founded else { return configuration.nodes.map { ($0.id, $0.peerAddress) } }
        let ring = facts.ring ?? Ring(founding: record, configuration)
        return ring.present.map { ($0.node, $0.addresses(inFile: configuration.node($0.node)?.peerAddress)[0]) }
    }

    var version: UInt64 { newest?.version ?? 0 }
    var replication: Int { record.flatMap { newest?.replication(foundedBy: $0) } ?? configuration.replication }
    subscript(node: NodeID) -> RingMember? { newest?[node] }
    func holders(of id: PartitionID) -> [NodeID] { Int(id.value) < layout.count ? layout[Int(id.value)] : [] }

    func founded(_ record: FoundingRecord) {
        self.record = record
        follow(life.facts.ring ?? Ring(founding: record, configuration), record)
        schedule(afterMilliseconds: 2_000) {
            if exchange(&$0.doubtsRing, with: false), !$0.life.isStopped { $0.context.transport.peersChanged() }
        }
        if let warning = ClusterConfig.durabilityWarning(replication: replication) {
            context.logger.warning("\(warning)")
        }
        if life.isRehearsal {
            context.logger.warning(
                "this restored cluster is a rehearsal: run \"roost take-over\" if it replaces the old one")
        }
        replicationInFile = configuration.hasFile ? configuration.replication : nil
        guard let asked = replicationInFile, asked != replication else { return }
        context.logger.warning(
            """
            cluster.json says replication \(asked), but the cluster keeps \(replication): run \
            "roost replication \(asked)", or correct the file
            """)
    }

    /// Adopts a ring from the log, a peer or the disk, if it is newer.
    func learned(_ newer: Ring) {
        guard let record, newer.version > version else { return }
        if life.isRehearsal, newer.hasTakenOver { context.logger.notice("this cluster has taken over") }
        life.saveFacts({ $0.ring = newer })
        logChanges(from: newest, to: newer)
        let former = replication
        follow(newer, record)
        if replication != former {
            replicationInFile = nil
            context.logger.notice(
                "replication changes from \(former) to \(replication)", metadata: ["ring": "\(version)"])
        }
        for node in links.linked { links.send(control: .ring(.record(newer)), to: node) }
    }

    /// Makes `ring` the current one, and updates the links, SWIM's members and the placement of replicas to match it.
    private func follow(_ ring: Ring, _ record: FoundingRecord) {
        newest = ring
        if ring[me]?.state == .leaving { isLeaving = true }
        // A stored ring may list protocol versions older than this build supports. They can be ignored, because a node
        // that speaks only those gets no link.
        links.spoken = max(ring.speaks, PeerFrameCodec.oldest)
        guard ring.speaks <= configuration.speaks else {
            return life.fail(
                "the cluster speaks version \(ring.speaks) of the peer protocol by now, this build only "
                    + "\(configuration.speaks): it cannot read the newer log entries. Install the version that the "
                    + "other nodes have")
        }
        let members = Self.members(life.facts, configuration)
        links.add(members.map(\.node))
        for member in members { guests[member.node] = nil }
        var followed = ring
        if configuration.planted.contains(.replicationAsFounded) { followed.replication = nil }
        layout = followed.layout(foundedBy: record)
        gossip.setMembers(members)
        context.transport.peersChanged()
        // Give removed nodes time to receive the new ring.
        if !removedPeers.isEmpty { schedule(afterMilliseconds: 300) { $0.dropRemovedPeers() } }
        if ring[me]?.state == .removed { report { $0.departure.wasRemoved() } }
    }

    private var removedPeers: [NodeID] { links.others.filter { self[$0]?.state ?? .removed == .removed } }

    private func dropRemovedPeers() {
        guard !life.isStopped, newest != nil else { return }
        for node in removedPeers {
            report { $0.forget(node) }
            announced[node] = nil
            guests[node] = nil
        }
        context.transport.peersChanged()
    }

    private func logChanges(from former: Ring?, to newer: Ring) {
        for member in newer.members where former?[member.node]?.state != member.state && member.node != me {
            let news =
                switch (former?[member.node]?.state, member.state) {
                case (_, .active): "joined the cluster"
                case (_, .leaving): "is leaving: its replicas move to the other nodes"
                case (.leaving, .removed): "left the cluster"
                case (_, .removed): "was removed from the cluster"
                }
            context.logger.notice("\(member.node) \(news)", metadata: ["ring": "\(newer.version)"])
        }
    }

    /// Tells the store whether it holds the only copy of a partition, which other nodes could not replace. While
    /// replicas are being loaded, the previous value stays.
    func reviewCopies() {
        guard replicas.loading.isEmpty else { return }
        let isAlone =
            replication == 1 || replicas.all.contains { $0.onCore { $0.raft.configuration.voters == [$0.me] } }
        context.storage.store.holdsOnlyCopy(isAlone)
    }

    // MARK: Spreading

    func linkUp(_ link: LinkPeer) {
        // A link may come up before this node has started.
        guard let newest = newest ?? life.facts.ring else { return }
        // A node without data that joined after the founding needs the whole ring to know that it is a member.
        let isBlank = link.clusterID == .zero
        links.send(control: .ring(isBlank ? .record(newest) : .version(newest.version)), to: link.node)
    }

    func received(version: UInt64, from node: NodeID) {
        if let newest, newest.version > version { links.send(control: .ring(.record(newest)), to: node) }
    }

    /// Proposes a change of the ring. Does nothing while an earlier proposal has no result yet.
    func propose(_ command: Command, whenDone: @escaping @Sendable () -> Void = {}) {
        guard !exchange(&isProposing, with: true) else { return }
        leaders.call(
            .propose(command), partition: 0,
            callback { ring, outcome in
                ring.isProposing = false
                if case .applied(.done) = outcome { whenDone() }
            })
    }

    /// On the leader of partition 0, writes the initial ring to the log, which makes changes to it possible. After
    /// `roost recover`, it also restores a newer ring that the log has lost.
    func ensureInLog() {
        guard let known = newest,
            replicas[0]?.onCore({ $0.isLeader && $0.state.ring?.version ?? 0 < known.version }) == true
        else { return }
        propose(Command(known.version == 1 ? withVersions(known) : known))
    }

    /// Returns the initial ring with each member's version of the peer protocol filled in. The founding record lacks
    /// those versions, but the links know them. So a new cluster has all features from the start, without waiting for
    /// each member's announcement.
    private func withVersions(_ founding: Ring) -> Ring {
        var members = founding.members
        for place in members.indices {
            let node = members[place].node
            members[place].speaks = node == me ? configuration.speaks : links.speaks(node) ?? 1
        }
        return members == founding.members ? founding : Ring(version: founding.version + 1, members: members)
    }

    // MARK: Addresses

    /// What the transport needs to know about this node and its peers, for handshakes and for dialling.
    var identity: LinkIdentity {
        var others: [NodeID: String] = [:]
        var alternatives: [NodeID: [String]] = [:]
        let inFile = Dictionary(configuration.nodes.map { ($0.id, $0.peerAddress) }) { first, _ in first }
        for node in links.others {
            let addresses = addresses(of: node, inFile: inFile[node])
            others[node] = addresses.first
            if addresses.count > 1 { alternatives[node] = Array(addresses.dropFirst()) }
        }
        let unlisted: [NodeID] = doubtsRing ? inFile.keys.filter { !links.knows($0) && self[$0] == nil }.sorted() : []
        for node in unlisted { others[node] = inFile[node] }
        return LinkIdentity(
            cluster: configuration.cluster, clusterID: life.facts.founded?.clusterID ?? .zero, node: me,
            store: life.facts.store, epoch: life.facts.epoch, address: configuration.node(me)?.peerAddress ?? "",
            hasMoved: hasMoved, speaks: configuration.speaks, peers: others, alternatives: alternatives,
            removed: doubtsRing ? [] : (newest?.removed ?? []).filter { !links.knows($0) }, unlisted: unlisted,
            hasLeft: self[me]?.state == .removed)
    }

    /// Returns the addresses at which a node may be, the likeliest first.
    private func addresses(of node: NodeID, inFile file: String?) -> [String] {
        var list = self[node]?.addresses(inFile: file) ?? file.map { [$0] } ?? []
        if let guest = guests[node], !list.contains(guest) { list.append(guest) }
        if let found = announced[node] {
            list.removeAll { $0 == found }
            list.insert(found, at: 0)
        }
        return list
    }

    /// Whether this node listens on another address than the ring says.
    private var hasMoved: Bool {
        guard let listed = self[me], let own = configuration.node(me) else { return false }
        return listed.state != .removed && listed.peerAddress != own.peerAddress
    }

    /// Notes the address that a peer has announced. A node that restarts at a new address first tells the peers that
    /// would dial it, and then updates the ring.
    func found(_ node: NodeID, at address: String) {
        guard links.knows(node) else { return admit(guest: node, at: address) }
        let known = addresses(of: node, inFile: configuration.node(node)?.peerAddress)
        guard guests[node] == nil, node != me, known.first != address else { return }
        announced[node] = address
        context.logger.notice("\(node): has moved", metadata: ["address": "\(address)"])
    }

    /// Accepts as a peer a node that this node's ring lacks. The node is dropped again unless a ring lists it within
    /// five seconds.
    private func admit(guest node: NodeID, at address: String) {
        guard guests.count < Ring.maxMembers, !configuration.planted.contains(.newMembersRefused) else { return }
        guests[node] = address
        links.add([node])
        context.transport.peersChanged()
        schedule(afterMilliseconds: 5_000) { if $0.guests[node] != nil { $0.dropRemovedPeers() } }
    }

    /// Records this node's address, zone and protocol version in the ring if they have changed.
    func announceOwn() {
        guard life.phase == .serving, let listed = self[me], let own = configuration.node(me),
            hasMoved || listed.state != .removed && (listed.speaks, listed.zone) != (configuration.speaks, own.zone)
        else { return }
        propose(Command(RingChange.move(RingMember(own, speaks: configuration.speaks))))
    }
}
