import RoostChat
import RoostCore

/// Checks and proposes the changes of the ring (the cluster's member list) that operators and new nodes ask for:
/// joining, leaving, removing a node, and setting the number of replicas.
struct RingChanges: NodePart {
    typealias Admission = @Sendable (Result<JoinGrant, RingRefusal>) -> Void

    /// How long a node has to report on its replicas, in nanoseconds. The rest of the removal must also fit into the
    /// caller's deadline.
    private static let reportTimeout: UInt64 = 2_500_000_000

    let life: NodeLife
    let links: Links
    let gossip: Gossip
    let leaders: LeaderCalls
    let ring: RingKeeper
    let replicas: Replicas
    let writer: Writer

    static func of(_ node: isolated Node) -> RingChanges {
        RingChanges(
            life: node.life, links: node.links, gossip: node.gossip, leaders: node.leaders, ring: node.ring,
            replicas: node.replicas, writer: node.writer)
    }

    /// Handles the request of a new node, which has no data yet, to join the cluster.
    func admit(_ member: RingMember, _ done: @escaping Admission) {
        var successor: NodeID?
        report { successor = $0.startup.successor }
        if let successor {
            let reason =
                "\(me) has the data of a former cluster: join through \(successor), which was restored or recovered"
            return done(.failure(RingRefusal(reason, retry: true)))
        }
        guard life.phase == .serving else {
            return done(.failure(RingRefusal("this node is not serving", retry: true)))
        }
        if links.isUp(member.node) || member.node == me {
            let reason = "\(member.node) is in the cluster already, and alive: is the id right?"
            return done(.failure(RingRefusal(reason, retry: true)))
        }
        guard ring[member.node]?.state != .leaving else {
            let reason =
                "\(member.node) is still leaving: if its data is lost, end that with \"roost remove \(member.node)\""
            return done(.failure(RingRefusal(reason, retry: true)))
        }
        var proposed = member
        proposed.since = ring.version
        leaders.call(
            .propose(Command(RingChange.join(proposed))),
            callback { changes, outcome in
                guard case .applied(.done) = outcome else { return done(.failure(Self.refusal(outcome.result))) }
                changes.leaders.ask(RingRead(), changes.callback { done($0.grant(to: member.node, by: $1)) })
            })
    }

    private func grant(to node: NodeID, by result: Result<Ring?, Rejection>) -> Result<JoinGrant, RingRefusal> {
        guard case .success(let newest?) = result else { return .failure(.unanswered) }
        ring.learned(newest)
        guard let record = ring.record, newest[node]?.state == .active else {
            return .failure(RingRefusal("\(node) was removed meanwhile", retry: false))
        }
        return .success(JoinGrant(record: record, ring: newest))
    }

    /// Starts moving the node's replicas away. Returns before that is finished; the ring shows the progress.
    func leave(_ node: NodeID, through service: isolated Node) async -> Result<Void, RingRefusal> {
        var result = Result<Void, RingRefusal>.failure(.unanswered)
        // If the ring changed concurrently, check again with the new one.
        for _ in 0..<Ring.maxMembers {
            guard case .success(let ring?) = await service.read(RingRead()) else { return .failure(.unanswered) }
            let heirs = ring.active.filter { $0 != node }
            if ring[node]?.state == .active, !heirs.isEmpty, !heirs.contains(where: isAlive) {
                let names = heirs.map(\.name).joined(separator: ", ")
                return .failure(RingRefusal("no node is up to take its replicas: start \(names) first", retry: true))
            }
            let answer = await service.propose(Command(RingChange.leaveAt(version: ring.version, node)))
            result = Self.outcome(answer)
            guard answer == .rejected(.conflict) else { break }
        }
        return result
    }

    private func isAlive(_ node: NodeID) -> Bool {
        node == me || links.isUp(node) || gossip.swim.state(of: node)?.isActive == true
    }

    /// Removes a node that is gone for good. Removing a live node needs `force`, and that node then exits. The removal
    /// is refused while a partition needs the node for its majority, or while a partition has both this node and an
    /// already removed node among its voters.
    func remove(_ node: NodeID, force: Bool, through service: isolated Node) async -> Result<Void, RingRefusal> {
        if isAlive(node) && !force {
            return .failure(
                RingRefusal("\(node) is alive: use \"roost leave\", or remove it with --force", retry: false))
        }
        guard case .success(let ring?) = await service.read(RingRead()) else { return .failure(.unanswered) }
        guard ring[node].map({ $0.state != .removed }) == true else {
            return Self.outcome(await service.propose(Command(RingChange.remove(node))))
        }
        let need = await removalRule(for: node, in: ring, through: service)?.refusal
        let voters = await service.readAll(VotersRead())
        // If `need` refuses the removal anyway, act as if it were forced, so that the operator is not advised to use
        // `--force` in vain.
        if let refusal = Self.speaksAgainstRemoving(node, of: ring, voters: voters, force: force || need != nil) ?? need
        {
            return .failure(refusal)
        }
        return Self.outcome(await service.propose(Command(RingChange.removeAt(version: ring.version, node))))
    }

    private func removalRule(for node: NodeID, in ring: Ring, through service: isolated Node) async -> RemovalRule? {
        guard !configuration.planted.contains(.votersUntried),
            let record = self.ring.record
        else {
            return nil
        }
        let members = ring.present.map(\.node)
        let asked = members.filter(links.isReachable)
        let read = ReplicaReportsRead()
        let outcomes: [CallOutcome] = await withCheckedContinuation { continuation in
            leaders.callEach(of: asked, read.request, deadline: now + Self.reportTimeout) {
                continuation.resume(returning: $0)
            }
        }
        var reports: [NodeID: [ReplicaReport]] = [:]
        for (member, outcome) in zip(asked, outcomes) { reports[member] = try? read.result(outcome.answer).get() }
        return RemovalRule(
            node: node, reports: reports, silent: Set(members).subtracting(reports.keys),
            layout: ring.layout(foundedBy: record), isAlive: isAlive(node))
    }

    /// Reports the state of this node's replicas to another node. It first writes to the disk, because a full disk is
    /// only noticed by a write.
    func reportReplicas(to node: NodeID, call: UInt64) {
        guard !writer.isFull else { return links.answer(call, of: node, with: .failure(.unavailable)) }
        life.saveFacts(
            synced: callback { changes in
                let reports: [ReplicaReport] = changes.replicas.all.map { $0.onCore { ReplicaReport($0.raft) } }
                changes.links.answer(call, of: node, with: ReplicaReportsRead().answer(reports))
            })
    }

    /// Returns a refusal if the node shares a partition with a removed node that is not replaced yet, or if a partition
    /// has no leader to tell that.
    /// - Parameter voters: the voters of each partition, as its leader reports them.
    private static func speaksAgainstRemoving(
        _ node: NodeID, of ring: Ring, voters: [Result<[NodeID], Rejection>], force: Bool
    ) -> RingRefusal? {
        var silent = 0
        var unreplaced: [NodeID: Int] = [:]
        for result in voters {
            guard case .success(let nodes) = result else {
                silent += 1
                continue
            }
            guard nodes.contains(node) else { continue }
            for voter in nodes where voter != node && ring[voter].map({ $0.state == .removed }) ?? true {
                unreplaced[voter, default: 0] += 1
            }
        }
        if let (other, count) = unreplaced.min(by: { $0.key < $1.key }) {
            return RingRefusal(
                "\(count) replicas of \(other), which was removed before, are not replaced yet: wait until "
                    + "`roost status` reports no moving partitions", retry: true)
        }
        // `force` also ignores partitions without a majority, which waiting would not help.
        guard silent > 0, !force else { return nil }
        return RingRefusal(
            "\(silent) partitions have no leader, so it is unknown whether they still need this node: try again, "
                + "or remove it with --force", retry: true)
    }

    /// Sets the number of replicas of each partition. Returns before the replicas have been added or removed.
    /// - Parameter force: allows replicas to share zones, even though the loss of one zone can then stop partitions.
    func setReplication(_ copies: Int, force: Bool, through service: isolated Node) async -> Result<Void, RingRefusal> {
        // After `roost recover`, the ring in the log is for a moment older than the one that the nodes know.
        guard case .success(let newest?) = await service.read(RingRead()), newest.version >= ring.version,
            let record = ring.record
        else { return .failure(.unanswered) }
        let present = newest.replication(foundedBy: record)
        guard copies != present else { return .success(()) }
        if let refusal = speaksAgainst(copies: copies, in: newest, needsZones: copies > present && !force) {
            return .failure(refusal)
        }
        let change = ReplicationChange(version: newest.version, copies: UInt32(clamping: copies))
        switch await service.propose(Command(change)) {
        case .done: return .success(())
        case .rejected(.conflict), .rejected(.invalid):
            return .failure(RingRefusal("another change of the cluster came first: try again", retry: true))
        default: return .failure(.unanswered)
        }
    }

    private func speaksAgainst(copies: Int, in ring: Ring, needsZones: Bool) -> RingRefusal? {
        let active = ring.members.filter { $0.state == .active }
        guard copies <= active.count else {
            return RingRefusal(
                "\(copies) copies need \(copies) nodes, and the cluster has \(active.count): add nodes with --join first",
                retry: false)
        }
        // Three zones are enough for any number of replicas, because then no zone holds a majority of them.
        let zones = Set(active.map(\.effectiveZone)).count
        let needed = min(copies, 3)
        guard zones >= needed || !needsZones else {
            return RingRefusal(
                "\(copies) copies need \(needed) zones to survive the loss of one, and the nodes are in \(zones): put "
                    + "them on other machines or set their zone, or use --force", retry: false)
        }
        // With a node down, partitions would stop halfway through the change, and two voters are less available than
        // one.
        let down = active.map(\.node).filter { $0 != me && !links.isReachable($0) }.map(\.name)
        guard !down.isEmpty else { return nil }
        return RingRefusal("start \(down.joined(separator: ", ")) first, or remove what is gone for good", retry: true)
    }

    private static func outcome(_ result: CommandResult) -> Result<Void, RingRefusal> {
        result == .done ? .success(()) : .failure(refusal(result))
    }

    private static func refusal(_ result: CommandResult) -> RingRefusal {
        switch result {
        case .rejected(.invalid): RingRefusal("there is no such node in the cluster", retry: false)
        case .rejected(.notAllowed): RingRefusal("it is the last node that holds replicas", retry: false)
        case .rejected(.conflict):
            RingRefusal("it is already leaving, or another change came first: try again", retry: true)
        case .rejected(.limitExceeded):
            RingRefusal("the cluster has \(Ring.maxMembers) nodes already", retry: false)
        case .rejected(.outdated):
            RingRefusal("its build is older than the cluster's: install the version that the others have", retry: false)
        default: .unanswered
        }
    }
}
