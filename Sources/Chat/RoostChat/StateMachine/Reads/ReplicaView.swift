package import RoostCore
internal import RoostModel

/// A replica at one moment, as a read sees it. A read must not keep the view, because each later step gets a new one.
///
/// The view is a class because it is passed around often, and each copy of the state would retain all of its tables.
package final class ReplicaView {
    let state: PartitionState
    let known: any KnownMessages
    let node: NodeID
    /// The cluster's time, in microseconds since 1970.
    let time: Int64
    /// A value that is higher than any that an earlier read of this partition has seen. It is nil unless this replica
    /// is the leader.
    let generation: Generation?
    /// Whether the replica was shut down or its state was discarded. Its tables may then have been cleared during a
    /// lookup.
    let isGone: Bool
    let group: RaftConfiguration
    let persistedIndex: UInt64
    let searches: Bool
    /// The background jobs that this replica runs as the leader. The list is empty on a follower.
    let duties: [any AnyAssignment]
    package var signIns = SignInPolicy()
    package var zoneOffset: ZoneOffset = { _, _ in 0 }

    var partition: PartitionID { state.partition }
    var isLeader: Bool { generation != nil }

    package init(
        state: PartitionState, known: any KnownMessages, node: NodeID, time: Int64, generation: Generation?,
        isGone: Bool, group: RaftConfiguration, persistedIndex: UInt64, searches: Bool,
        duties: [any AnyAssignment]
    ) {
        self.state = state
        self.known = known
        self.node = node
        self.time = time
        self.generation = generation
        self.isGone = isGone
        self.group = group
        self.persistedIndex = persistedIndex
        self.searches = searches
        self.duties = duties
    }
}

/// The rows that a read needs in the cache, and the user in whose turn on the reader threads they are loaded. Leaving
/// out a row makes a read slower, but never wrong.
package struct StateNeeds: Sendable {
    package var rows = StateRequest()
    package var user: UserID?

    static func accounts(_ users: [UserID]) -> Self { Self(rows: StateRequest(accounts: users), user: users.first) }
    static func lists(_ users: [UserID]) -> Self { Self(rows: StateRequest(memberships: users), user: users.first) }
    static func conversations(_ ids: [ConversationID], for user: UserID?) -> Self {
        Self(rows: StateRequest(conversations: ids), user: user)
    }
}

/// Limits on the size of one read's result.
package enum ReadLimits {
    /// The most bytes of message contents, chosen to stay well within a frame between nodes. A result always has room
    /// for one message.
    package static let bytes = 1 << 20
    /// The most accounts. They take at most 2 MiB, since a name has at most 1,024 bytes.
    package static let accounts = 1_000
    /// The most conversations. Each comes with some of its members.
    package static let conversations = 100
    /// The most members. So many fit into a frame, together with the cursors of all their devices.
    package static let members = 1_000
}
