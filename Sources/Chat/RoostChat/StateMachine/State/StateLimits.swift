package import RoostCore

/// Limits on a partition's state. They affect decisions, so they must be equal on all replicas: configurable ones are
/// recorded in the entry (`CommandLimits`), and these apply otherwise.
package struct StateLimits: Sendable, Equatable {
    let partitions: Int
    /// Current members of a group or channel.
    package var members: Int
    /// With more members than this, signals go out in steps, and news goes only to those whom it concerns.
    package static let largeConversation = 1_024
    /// With more members than this, sessions are not told of new profiles, of receipts that they have missed, or of
    /// counts that retention has changed. It is the default of `max_members`.
    static let hugeConversation: Int = 4_096
    /// How many separate memberships one user may have in a conversation.
    package var memberships: Int
    /// Conversations of this partition that a user has created.
    package var conversationsPerUser: Int
    package var devicesPerUser: Int
    /// Microseconds after which a device that was not seen may be given up.
    package var deviceExpiry: Int64
    /// UTF-8 bytes of a conversation's name.
    package var nameBytes: Int
    /// UTF-8 bytes of an avatar, and of what a user's clients keep in the profile.
    package static let avatarBytes = 1_024
    package static let metaBytes = 4_096
    /// UTF-8 bytes of a user's `about`.
    package static let aboutBytes: Int = 1_024
    /// Messages of one conversation that a member may delete for themselves.
    package static let hiddenMessages = 1_000
    /// Whom one user may block.
    package let blockedUsers = 1_000
    package var signingKeys: Int
    /// A session's last send to a conversation is forgotten when it is this many log indexes behind. A send that
    /// arrives even later is refused.
    package var sendOrderLifetime: UInt64
    /// Answers to calls of one node that are remembered.
    package var callsRemembered: Int
    /// A conversation with more rows is *heavy*: it is loaded and freed on another thread, and gone through in steps.
    /// No decision depends on it.
    package var rowsAtOnce = Self.rowsAtOnce
    /// Reading them takes about 5 ms.
    package static let rowsAtOnce = 2_048
    /// The `ChangeJournal` remembers at least this many changes, and at most twice as many. No entry depends on it.
    package var journalCapacity: Int = 4_096
    /// Rules broken on purpose, in simulations.
    package var planted: PlantedFaults = []
    /// The id of the cluster. It decides no entry.
    package var cluster = UUID128.zero

    var allPartitions: [PartitionID] { (0..<partitions).map { PartitionID(UInt16($0)) } }

    /// `conversationsPerUser` is for the whole cluster here; its share of one partition, rounded up, is what counts.
    package init(
        partitions: Int = 32, members: Int = 1024, memberships: Int = 256,
        conversationsPerUser: Int = 100_000, devicesPerUser: Int = 1000,
        deviceExpiry: Int64 = 30 * 86_400_000_000, nameBytes: Int = 1_024, signingKeys: Int = 16,
        sendOrderLifetime: UInt64 = 100_000, callsRemembered: Int = 1024
    ) {
        self.members = members
        self.memberships = memberships
        self.partitions = max(1, partitions)
        self.conversationsPerUser = Self.share(of: conversationsPerUser, partitions: self.partitions)
        self.deviceExpiry = deviceExpiry
        self.devicesPerUser = devicesPerUser
        self.nameBytes = nameBytes
        self.signingKeys = signingKeys
        self.sendOrderLifetime = sendOrderLifetime
        self.callsRemembered = max(1, callsRemembered)
    }
    private static func share(of count: Int, partitions: Int) -> Int {
        count / partitions + (count % partitions > 0 ? 1 : 0)
    }

    package func allow(_ profile: UserProfile) -> Bool {
        (profile.name?.utf8.count ?? 0) <= nameBytes && (profile.avatar?.utf8.count ?? 0) <= Self.avatarBytes
            && (profile.meta?.utf8.count ?? 0) <= Self.metaBytes && (profile.about?.utf8.count ?? 0) <= Self.aboutBytes
    }

    /// These limits, overridden by those that the leader recorded.
    package func with(_ limits: CommandLimits) -> StateLimits {
        var changed = self
        changed.members = Int(limits.members)
        changed.conversationsPerUser = Self.share(of: Int(limits.conversationsPerUser), partitions: partitions)
        changed.devicesPerUser = Int(limits.devicesPerUser)
        changed.deviceExpiry = limits.deviceExpiry
        return changed
    }
}
