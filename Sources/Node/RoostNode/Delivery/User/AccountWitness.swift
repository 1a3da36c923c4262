package import RoostChat
package import RoostCore
import RoostModel

/// Reports what this node knows of an account whose partition has no leader, so that the account's user can still be
/// authenticated for reads. A replica that may have missed a revocation of the user's tokens returns no account. See
/// docs/internals/decisions/0014-token-generations.md.
final class AccountWitness: NodeFeature {
    /// The nanoseconds between two ticks that show that this node was paused. After such a pause, frames that arrive
    /// may be old, so they are distrusted for the same length of time.
    private static let longPause: UInt64 = 3_000_000_000
    /// A revocation is forgotten once its partition's leader has been heard from this many nanoseconds after it. By
    /// then, the partition's replicas either have the revocation or know that they lag.
    private static let remembered: UInt64 = 10_000_000_000
    /// The most recent revocations that the node remembers. Only the replicas know further ones.
    private static let maxRemembered = 16_384
    /// The most bytes of unapplied log entries that are searched for a revocation on each read. If there are more, the
    /// request gets 503.
    private static let maxUnapplied = 1 << 20

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    /// The partitions whose local replica followed the last leader that this node has heard of. Since then, this node
    /// has stayed in touch with a majority of the nodes, through which it would have heard of any later leader.
    private var followed = PartitionSet()
    /// The time at which each partition's leader was last heard of. All times in this class are on the node's clock.
    private var leaderHeardAt: [PartitionID: UInt64] = [:]
    private var tickedAt: UInt64
    private var distrustsUntil: UInt64 = 0
    /// The revocations that leaders have recently announced to all nodes. An announcement may arrive before the
    /// revocation's log entry does.
    private var revocations: [UserID: (generation: UInt64, at: UInt64)] = [:]

    init(_ parts: FeatureParts) {
        life = parts.life
        links = parts.links
        replicas = parts.replicas
        tickedAt = parts.life.context.clock.now()
    }

    static func of(_ node: isolated Node) -> AccountWitness { node.features.witness }

    var metrics: [MetricsView.Family] { [] }
    func duties(seeds: inout SeededGenerator) -> [any AnyAssignment] { [] }
    func stop() {}

    // MARK: What the node hears

    func heard(ofLeader node: NodeID, of partition: PartitionID) {
        let now = now
        leaderHeardAt[partition] = now
        guard let replica = replicas[partition] else { return }
        followed[partition] =
            now >= distrustsUntil && links.isUp(node) && replica.onCore { $0.raft.leader?.node == node }
    }

    /// Records a revocation that a leader has announced.
    /// - Parameter generation: the account's generation, a counter that rises with each revocation, after this
    ///   revocation. It is nil if the account was disabled.
    func heard(ofRevoked user: UserID, generation: UInt64?) {
        guard revocations.count < Self.maxRemembered || revocations[user] != nil else { return }
        revocations[user] = (max(generation ?? .max, revocations[user]?.generation ?? 0), now)
    }

    func tick(_ tick: UInt64) {
        let now = now
        if now > exchange(&tickedAt, with: now) + Self.longPause { distrustsUntil = now + Self.longPause }
        if now < distrustsUntil || !links.reachesMajority { followed = PartitionSet() }
        guard tick % 10 == 0, !revocations.isEmpty else { return }
        revocations = revocations.filter {
            $1.at + Self.remembered > leaderHeardAt[context.partition(of: $0)] ?? 0
        }
    }

    // MARK: Answering

    func answer(_ call: ReadCall, from origin: NodeID) -> Bool {
        guard let read = call.request.read as? LastKnownAccountRead else { return false }
        let replica = replicas[call.partition]
        let done = callback { (witness, account: AccountRecord?) in
            let testimony = witness.testimony(of: read.user, stored: account, in: replica)
            witness.links.answer(call.id, of: origin, with: read.answer(testimony))
        }
        if let replica { replica.onCore { $0.perform(read.record) { done(try? $1?.get()) } } } else { done(nil) }
        return true
    }

    private func testimony(of user: UserID, stored: AccountRecord?, in replica: Partition?) -> AccountTestimony {
        guard !configuration.planted.contains(.survivorAlwaysBelieved) else {
            return AccountTestimony(account: stored, generation: 0)
        }
        let generation = max(revocations[user]?.generation ?? 0, stored?.revocations.generation ?? 0)
        guard let replica, followed[replica.id], replica.onCore({ $0.raft.isInStep }),
            let unapplied = replica.onCore({
                $0.raft.entries(after: $0.state.appliedIndex, maxBytes: Self.maxUnapplied)
            })
        else { return AccountTestimony(account: nil, generation: generation) }
        // Unapplied entries count too, because they may have been committed without this replica's knowledge.
        let mayRevoke = unapplied.contains { $0.stamped?.command.mayRevoke(user) == true }
        return AccountTestimony(account: stored, generation: mayRevoke ? .max : generation)
    }
}

extension Node {
    package func lastKnownAccount(of user: UserID) async -> AccountRecord? {
        guard configuration.security.readsWithoutLeader, streams.isLeaderless(context.partition(of: user)) else {
            return nil
        }
        let read = LastKnownAccountRead(user)
        let nodes = links.nodes.filter(links.isReachable)
        let outcomes = await withCheckedContinuation { continuation in
            leaders.callEach(of: nodes, read.request, deadline: CallDeadline.current) {
                continuation.resume(returning: $0)
            }
        }
        return (try? outcomes.map { try read.result($0.answer).get() }).flatMap(AccountTestimony.agreed)
    }
}
