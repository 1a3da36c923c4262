import Logging
internal import RoostChat
package import RoostCore
internal import RoostModel

/// How far this node is with leaving the cluster.
struct Leaving {
    /// The ring lists, or listed, this node as leaving.
    var hasBegun = false
    var isOver = false
    /// The last logged number of remaining replicas.
    var saidReplicas = -1
}

/// Joining, leaving and removing nodes.
extension Node {
    /// Handles a blank node's request to join.
    package func join(_ member: RingMember) async -> Result<JoinGrant, RingRefusal> {
        await withCheckedContinuation { continuation in
            admit(member) { continuation.resume(returning: $0) }
        }
    }

    /// On the core executor.
    package nonisolated func join(
        _ member: RingMember, _ done: @escaping @Sendable (Result<JoinGrant, RingRefusal>) -> Void
    ) {
        onCore { $0.admit(member, done) }
    }

    private func admit(
        _ member: RingMember, _ done: @escaping @Sendable (Result<JoinGrant, RingRefusal>) -> Void
    ) {
        guard phase == .serving, record != nil else {
            return done(.failure(RingRefusal("this node is not serving", retry: true)))
        }
        if isUp(member.node) || member.node == me {
            return done(
                .failure(
                    RingRefusal("\(member.node) is in the cluster already, and alive: is the id right?", retry: true)))
        }
        call(.propose(Command(RingChange.join(member)))) { [weak self] outcome in
            if case .applied(.done) = outcome {
                self?.onCore { $0.readRing(for: member.node, done) }
            } else {
                done(.failure(Self.refusal(outcome)))
            }
        }
    }

    private func readRing(
        for node: NodeID, _ done: @escaping @Sendable (Result<JoinGrant, RingRefusal>) -> Void
    ) {
        ask(RingRead()) { [weak self] answer in
            guard case .success(let newest?) = answer else { return done(.failure(Self.isSilent)) }
            self?.onCore { me in
                me.learned(newest)
                guard let record = me.record, newest[node]?.state == .active else {
                    return done(.failure(RingRefusal("\(node) was removed meanwhile", retry: false)))
                }
                done(.success(JoinGrant(record: record, ring: newest)))
            }
        }
    }

    /// Starts moving the node's replicas away. Returns before that is finished; the ring shows the progress.
    package func leave(_ node: NodeID) async -> Result<Void, RingRefusal> {
        var result = Result<Void, RingRefusal>.failure(Self.isSilent)
        // If the ring changed concurrently, check again with the new one.
        for _ in 0..<Ring.maxMembers {
            guard case .success(let ring?) = await read(RingRead()) else { return .failure(Self.isSilent) }
            let heirs = ring.active.filter { $0 != node }
            if ring[node]?.state == .active, !heirs.isEmpty, !heirs.contains(where: isAlive) {
                let names = heirs.map(\.name).joined(separator: ", ")
                return .failure(RingRefusal("no node is up to take its replicas: start \(names) first", retry: true))
            }
            let answer = await propose(Command(RingChange.leaveAt(version: ring.version, node)))
            result = Self.outcome(answer)
            guard answer == .rejected(.conflict) else { break }
        }
        return result
    }

    private func isAlive(_ node: NodeID) -> Bool {
        node == me || isUp(node) || swim.state(of: node)?.isActive == true
    }

    /// Removes a node that is gone for good. A live node needs `force`, and then exits. Refused until the replicas of
    /// previously removed nodes are replaced, because a partition could lose two of three.
    package func remove(_ node: NodeID, force: Bool) async -> Result<Void, RingRefusal> {
        if isAlive(node) && !force {
            return .failure(
                RingRefusal("\(node) is alive: use \"roost leave\", or remove it with --force", retry: false))
        }
        guard case .success(let ring?) = await read(RingRead()) else {
            return .failure(Self.isSilent)
        }
        guard ring[node].map({ $0.state != .removed }) == true else {
            return Self.outcome(await propose(Command(RingChange.remove(node))))
        }
        if let refusal = Self.speaksAgainstRemoving(
            node, of: ring, voters: await readAll(VotersRead()), force: force)
        {
            return .failure(refusal)
        }
        return Self.outcome(await propose(Command(RingChange.removeAt(version: ring.version, node))))
    }

    /// - Parameter voters: what the leader of each partition says.
    private static func speaksAgainstRemoving(
        _ node: NodeID, of ring: Ring, voters: [Result<[NodeID], Rejection>], force: Bool
    ) -> RingRefusal? {
        var silent = 0
        var unreplaced: [NodeID: Int] = [:]
        for answer in voters {
            guard case .success(let nodes) = answer else {
                silent += 1
                continue
            }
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

    private static let isSilent = RingRefusal("partition 0 does not answer", retry: true)

    private static func outcome(_ result: CommandResult) -> Result<Void, RingRefusal> {
        result == .done ? .success(()) : .failure(refusal(.applied(result)))
    }

    private static func refusal(_ outcome: CallOutcome) -> RingRefusal {
        switch outcome {
        case .applied(.rejected(.invalid)): RingRefusal("there is no such node in the cluster", retry: false)
        case .applied(.rejected(.notAllowed)): RingRefusal("it is the last node that holds replicas", retry: false)
        case .applied(.rejected(.conflict)):
            RingRefusal("it is already leaving, or another change came first: try again", retry: true)
        case .applied(.rejected(.limitExceeded)):
            RingRefusal("the cluster has \(Ring.maxMembers) nodes already", retry: false)
        case .applied(.rejected(.outdated)):
            RingRefusal("its build is older than the cluster's: install the version that the others have", retry: false)
        default: isSilent
        }
    }

    // MARK: This node goes

    /// Twice a second: sessions and leaderships go first, then the replicas go, then it is removed.
    func leaveOn() {
        guard ring?[me]?.state == .leaving, failure == nil else { return }
        leaving.hasBegun = true
        if phase != .draining {
            guard phase == .serving || phase == .starting && replicas.loading.isEmpty else { return }
            context.logger.notice("this node is leaving the cluster: its replicas move to the other nodes")
            beginDraining()
        }
        let count = partitions.count
        if count != leaving.saidReplicas {
            leaving.saidReplicas = count
            context.logger.notice("leaving", metadata: ["replicas": "\(count)", "sessions": "\(sessions.count)"])
        }
        guard partitions.isEmpty, replicas.loading.isEmpty, sessions.isEmpty, !proposingRing else { return }
        guard features.all.allSatisfy({ $0.hasHandedOver(ring: ring?.version ?? 0) }) else { return }
        proposingRing = true
        call(.propose(Command(RingChange.remove(me))), partition: 0) { [weak self] outcome in
            self?.onCore { node in
                node.proposingRing = false
                if case .applied(.done) = outcome { node.wasRemoved() }
            }
        }
    }

    /// A peer reports that this node is no longer in the ring.
    package nonisolated func refusedAsRemoved() { onCore { $0.wasRemoved() } }

    /// The node stopped because it was removed.
    package var isRemoved: Bool { leaving.isOver && failure != nil }

    func wasRemoved() {
        guard !leaving.isOver, !isStopped else { return }
        leaving.isOver = true
        guard leaving.hasBegun || ring?[me]?.state == .leaving else {
            return fail(
                "this node was removed from the cluster. Its data directory can be deleted. To join again, start it "
                    + "with an empty one and --join; otherwise remove it from cluster.json"
            )
        }
        context.logger.notice("left the cluster")
        tellSwim(.leave)
        // Allow a moment for the goodbye to be sent.
        schedule(afterMilliseconds: 300) { if !$0.isStopped { $0.onLeft() } }
    }
}
