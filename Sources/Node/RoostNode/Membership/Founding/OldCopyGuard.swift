import Logging
internal import RoostChat
import RoostCore
internal import RoostStorageAPI

/// Keeps a node that was started on an old copy of its data directory from serving that outdated data.
///
/// Nodes tell each other the Raft configurations that they have committed, and `OldCopyJudge` compares those with the
/// local ones. A replica that is found outdated *abstains*, that is, it does not lead. An old copy may not even know
/// the nodes that could reveal it, so a node that restarts first listens for a moment. Times are in ticks of 100 ms.
final class OldCopyGuard: NodePart {
    /// How many ticks a node listens before it leads. Every running member connects to it within 500 ms.
    static let listeningTicks: UInt64 = 8
    /// The most ticks that a node keeps listening for a peer that has connected but has not reported its configurations
    /// yet. It waits for such a peer if it is a partition's sole voter, or if its member list lacks the peer.
    private static let maxListeningTicks: UInt64 = 30
    /// After this many ticks, a node reports its configurations even if some replicas are still being loaded.
    private static let maxLoadingTicks: UInt64 = 100

    let life: NodeLife
    private let links: Links
    private let replicas: Replicas
    private let ring: RingKeeper
    private var judge: OldCopyJudge = OldCopyJudge()
    private var verdict: OldCopyJudge.Verdict = OldCopyJudge.Verdict()
    /// Whether the node had data when it started. A node that started without data cannot be an old copy.
    private let hasRestarted: Bool
    private var isListening: Bool
    private var isReviewDue: Bool = false
    /// The configurations that were last reported to the linked nodes, or nil before the first report.
    private var told: [CommittedConfiguration]?

    init(_ life: NodeLife, _ links: Links, _ replicas: Replicas, _ ring: RingKeeper) {
        self.life = life
        self.links = links
        self.replicas = replicas
        self.ring = ring
        hasRestarted = life.facts.founded != nil
        isListening = hasRestarted && !life.context.configuration.planted.contains(.leadsAtOnce)
    }

    static func of(_ node: isolated Node) -> OldCopyGuard { node.oldCopyGuard }

    /// The problem to show to operators. It lasts as long as replicas of an old copy are kept from leading.
    var problem: String? {
        verdict.evidence.map {
            "\(me) was started on an old copy of its data (\($0)), and does not lead \(verdict.abstaining.count) of its "
                + "partitions. It is not set aside, because partitions may still need it. Start the nodes that are "
                + "down, and see \"An old copy of a directory\" in docs/internals/membership.md"
        }
    }

    // MARK: Events

    /// Makes a replica that has just started abstain until the next review. It must be called before the replica's
    /// first timer fires.
    func started(_ partition: Partition) {
        guard hasRestarted else { return }
        partition.onCore { partition in partition.withRaft { $0.setAbstaining(true, now: $1, into: &$2) } }
        isReviewDue = true
        if replicas.loading.isEmpty { review() }
    }

    func linkUp(_ link: LinkPeer) {
        if link.clusterID == .zero { judge.heard([], from: link.node) }
        if told != nil, !tellChanges() { tell(link.node) }
        review()
    }

    func linkDown(_ node: NodeID) { judge.forget(node) }

    func received(_ list: [CommittedConfiguration], from node: NodeID) {
        judge.heard(configuration.planted.contains(.oldCopyTrusted) ? [] : list, from: node)
        review()
    }

    func tick(_ ticks: UInt64) {
        guard ring.record != nil else { return }
        if isListening, ticks >= Self.listeningTicks {
            let isAwaiting = !links.unheard.isEmpty || ring.guests.keys.contains { !judge.hasHeard($0) }
            isListening = isAwaiting && ticks < Self.maxListeningTicks
            isReviewDue = true
        }
        if isReviewDue || ticks % 5 == 0 || !verdict.abstaining.isEmpty { review() }
        let isDue: Bool = told == nil ? replicas.loading.isEmpty || ticks >= Self.maxLoadingTicks : ticks % 5 == 0
        if isDue { tellChanges() }
    }

    // MARK: Effects

    /// Reports this node's committed configurations to the linked nodes. Returns false, and sends nothing, if they have
    /// not changed.
    @discardableResult
    private func tellChanges() -> Bool {
        let list: [CommittedConfiguration] = replicas.all.compactMap {
            $0.onCore { inPlace(&$0.raft) { $0.committedConfiguration } }
        }
        guard exchange(&told, with: list) != list else { return false }
        for node in links.linked { tell(node) }
        return true
    }

    private func tell(_ node: NodeID) { links.send(control: .ring(.configurations(told ?? [])), to: node) }

    private func review() {
        isReviewDue = false
        let own: [OldCopyJudge.Replica] = replicas.all.map { partition in
            let holders = ring.holders(of: partition.id)
            return partition.onCore { inPlace(&$0.raft) { OldCopyJudge.Replica($0, holders: holders) } }
        }
        let wasKnown = verdict.evidence != nil
        verdict = judge.judge(own, isComplete: replicas.loading.isEmpty)
        for partition in replicas.all {
            let abstains = isListening || verdict.setsAside || verdict.abstaining.contains(partition.id)
            partition.onCore { partition in
                guard partition.raft.isAbstaining != abstains else { return }
                partition.withRaft { $0.setAbstaining(abstains, now: $1, into: &$2) }
            }
        }
        if verdict.setsAside, let evidence = verdict.evidence, !life.hasFailed {
            life.condemn("it is an old copy: \(evidence)")
        } else if !wasKnown, let problem {
            context.logger.error("\(problem)")
        }
        // A sole voter needs nobody's vote, so it could force an old log on a peer that has not had the chance to
        // contradict it. So no Raft messages are exchanged with a peer until that has reported.
        let unheard = own.contains(where: \.isSoleVoter) ? links.linked.filter { !judge.hasHeard($0) } : []
        let former = exchange(&links.unheard, with: verdict.setsAside ? links.linked : unheard)
        for node in former where links.isUp(node) && !links.unheard.contains(node) {
            replicas.tell(.peerReachable(node))
        }
    }
}

extension OldCopyJudge.Replica {
    fileprivate init(_ raft: RaftGroup, holders: [NodeID]) {
        self.init(
            partition: raft.id, me: raft.me, configuration: raft.configuration,
            configurationIndex: raft.configurationIndex, holders: holders)
    }
}
