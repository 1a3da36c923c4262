package import RoostCore
internal import RoostModel

/// A replica at one moment, as a read sees it. It must not be kept: a later step gets a new one.
///
/// It is a class because it is passed around often, and each copy of the state would retain all of its tables.
package final class ReplicaView {
    let state: PartitionState
    let known: any KnownMessages
    let node: NodeID
    /// The cluster's time, in microseconds since 1970.
    let time: Int64
    /// Above all that earlier reads of this partition have seen. Nil unless this replica leads.
    let generation: Generation?
    /// It is retired or abandoned, so its tables may have been cleared under a lookup.
    let isGone: Bool
    let group: RaftConfiguration
    let persistedIndex: UInt64
    let searches: Bool
    /// Empty unless this replica leads.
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

/// What a read looks at, and in whose turn to fetch it. An omission makes a read slower, never wrong.
package struct StateNeeds: Sendable {
    package var rows = StateRequest()
    package var user: UserID?

    static func accounts(_ users: [UserID]) -> Self { Self(rows: StateRequest(accounts: users), user: users.first) }
    static func lists(_ users: [UserID]) -> Self { Self(rows: StateRequest(memberships: users), user: users.first) }
    static func conversations(_ ids: [ConversationID], for user: UserID?) -> Self {
        Self(rows: StateRequest(conversations: ids), user: user)
    }
}

/// What one answer may hold.
package enum ReadLimits {
    /// Of contents, well within a frame. An answer always fits one message.
    package static let bytes = 1 << 20
    /// At most 2 MiB, since a name has at most 1,024 bytes.
    package static let accounts = 1_000
    /// Each with some members.
    package static let conversations = 100
    /// With the cursors of all their devices they fit a frame.
    static let members = 1_000
}
