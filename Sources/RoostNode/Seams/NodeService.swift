package import NIOCore
package import RoostModel
package import RoostProtocol

/// What the HTTP, WebSocket and admin surfaces ask of a node. May be called from anywhere.
package protocol NodeService: Sendable {
    var configuration: ClusterConfig { get }
    var nodeID: NodeID { get }

    /// Proposes to the partition of the command's key, retrying within `proposal_timeout`.
    /// `.unavailable` where the outcome is unknown.
    func propose(_ command: Command) async -> CommandResult
    /// Reads from the leader of the partition, after it has proved its leadership; nil where it follows from the request.
    /// Whoever asks does so by `read` and `readAll` below, which know the answer's type.
    func read(_ request: ReadRequest, of partition: PartitionID?) async -> ReadAnswer
    /// The same of every partition, in partition order; `.unavailable` for those without a leader in time.
    func readAll(_ make: @Sendable (PartitionID) -> ReadRequest) async -> [ReadAnswer]
    /// What a node's replica has of an entry; nil where it has none of the partition, or does not answer in time.
    func replicaStatus(of partition: PartitionID, index: UInt64, at node: NodeID) async -> ReplicaStatus?
    /// Asks one node, whoever leads. `.unavailable` if it does not answer in time.
    func read(_ request: ReadRequest, at node: NodeID) async -> ReadAnswer
    func filePlacement() async -> FilePlacement
    /// What another node says of itself to operators: a JSON object; nil where it does not answer in time.
    func status(of node: NodeID) async -> ByteBuffer?
    /// Known to this node now; asks partition 0 where there are none.
    func signingKeys() async -> [SigningKey]
    /// Asks partition 0 anew, for a token whose key is unknown; nil where it does not answer.
    func refreshSigningKeys() async -> [SigningKey]?
    /// Adds a key, which signs once every node alive has it. One that is on the way already is answered instead.
    func rotateSigningKey() async -> Result<SigningKey, Rejection>
    /// Whether `guest` may write to `host` first.
    func knock(_ guest: UserID, at host: UserID) async -> Reception
    /// Ends the user's sessions on every node with 4401.
    func revokeSessions(of user: UserID) async

    /// Admits a session, or says why not. The socket's events go to the returned object, on the core executor.
    func openSession(_ request: SessionRequest) async -> Result<any PendingSession, SessionRefusal>

    func view() async -> NodeView
    func presence(of users: [UserID]) async -> [PresenceView]
    /// Users online above `user`, ascending, at most `limit`.
    func onlineUsers(after user: UserID?, limit: Int) async -> [UserID]
    /// When a device that is not connected was so last, microseconds since 1970, where it is remembered.
    func lastOnline(user: UserID, device: DeviceID) async -> Int64?
    /// Prometheus text of what the node itself counts.
    func metrics() async -> MetricsView
    /// Stops taking sessions, hands its leaderships over, closes sessions with 1012, says `left`.
    func drain() async
    /// Takes a blank node in.
    func join(_ member: RingMember) async -> Result<JoinGrant, RingRefusal>
    /// A node is to give away what it holds, and to go. Answered when that is decided, long before it is done.
    func leave(_ node: NodeID) async -> Result<Void, RingRefusal>
    /// A node is gone for good.
    func remove(_ node: NodeID, force: Bool) async -> Result<Void, RingRefusal>
    /// Microseconds since 1970, by the other nodes' clocks where this one's is wrong.
    func wall() -> Int64
    /// The node's monotonic clock, nanoseconds.
    func now() -> UInt64
    /// A random UUID from the node's generator.
    func makeUUID() async -> UUID128
}

extension NodeService {
    package func read<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID? = nil
    ) async -> Result<Read.Answer, Rejection> {
        read.result(await self.read(read.request, of: partition))
    }

    /// Of every partition, in their order.
    package func readAll<Read: PartitionRead>(_ read: Read) async -> [Result<Read.Answer, Rejection>] {
        await readAll { _ in read.request }.map(read.result)
    }
}

package struct SessionRequest: Sendable {
    package enum Start: Sendable, Equatable {
        case all
        case now
        /// UNIX seconds.
        case at(Double)
    }
    package var user: UserID
    package var device: DeviceID
    package var start: Start
    /// `roost.v1` was offered: welcome and caught_up are sent, every send is answered.
    package var speaksRoostV1: Bool
    /// The client acknowledges by `ack`; otherwise pongs acknowledge.
    package var clientAcks: Bool
    /// The client wants to be told what others are doing, such as typing.
    package var signals: Bool
    /// The client wants to be told what becomes of messages.
    package var changes: Bool
    /// The token's expiry, UNIX seconds.
    package var tokenExpires: Double
    /// When it was issued, UNIX seconds, where that is known.
    package var tokenIssued: Double?
    /// Nil for a session that no revocation ends, such as those of simulations.
    package var token: TokenStamp?
    /// Says whether another token may take its place; answers on the core executor.
    package var checkToken: TokenCheck?
    /// Nil where nobody is told of conversations.
    package var describe: ConversationDescriber?
    package init(
        user: UserID, device: DeviceID, start: Start, speaksRoostV1: Bool, clientAcks: Bool, signals: Bool = false,
        changes: Bool = false, tokenExpires: Double, tokenIssued: Double? = nil, token: TokenStamp? = nil,
        checkToken: TokenCheck? = nil, describe: ConversationDescriber? = nil
    ) {
        self.user = user
        self.device = device
        self.start = start
        self.speaksRoostV1 = speaksRoostV1
        self.clientAcks = clientAcks
        self.signals = signals
        self.changes = changes
        self.tokenExpires = tokenExpires
        self.tokenIssued = tokenIssued
        self.token = token
        self.checkToken = checkToken
        self.describe = describe
    }
}

/// Answers on the core executor with a conversation as its user gets it over HTTP; nil where that can't be had just now.
package typealias ConversationDescriber =
    @Sendable (ConversationID, @escaping @Sendable (ConversationDescription?) -> Void) -> Void

package enum ConversationDescription: Sendable {
    /// A JSON object.
    case member(ByteBuffer)
    /// The user is no member of it, or no longer.
    case left
}

package typealias TokenCheck = @Sendable (String, @escaping @Sendable (TokenVerdict) -> Void) -> Void

/// What is known of a token without asking the user's partition.
package enum TokenVerdict: Sendable {
    package struct Token: Sendable {
        package var stamp: TokenStamp
        /// UNIX seconds.
        package var issued: Double
        package var expires: Double
        package init(stamp: TokenStamp, issued: Double, expires: Double) {
            self.stamp = stamp
            self.issued = issued
            self.expires = expires
        }
    }
    /// Signed by the cluster, for this user and no other device, not expired.
    case holds(Token)
    case refused(String)
    /// The signing keys cannot be had just now.
    case unknown
}

/// A session that was admitted before its upgrade was answered. Exactly one of the two is called, on the core executor.
package protocol PendingSession: Sendable {
    /// The upgrade is done: from here on the session lives.
    func attach(_ socket: any SessionSocket) -> any SessionEvents
    /// The connection went away first.
    func abandon()
}

package enum SessionRefusal: Error, Sendable, Equatable {
    /// 401
    case disabled
    /// 401
    case revoked
    /// 503
    case unavailable
    /// 503
    case draining
    /// 503: too many are being opened at once; not before so many milliseconds.
    case tooMany(afterMilliseconds: UInt64)
}

/// A node as `/admin` shows it.
package struct NodeView: Sendable {
    package struct Member: Sendable {
        package var id: NodeID
        package var status: MemberStatus
        package var epoch: Epoch
        package var incarnation: UInt64
        package var host: String
        package var clientPort: Int?
        package var adminPort: Int?
    }
    package struct Replica: Sendable {
        package var node: NodeID
        package var isVoter: Bool
        /// Known to the leader only.
        package var matchIndex: UInt64?
    }
    package struct PartitionView: Sendable {
        package var id: PartitionID
        package var leader: NodeID?
        package var term: UInt64
        package var replicas: [Replica]
        package var lastIndex: UInt64
        package var commitIndex: UInt64
        package var appliedIndex: UInt64
        package var conversations: Int
        package var accounts: Int
        package var hibernating: Bool
    }
    /// Replicas of a node that is new or came back blank, as far as they are led here.
    package struct Filling: Sendable, Equatable {
        package var node: NodeID
        package var replicas: Int
        /// Log entries that they lack together.
        package var missingEntries: UInt64
    }
    /// The node's own database.
    package struct Storage: Sendable {
        package var isFull = false
        package var damagedRows: UInt64 = 0
        package var repairedRows: UInt64 = 0
        /// Damaged rows of the log that are not had from another replica yet.
        package var waitingRows = 0
        package var statesRebuilt: UInt64 = 0
        package var scrubbedRows: UInt64 = 0
        /// Of this pass, 0 to 1.
        package var scrubProgress: Double = 0
        /// Microseconds since 1970.
        package var scrubStartedAt: Int64?
        package var lastScrubAt: Int64?
        package init() {}
    }
    package enum Phase: String, Sendable {
        case founding
        case starting
        case serving
        case draining
    }
    package var cluster: String
    package var clusterID: UUID128
    package var node: NodeID
    package var phase: Phase
    /// Why it does not serve, in one line, while it does not.
    package var waitingFor: String?
    package var members: [Member]
    package var ringVersion: UInt64
    package var replication: Int
    package var partitions: [PartitionView]
    package var links: [LinkInfo]
    package var presenceVersions: [PresenceDigest]
    package var onlineDevices: Int
    package var localSessions: Int
    /// Replicas on this node that have no vote, since they are being filled.
    package var unfilled: Int = 0
    package var filling: [Filling] = []
    package var storage = Storage()
    /// The members of the ring, those that were removed included.
    package var ring: [RingMember] = []
    /// Replicas of all nodes that are heard of which have no vote: until there are none, no other disk may be lost.
    package var unfilledEverywhere = 0
    /// Of all partitions, also those without a replica here.
    package var leaderless: [PartitionID] = []
    /// Partitions led here whose replicas are not yet where they should be.
    package var unsettled = 0
    /// Nodes that should hold some of these, and are not there.
    package var awaited: [NodeID] = []
}

/// One device of a user, as the presence table has it.
package struct PresenceView: Sendable {
    package var user: UserID
    package var device: DeviceID
    package var node: NodeID
    package var session: SessionID
    package var online: Bool
    /// Microseconds since 1970: of the session's begin while online, else of its end.
    package var since: Int64
}
