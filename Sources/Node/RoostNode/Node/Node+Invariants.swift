package import RoostChat
package import RoostCore
package import RoostModel
internal import RoostStorageAPI

/// Inspection for simulations and tests. Too slow for production.
extension Node {
    /// Returns one line per violated invariant.
    /// - Parameters:
    ///   - allowsTwoHistories: true where disks may have gone back in time.
    ///   - removers: the admins who remove people, and so inherit no private group.
    package func checkInvariants(allowsTwoHistories: Bool = false, removers: Set<UserID> = []) -> [String] {
        var broken = gossip.presence.checkInvariants() + watchers.watch.checkInvariants() + keeper.quarantine.breaches
        if !allowsTwoHistories { broken += life.facts.setAside.map { "partition \($0): it has another history" } }
        for partition in replicas.all {
            let found = partition.onCore {
                $0.raft.checkInvariants(allowsTwoHistories: allowsTwoHistories)
                    + $0.state.checkInvariants(removers: removers)
            }
            broken += found.map { "partition \(partition.id): \($0)" }
        }
        return (broken + users.checkInvariants() + streams.checkInvariants()).map { "\(context.id): \($0)" }
    }

    package var isServing: Bool { life.phase == .serving }
    package var waitingFor: String? { startup.waitingFor }
    package var clockSkew: Int64 { clock.skew }
    package var hasHalfSnapshot: Bool { keeper.refills.installations.contains { $0.pieces > 0 } }
    package var ringVersion: UInt64 { ring.version }
    package var knownRing: Ring? { ring.newest }
    package var sessionCount: Int { users.deviceCount }
    /// Unreachable nodes that should hold a partition that is led here.
    package var awaitedNodes: [NodeID] { mover.unsettled.awaited }
    package func leads(_ partition: PartitionID) -> Bool { replicas[partition]?.onCore { $0.isLeader } ?? false }
    package func ledPartitions() -> [PartitionID] { replicas.led.map(\.id) }

    /// The state of each replica here, as far as it is applied.
    package func snapshots() -> [PartitionID: StateSnapshot] {
        replicas.all.reduce(into: [:]) { $0[$1.id] = $1.onCore { $0.state.snapshot() } }
    }

    /// Replicas that this node holds or should hold.
    package var replicasHere: Int {
        context.allPartitions.count { ring.holders(of: $0).contains(context.id) || replicas[$0] != nil }
    }
    package var replicasWithVote: Int { replicas.all.count { $0.onCore { $0.isFilled } } }

    package var awaitsSnapshot: Bool { !keeper.refills.partitions.isEmpty }

    /// Whether the node serves, its disk is quick, and all its replicas vote and have applied up to these indexes.
    package func hasCaughtUp(with committed: [PartitionID: UInt64]) -> Bool {
        isServing && !disk.isStalled && mover.unfilled == 0
            && replicas.all.allSatisfy { $0.onCore { $0.state.appliedIndex } >= committed[$0.id] ?? 0 }
    }

    /// Describes local or locally led replicas that are not yet where the ring wants them.
    package func unsettled() -> [String] {
        var found: [String] = []
        if !replicas.loading.isEmpty { found.append("loads \(replicas.loading.sorted())") }
        if !keeper.refills.partitions.isEmpty { found.append("lacks the state of \(keeper.refills.partitions)") }
        let deleting = keeper.deleting
        if !deleting.isEmpty { found.append("deletes \(deleting)") }
        for (index, wanted) in ring.layout.enumerated() {
            let id = PartitionID(UInt16(index))
            let configuration = replicas[id]?.onCore { $0.raft.configuration }
            if wanted.contains(context.id) != (configuration != nil) {
                found.append("partition \(id) is \(configuration == nil ? "missing" : "too many") at \(life.phase)")
            }
            guard leads(id), let configuration, !ReplicaPlan.isDone(configuration, wanted: wanted) else { continue }
            let peers = (configuration.voters.map { "\($0)" } + configuration.learners.map { "learner \($0)" })
            found.append("partition \(id) is at \(peers), wanted at \(wanted)")
        }
        return found.map { "\(context.id), ring \(ring.version): \($0)" }
    }

    /// A message of the log, and who may read it.
    package struct LedMessage: Sendable {
        package var seq: UInt64
        /// Nil for a change, or below the retention floor.
        package var message: Message?
        package var readers: [UserID]
    }

    /// All stored messages of the partitions that this node leads.
    package func ledMessages() -> [ConversationID: [LedMessage]] {
        var found: [ConversationID: [LedMessage]] = [:]
        let store = context.storage.store
        for partition in replicas.led {
            partition.onCore { partition in
                for row in partition.state.snapshot().conversations {
                    let messages = try? store.messages(
                        partition: partition.id, conversation: row.id, after: 0, before: row.lastSeq + 1,
                        descending: false, skip: 0, limit: 1 << 20, maxBytes: 1 << 30)
                    let stored = (messages ?? []).map(\.message).filter { $0.seq > row.retention.floor }
                    let bySeq = Dictionary(stored.map { ($0.seq, $0) }) { first, _ in first }
                    found[row.id] = (0..<row.lastSeq).map { place in
                        LedMessage(
                            seq: place + 1, message: bySeq[place + 1],
                            readers: partition.state.readers(of: row.id, place + 1))
                    }
                }
            }
        }
        return found
    }

    /// What a session waits for, for a failure's report.
    package func describe(session: SessionID) -> String {
        guard let device = users.allDevices.first(where: { $0.session == session }) else { return "not here" }
        let streams = streams.receivers.map { "\($0.phase) by \($0.leader?.name ?? "nobody") in \($0.term)" }
        let unanswered = context.allPartitions.filter { id in device.onCore { $0.partitions.unanswered[id] } }.map(
            \.value)
        return "unanswered \(unanswered), \(device.onCore { $0.window.summary }); \(streams)"
    }

    /// A replica's place in Raft, and the term of its entry at an index.
    package struct RaftView: Sendable {
        package var leads: Bool
        package var term: UInt64
        package var entryTerm: UInt64?
        package var base: UInt64
    }

    /// What a replica here knows of its group's disks.
    package struct ReplicaView: Sendable {
        /// Nodes that should hold a replica.
        package var wanted: [NodeID]
        /// Of the configuration in force; nil while that is not committed.
        package var voters: [RaftPeer]?
        package var configurationIndex: UInt64
        package var commitIndex: UInt64
    }

    package func replicaViews() -> [PartitionID: ReplicaView] {
        var found: [PartitionID: ReplicaView] = [:]
        for partition in replicas.all {
            let wanted = ring.holders(of: partition.id)
            found[partition.id] = partition.onCore { partition in
                let raft = partition.raft
                return ReplicaView(
                    wanted: wanted,
                    voters: raft.configurationIndex <= raft.commitIndex ? raft.configuration.voters : nil,
                    configurationIndex: raft.configurationIndex, commitIndex: raft.commitIndex)
            }
        }
        return found
    }

    package func raftView(of id: PartitionID, at index: UInt64) -> RaftView? {
        replicas[id]?.onCore {
            RaftView(
                leads: $0.isLeader, term: $0.raft.term, entryTerm: $0.raft.term(at: index), base: $0.raft.baseIndex)
        }
    }

    /// Describes work in progress. Empty once the cluster is at rest.
    package func unfinished() -> [String] {
        var found: [String] = []
        if leaders.unanswered > 0 { found.append("\(leaders.unanswered) calls not answered") }
        if !writer.writes.isEmpty || !writer.writes.stalledPartitions.isEmpty { found.append("writes not submitted") }
        let flying = writer.writes.underWay.values.reduce(0, +)
        if flying > 0 { found.append("\(flying) writes not synced") }
        for partition in replicas.all {
            partition.onCore { partition in
                if partition.proposals.hasAppended || partition.proposals.hasGathered || !partition.reads.isEmpty {
                    found.append("partition \(partition.id): proposals or reads not answered")
                }
                if partition.raft.commitIndex < partition.raft.lastIndex {
                    found.append("partition \(partition.id): entries not committed")
                }
            }
        }
        return found.map { "\(context.id): \($0)" }
    }

    /// Who is connected, by this node's presence table: user, device, node and session.
    package func presenceView() -> [String] {
        links.nodes.flatMap { node in
            gossip.presence.devices(on: node).map { "\($0.user) \($0.device) \(node) \($0.session)" }
        }
    }

    /// Who is connected here.
    package func ownSessions() -> [String] {
        users.allDevices.map { "\($0.user.id) \($0.id) \(context.id) \($0.session)" }.sorted()
    }
}
