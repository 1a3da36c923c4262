package import NIOCore
package import RoostCore

/// Asks a node for its status report.
package struct NodeStatusRead: Sendable, Equatable, NodeRead, WireEmpty {
    package init() {}

    package typealias Answer = ByteBuffer
    static var tag: UInt8 { 33 }
}

/// Asks a node for the last hour of its metrics.
package struct NodeHistoryRead: Sendable, Equatable, NodeRead, WireEmpty {
    package init() {}

    package typealias Answer = ByteBuffer
    static var tag: UInt8 { 151 }
}

/// Returns the *ring*, which is the list of the cluster's nodes, or nil if the cluster is not founded yet.
package struct RingRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 21 }
    static var isExport: Bool { true }
    var home: HomePartition { .first }

    package func answer(in replica: ReplicaView) -> ReadStep<Ring?> { .answer(replica.state.ring) }
}

/// Returns the nodes that vote in the partition's Raft group.
package struct VotersRead: Sendable, Equatable, DeclaredRead, WireEmpty {
    package init() {}

    static var tag: UInt8 { 22 }
    static var isExport: Bool { true }

    package func answer(in replica: ReplicaView) -> ReadStep<[NodeID]> { .answer(replica.group.voters.map(\.node)) }
}

/// Asks a node for the state of each of its replicas. That tells whether each Raft group would keep a majority if
/// another node were removed.
package struct ReplicaReportsRead: Sendable, Equatable, NodeRead, WireEmpty {
    package init() {}

    package typealias Answer = [ReplicaReport]
    static var tag: UInt8 { 152 }
}

/// One replica's view of its Raft group.
package struct ReplicaReport: Sendable, Equatable, WireRecord {
    package var partition: PartitionID
    package var peer: RaftPeer
    package var hasState: Bool
    /// The term of the replica's last log entry, whose index is `lastIndex`.
    package var term: UInt64
    package var lastIndex: UInt64
    package var voters: [RaftPeer]

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.partition, $0.peer, $0.hasState, $0.term, $0.lastIndex, $0.voters) }, Self.init)
    }
}

extension ReplicaReport {
    package init(_ group: RaftGroup) {
        self.init(
            partition: group.id, peer: group.me, hasState: !group.lacksState,
            term: group.term(at: group.lastIndex) ?? 0,
            lastIndex: group.lastIndex, voters: group.configuration.voters)
    }
}

/// Asks any replica, leader or not, about its own copy of a log entry.
package struct ReplicaRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package var index: UInt64
    package init(index: UInt64) { self.index = index }

    static var tag: UInt8 { 20 }
    package static var fields: some WireFields<Self> { FieldList({ $0.index }, Self.init) }

    package func answer(in replica: ReplicaView) -> ReadStep<ReplicaStatus> {
        let partition = replica.partition
        // An entry that is found in the database is known to be synced to disk.
        return .lookUp(for: nil, .asTheyAre) { store -> (term: UInt64, at: Int64?)? in
            let entry = try store.entry(partition: partition, index: index)
            return try entry.map { ($0.term, try store.syncedAt(partition: partition, index: index)) }
        } then: { found, replica in
            .answer(
                ReplicaStatus(
                    term: found?.term, syncedAt: found?.at, lastIndex: replica.persistedIndex,
                    appliedIndex: replica.state.appliedIndex))
        }
    }

    func audience(in state: PartitionState) -> ReadAudience { .anyReplica }
}

/// What one replica has stored of a log entry, and how far its log goes.
package struct ReplicaStatus: Sendable, Equatable, WireRecord {
    /// The term of the entry at the requested index, or nil if the replica has synced no entry there.
    package var term: UInt64?
    /// When the entry was synced, in microseconds since 1970 by the replica's wall clock. The value may be up to a
    /// second late. It is nil if there is no such entry, or its time was not recorded.
    package var syncedAt: Int64?
    package var lastIndex: UInt64
    package var appliedIndex: UInt64

    package static var fields: some WireFields<Self> {
        FieldList({ ($0.term, $0.syncedAt, $0.lastIndex, $0.appliedIndex) }, Self.init)
    }
}
