package import NIOCore
package import RoostChat
package import RoostCore
package import RoostModel
package import RoostProtocol

/// What the HTTP, WebSocket and admin surfaces ask of a node. May be called from anywhere.
package protocol NodeService: Sendable {
    var configuration: ClusterConfig { get }
    var nodeID: NodeID { get }

    /// Proposes to the partition of the command's key, retrying within `proposal_timeout`.
    /// `.unavailable` where the outcome is unknown.
    func propose(_ command: Command) async -> CommandResult
    /// Applies the sender's rate limits and the screening to a message that will be sent later.
    func admit(_ send: SendCommand) async -> Result<SendCommand, Rejection>
    /// Proposes in this order without waiting in between, and without screening. After a failure, the order may be
    /// lost.
    func propose(atOnce commands: [Command], to partition: PartitionID) async -> [CommandResult]
    /// Reads from the partition's leader after it has proven its leadership. Pass nil if the request determines the
    /// partition. Callers normally use the typed `read` and `readAll` below.
    func read(_ request: ReadRequest, of partition: PartitionID?) async -> ReadAnswer
    /// Reads from these partitions, in their order. `.unavailable` for those without a leader in time.
    func read(
        among partitions: [PartitionID], _ patience: Patience, _ make: @Sendable (PartitionID) -> ReadRequest
    ) async -> [ReadAnswer]
    /// Reads from the user's own partition, and their footprint with it.
    func readHome<Read: HomeRead>(
        _ read: Read, _ patience: Patience
    ) async -> Result<HomeAnswer<Read.Answer>, Rejection>
    /// The account as the remaining replicas have it, while its partition has no leader. Nil if any node has a sign
    /// that a revocation is missing from it.
    func lastKnownAccount(of user: UserID) async -> AccountRecord?
    /// The state of an entry on a node's replica. Nil if the node has no replica or does not answer in time.
    func replicaStatus(of partition: PartitionID, index: UInt64, at node: NodeID) async -> ReplicaStatus?
    /// Asks one node, whoever leads. `.unavailable` if it does not answer in time.
    func read(_ request: ReadRequest, at node: NodeID) async -> ReadAnswer
    /// Asks one node's replica of a partition. `.unavailable` if there is none, or it does not answer in time.
    func read(_ request: ReadRequest, of partition: PartitionID, at node: NodeID) async -> ReadAnswer
    func partitionPlacement() async -> PartitionPlacement
    /// Another node's status report, as a JSON object. Nil if it does not answer in time.
    func status(of node: NodeID) async -> ByteBuffer?
    /// The cached keys. Asks partition 0 if there are none.
    func signingKeys() async -> [SigningKey]
    /// Fetches the keys from partition 0 again, for a token whose key is unknown. Nil if it does not answer.
    func refreshSigningKeys() async -> [SigningKey]?
    /// Adds a key, which is used once every live node has it. If a rotation is in progress, returns its key.
    func rotateSigningKey() async -> Result<SigningKey, Rejection>
    /// Makes the user's conversations count as changed in everybody's lists, after a change of their account. It waits
    /// only briefly for a partition that is down, which is told later.
    func touchConversations(of user: UserID) async
    /// The public profiles that this node's own replicas have, as far as those are proven recent enough for the list.
    func localPeople(_ users: [UserID], for list: ConversationList) async -> [UserID: Person]
    /// Keeps what leaders have answered about the members of a list, for `localPeople`.
    func remember(_ people: [UserID: Person], for list: ConversationList) async
    /// The cluster's id, which is zero until it is founded.
    func clusterID() async -> UUID128
    /// Whether the cluster was restored and has not taken over from the old one.
    func isRehearsal() async -> Bool
    /// Whether `sender` may write to `host` first.
    func knock(_ sender: Viewer, at host: UserID) async -> Reception
    /// The ids of those of `people` who are hidden from a guest or a customer. Nil if a partition does not answer.
    func strangers(among people: [Person], to viewer: Viewer) async -> Set<UserID>?
    /// Ends the user's sessions on every node with 4401.
    func revokeSessions(of user: UserID) async

    /// Admits a session, or says why not. The socket's events go to the returned object, on the core executor.
    func openSession(_ request: SessionRequest) async -> Result<any PendingSession, SessionRefusal>

    func view() async -> NodeView
    func presence(of users: [UserID]) async -> [PresenceView]
    /// Users online above `user`, ascending, at most `limit`.
    func onlineUsers(after user: UserID?, limit: Int) async -> [UserID]
    /// When an offline device was last connected, in microseconds since 1970, if known.
    func lastOnline(user: UserID, device: DeviceID) async -> Int64?
    /// The node's own metrics.
    func metrics() async -> MetricsView
    /// Stops taking sessions, hands its leaderships over, closes sessions with 1012, says `left`.
    func drain() async
    /// Admits a blank node to the cluster.
    func join(_ member: RingMember) async -> Result<JoinGrant, RingRefusal>
    /// Starts moving a node's replicas away. Returns when that is decided, long before it is done.
    func leave(_ node: NodeID) async -> Result<Void, RingRefusal>
    /// Removes a node that is gone permanently.
    func remove(_ node: NodeID, force: Bool) async -> Result<Void, RingRefusal>
    /// Sets the number of copies of each partition. Returns when that is decided, long before it is done.
    func setReplication(_ copies: Int, force: Bool) async -> Result<Void, RingRefusal>
    /// Microseconds since 1970, by the other nodes' clocks where this one's is wrong.
    func wall() -> Int64
    /// The node's monotonic clock, nanoseconds.
    func now() -> UInt64
    /// A random UUID from the node's generator.
    func makeUUID() async -> UUID128
}

extension NodeService {
    package func propose(atOnce commands: [Command], to partition: PartitionID) async -> [CommandResult] {
        var results: [CommandResult] = []
        for command in commands { results.append(await propose(command)) }
        return results
    }

    package func read<Read: PartitionRead>(
        _ read: Read, of partition: PartitionID? = nil
    ) async -> Result<Read.Answer, Rejection> {
        read.result(await self.read(read.request, of: partition))
    }

    package func readAll(_ make: @Sendable (PartitionID) -> ReadRequest) async -> [ReadAnswer] {
        await read(among: PartitionSet(count: configuration.partitions).all, .waits, make)
    }

    /// Of every partition, in their order.
    package func readAll<Read: PartitionRead>(_ read: Read) async -> [Result<Read.Answer, Rejection>] {
        await readAll { _ in read.request }.map(read.result)
    }
}

/// Where the partitions belong.
package struct PartitionPlacement: Sendable, Equatable {
    package var ringVersion: UInt64
    /// By partition. Empty until the cluster is founded.
    package var holders: [[NodeID]]
    /// All other nodes. Any of them may still have a copy of something.
    package var peers: [NodeID]
    /// The partitions that this node leads.
    package var led: Set<PartitionID>
    /// The partitions in which this node may have another history than their leader.
    package var unconfirmed: Set<PartitionID> = []
    package var isRehearsal: Bool = false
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
    package var features: SessionFeatures
    /// The most events that are replayed when it opens.
    package var backlog: UInt64?
    /// The newest message that the device has, if it wants to be told when the cluster lacks that.
    package var seen: SeenMessage?
    /// The token's expiry, UNIX seconds.
    package var tokenExpires: Double
    /// When it was issued, UNIX seconds, where that is known.
    package var tokenIssued: Double?
    /// Nil for a session that no revocation ends, such as those of simulations.
    package var token: TokenStamp?
    package var backing = TokenBacking()
    /// Verifies a replacement token. Calls back on the core executor.
    package var checkToken: TokenCheck?
    /// Nil if the session gets no `conversation` frames.
    package var describe: ConversationDescriber?
    /// Nil if the session gets no `overview` frame.
    package var overview: Overview.Writer?
    /// Proposes a refused change of a message again if the user is an admin of the team, and otherwise calls back with
    /// nil. It calls back on the core executor.
    package var retryAsTeamAdmin: (@Sendable (SendCommand, @escaping @Sendable (CommandResult?) -> Void) -> Void)?
    package init(
        user: UserID, device: DeviceID, start: Start, speaksRoostV1: Bool, clientAcks: Bool,
        features: SessionFeatures = [], tokenExpires: Double, tokenIssued: Double? = nil, token: TokenStamp? = nil,
        checkToken: TokenCheck? = nil, describe: ConversationDescriber? = nil
    ) {
        self.user = user
        self.device = device
        self.start = start
        self.speaksRoostV1 = speaksRoostV1
        self.clientAcks = clientAcks
        self.features = features
        self.tokenExpires = tokenExpires
        self.tokenIssued = tokenIssued
        self.token = token
        self.checkToken = checkToken
        self.describe = describe
    }
}

/// Renders a conversation as the HTTP API does. Calls back on the core executor, with nil if it is unavailable.
package typealias ConversationDescriber =
    @Sendable (ConversationID, _ isLean: Bool, @escaping @Sendable (ConversationFrame?) -> Void) -> Void

package typealias TokenCheck = @Sendable (String, @escaping @Sendable (TokenVerdict) -> Void) -> Void

/// What a session's token depends on, besides the API key that its id may name.
package struct TokenBacking: Sendable {
    /// The id of the cluster's key that has signed the token.
    package var signingKey: String?
    /// The single sign-on that keeps a linked device working.
    package var signOn: TokenStamp?

    package init(signingKey: String? = nil, signOn: TokenStamp? = nil) {
        self.signingKey = signingKey
        self.signOn = signOn
    }
}

/// What is known of a token without asking the user's partition.
package enum TokenVerdict: Sendable {
    package struct Token: Sendable {
        package var stamp: TokenStamp
        /// UNIX seconds.
        package var issued: Double
        package var expires: Double
        package var backing: TokenBacking
        package init(stamp: TokenStamp, issued: Double, expires: Double, backing: TokenBacking = TokenBacking()) {
            self.stamp = stamp
            self.issued = issued
            self.expires = expires
            self.backing = backing
        }
    }
    /// Signed by the cluster, for this user and no other device, not expired.
    case holds(Token)
    case refused(String)
    /// The signing keys cannot be had just now.
    case unknown
}

/// An admitted session whose upgrade is not answered yet. Call exactly one method, on the core executor.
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
    case noAccount
    /// 401
    case revoked
    /// 503
    case unavailable
    /// 503
    case draining
    /// 503: the node reaches no majority.
    case isolated
    /// 503: too many sessions are opening. Retry after this delay.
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
        /// Whether the disk hangs or is very slow.
        package var isStalled: Bool = false
        package var damagedRows: UInt64 = 0
        package var repairedRows: UInt64 = 0
        /// Damaged log rows that are not repaired yet.
        package var waitingRows = 0
        /// What damage has destroyed in partitions without another copy.
        package var losses: [String] = []
        package var statesRebuilt: UInt64 = 0
        package var scrubbedRows: UInt64 = 0
        /// Of this pass, 0 to 1.
        package var scrubProgress: Double = 0
        /// Microseconds since 1970.
        package var scrubStartedAt: Int64?
        package var lastScrubAt: Int64?
        package init() {}
    }
    /// Of the last 5 to 10 seconds, unless said otherwise.
    package struct Recent: Sendable, Equatable {
        /// Those that this node stood in during the last three minutes.
        package var elections: UInt64 = 0
        package var unavailableSends: UInt64 = 0
        /// The event loop was repeatedly more than 100 ms late.
        package var isOverloaded = false
        /// Most commits took more than 100 ms.
        package var isDiskSlow = false
    }
    /// Something outside the cluster is wrong, such as a push service or a clock, and an operator may have to act.
    package struct Alert: Sendable, Equatable {
        package var what: String
        package var means: String
        /// What to do first.
        package var first: String
        package var isCertain: Bool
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
    /// Why it is not ready, in one line, while it is not.
    package var waitingFor: String?
    package var members: [Member]
    package var ringVersion: UInt64
    package var replication: Int
    /// What this node's `cluster.json` asks for, unless an operator has changed the number since it was read.
    package var replicationInFile: Int?
    /// Whether new clients should go to another node, because the disk here is stalled.
    package var repelsClients: Bool = false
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
    /// Replicas without a vote on all known nodes. Until this is 0, losing another disk is unsafe.
    package var unfilledEverywhere = 0
    /// Of all partitions, also those without a replica here.
    package var leaderless: [PartitionID] = []
    /// Partitions led here whose replicas are not yet where they should be.
    package var unsettled = 0
    /// Unreachable nodes that should hold some of these.
    package var awaited: [NodeID] = []
    /// See `Node.problems`.
    package var problems: [String] = []
    package var alerts: [Alert] = []
    package var recent = Recent()
    package var refused: [RefusedPeer] = []
    /// A running node of a cluster that was restored or recovered later than this one.
    package var successor: NodeID?
    package var isRehearsal: Bool = false
}

/// One device of a user, as the presence table has it.
package struct PresenceView: Sendable {
    package var user: UserID
    package var device: DeviceID
    package var node: NodeID
    package var session: SessionID
    package var online: Bool
    /// When the session began or, if offline, ended, in microseconds since 1970.
    package var since: Int64
}
