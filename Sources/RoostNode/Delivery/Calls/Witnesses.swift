internal import RoostChat
import RoostCore

/// Gathers the proofs of leadership for this node's reads and opens (decision 0047).
///
/// Each names a *witness*, another voter of its partition. At the end of the turn, every witness is asked once about
/// all its partitions. An answer that comes with a claim counts only when the witness has confirmed that.
final class Witnesses: NodePart {
    /// The voter that was named for one partition.
    struct Witness {
        let node: NodeID
        fileprivate let partition: PartitionID
        /// Nil if the witness is this node, whose replica needs no question.
        fileprivate let inquiry: Inquiry?
        /// The partition's place in the inquiry.
        fileprivate let place: Int
    }

    /// One turn's question to one node. A call can join it only until it is sent, so the answer is newer than the call.
    fileprivate final class Inquiry {
        let node: NodeID
        var partitions: [PartitionID] = []
        /// Nil until the node has answered, and empty if it has failed to.
        var testimonies: [RaftTestimony?]?
        var waiters: [() -> Void] = []

        init(of node: NodeID) { self.node = node }
    }

    /// For how many nanoseconds a node is not named again after it was silent or has disagreed.
    private static let avoidance: UInt64 = 5_000_000_000

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    /// The inquiries of this turn.
    private var unsent: [Inquiry] = []
    private var underWay: [UInt64: Inquiry] = [:]
    private var nextID: UInt64 = 0
    /// Times are on the node's clock.
    private var avoidedUntil: [NodeID: UInt64] = [:]

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas) {
        self.life = life
        self.links = links
        self.replicas = replicas
    }

    static func of(_ node: isolated Node) -> Witnesses { node.leaders.witnesses }

    // MARK: Naming

    /// Chooses the witness that costs the fewest packets. Nil if the leader must prove its leadership by itself.
    /// - Parameter addressees: nodes that get a packet in this turn anyway.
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
        let inquiry: Inquiry = unsent.first { $0.node == node } ?? beginInquiry(of: node)
        let place: Int = inquiry.partitions.firstIndex(of: partition) ?? inquiry.partitions.count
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

    /// Called at the end of a turn. A witness has as long to answer as a leader would wait for a heartbeat's answer.
    func inquire(through leaders: LeaderCalls) {
        guard !unsent.isEmpty else { return }
        let deadline: UInt64 = now + UInt64(configuration.timing.raftHeartbeatMilliseconds) * 1_000_000
        for inquiry in exchange(&unsent, with: []) {
            nextID += 1
            underWay[nextID] = inquiry
            leaders.ask(
                TestimoniesRead(of: inquiry.partitions), at: inquiry.node, deadline: deadline,
                callback { [id = nextID] in $0.answered(id, with: (try? $1.get()) ?? []) })
        }
    }

    private func answered(_ id: UInt64, with testimonies: [RaftTestimony?]) {
        guard let inquiry = underWay.removeValue(forKey: id) else { return }
        inquiry.testimonies = testimonies
        for waiter in exchange(&inquiry.waiters, with: []) { waiter() }
    }

    /// What the replica here testifies, to this node or to another.
    func testimony(of partition: PartitionID) -> RaftTestimony? {
        replicas[partition]?.onCore { inPlace(&$0.raft) { $0.testimony } }
    }

    // MARK: Judging

    /// Calls `done` once the witness has spoken or its time is up, which may be at once.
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

    /// Waiters refer to their inquiry, so they are dropped to end the cycle.
    func stop() {
        for inquiry in unsent + underWay.values { inquiry.waiters = [] }
        unsent = []
        underWay = [:]
    }
}
