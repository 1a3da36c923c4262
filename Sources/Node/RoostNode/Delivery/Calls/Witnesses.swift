internal import RoostChat
import RoostCore

/// Gathers the proof that a partition's leader is still the leader, for this node's reads and for opening its sessions.
/// RaftGroup+Witnesses.swift explains why the proof holds.
///
/// Each such call to a leader names a *witness*, which is another Raft voter of the partition. The leader returns its
/// result with a *claim* that it leads a certain term. The result counts only when the witness's *testimony*, the term
/// in which it follows a leader, confirms that claim. At the end of each turn of the event loop, every witness gets one
/// *inquiry* about all partitions for which it was named.
///
/// If the witness disagrees or is silent for `raft_heartbeat_ms`, the call is repeated without one. A session learns
/// what it has unread only after the proof. Otherwise a deposed leader could name a last message that lies before a
/// deletion, and the session might then read the deleted message from a replica that is as old.
final class Witnesses: NodePart {
    /// The voter that was named as the witness for one partition.
    struct Witness {
        let node: NodeID
        fileprivate let partition: PartitionID
        /// The inquiry that asks the witness. It is nil if the witness is this node, which looks at its own replica.
        fileprivate let inquiry: Inquiry?
        /// The partition's index in the inquiry's list of partitions.
        fileprivate let place: Int
    }

    /// The question that one node is asked in one turn. A call can join an inquiry only until that is sent, so the
    /// testimony is always newer than the call.
    fileprivate final class Inquiry {
        let node: NodeID
        var partitions: [PartitionID] = []
        /// The testimony for each partition. It is nil until the inquiry has a result, and empty if the inquiry has
        /// failed.
        var testimonies: [RaftTestimony?]?
        var waiters: [() -> Void] = []

        init(of node: NodeID) { self.node = node }
    }

    /// The nanoseconds for which a node is not named as a witness after it was silent or has contradicted a claim.
    private static let avoidance: UInt64 = 5_000_000_000

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    /// The inquiries of the current turn, which have not been sent yet.
    private var unsent: [Inquiry] = []
    private var underWay: [UInt64: Inquiry] = [:]
    private var nextID: UInt64 = 0
    /// The time until which each node is not named as a witness, in nanoseconds on this node's clock.
    private var avoidedUntil: [NodeID: UInt64] = [:]

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas) {
        self.life = life
        self.links = links
        self.replicas = replicas
    }

    static func of(_ node: isolated Node) -> Witnesses { node.leaders.witnesses }

    // MARK: Naming

    /// Chooses the witness that costs the fewest packets. Returns nil if there is no suitable witness, so that the
    /// leader must prove its leadership by itself.
    /// - Parameter addressees: the nodes that get a packet in this turn anyway.
    func name(for partition: PartitionID, ledBy leader: NodeID, addressees: [NodeID]) -> Witness? {
        guard let holders = life.node?.onCore({ $0.ring.holders(of: partition) }), (2...3).contains(holders.count)
        else { return nil }
        if leader != me, holders.contains(me), testimony(of: partition) != nil {
            return Witness(node: me, partition: partition, inquiry: nil, place: 0)
        }
        let candidates: [NodeID] = holders.filter { $0 != leader && $0 != me && isAvailable($0) }
        let addressed: NodeID? =
            candidates.first { node in unsent.contains { $0.node == node } }
            ?? candidates.first(where: addressees.contains)
        guard let node = addressed ?? candidates.first else { return nil }
        let inquiry = unsent.first { $0.node == node } ?? beginInquiry(of: node)
        let place = inquiry.partitions.firstIndex(of: partition) ?? inquiry.partitions.count
        if place == inquiry.partitions.count { inquiry.partitions.append(partition) }
        return Witness(node: node, partition: partition, inquiry: inquiry, place: place)
    }

    private func isAvailable(_ node: NodeID) -> Bool { avoidedUntil[node] == nil && links.isUp(node) }

    private func beginInquiry(of node: NodeID) -> Inquiry {
        let inquiry = Inquiry(of: node)
        unsent.append(inquiry)
        life.needTurn()
        return inquiry
    }

    // MARK: Asking

    /// Sends the inquiries at the end of a turn. A witness has one Raft heartbeat interval to respond, as long as a
    /// leader would wait for the response to a heartbeat.
    func inquire(through leaders: LeaderCalls) {
        guard !unsent.isEmpty else { return }
        let deadline = now + UInt64(configuration.timing.raftHeartbeatMilliseconds) * 1_000_000
        for inquiry in exchange(&unsent, with: []) {
            nextID += 1
            underWay[nextID] = inquiry
            leaders.ask(
                TestimoniesRead(of: inquiry.partitions), at: inquiry.node, deadline: deadline,
                callback { [id = nextID] in $0.finishInquiry(id, with: (try? $1.get()) ?? []) })
        }
    }

    private func finishInquiry(_ id: UInt64, with testimonies: [RaftTestimony?]) {
        guard let inquiry = underWay.removeValue(forKey: id) else { return }
        inquiry.testimonies = testimonies
        for waiter in exchange(&inquiry.waiters, with: []) { waiter() }
    }

    /// Returns the testimony of this node's replica of the partition, for use by this node or by another.
    func testimony(of partition: PartitionID) -> RaftTestimony? {
        replicas[partition]?.onCore { inPlace(&$0.raft) { $0.testimony } }
    }

    // MARK: Judging

    /// Checks a leader's claim against the witness's testimony. Calls `done` when the testimony has arrived or the
    /// inquiry has timed out, which may be at once.
    func check(_ claim: RaftTestimony, with witness: Witness, _ done: @escaping (_ isProven: Bool) -> Void) {
        guard let inquiry = witness.inquiry else {
            return done(testimony(of: witness.partition)?.confirms(claim, planted: configuration.planted) == true)
        }
        guard let testimonies = inquiry.testimonies else {
            return inquiry.waiters.append { self.check(claim, with: witness, done) }
        }
        let testimony: RaftTestimony? = witness.place < testimonies.count ? testimonies[witness.place] : nil
        let isProven = testimony?.confirms(claim, planted: configuration.planted) == true
        if !isProven { avoidedUntil[witness.node] = now + Self.avoidance }
        done(isProven)
    }

    func tick() {
        guard !avoidedUntil.isEmpty else { return }
        avoidedUntil = avoidedUntil.filter { $0.value > now }
    }

    /// Drops all inquiries. Their waiters are removed first, because they refer to the inquiry and form a reference
    /// cycle.
    func stop() {
        for inquiry in unsent + underWay.values { inquiry.waiters = [] }
        unsent = []
        underWay = [:]
    }
}
