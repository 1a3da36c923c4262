internal import RoostChat
package import RoostCore

/// The contents of `cluster.json`, with every setting's default. Sizes are in bytes.
package struct ClusterConfig: Sendable, Equatable {
    package struct Node: Sendable, Equatable {
        package var id: NodeID
        package var host: String
        package var clientPort: Int
        package var peerPort: Int
        package var adminPort: Int
        /// An absolute path.
        package var dataDirectory: String
        /// Where clients reach it, if not at its host and port.
        package var clientURL: String?
        /// Replicas are spread over zones. Empty: the node's host.
        package var zone: String
        /// The address that its client and peer ports are opened on, if not `host`.
        package var listenHost: String?
        package init(
            id: NodeID, host: String, clientPort: Int, peerPort: Int, adminPort: Int, dataDirectory: String,
            clientURL: String? = nil, zone: String = ""
        ) {
            self.id = id
            self.host = host
            self.clientPort = clientPort
            self.peerPort = peerPort
            self.adminPort = adminPort
            self.dataDirectory = dataDirectory
            self.clientURL = clientURL
            self.zone = zone
        }
        /// Whether `host` is 0.0.0.0 or `::`, in any spelling: an address to listen on, but none to connect to.
        package static func isWildcard(_ host: String) -> Bool {
            host.contains { $0 != "0" } && host.allSatisfy { $0 == "0" || $0 == "." || $0 == ":" }
        }
        package var peerAddress: String { "\(host):\(peerPort)" }
        /// The absolute path of the node's certificate directory.
        package func certificates(_ security: Security) -> String { security.certificates ?? dataDirectory + "/tls" }
    }

    package struct Limits: Sendable, Equatable {
        /// Largest WebSocket frame (and message) a client may send.
        package var maxFrame = 65_536
        /// Largest `content` of a message. The difference to `maxFrame` is room for the other fields.
        package var maxContent = 61_440
        package var maxMembers = 4_096
        package var maxConversationsPerUser = 10_000
        package var maxDevicesPerUser = 32
        /// A device that has not connected for this long is removed.
        package var deviceExpirySeconds = 2_592_000
        package var maxHTTPBody = 262_144
        /// From accepting a connection to the end of its HTTP head.
        package var handshakeMilliseconds = 10_000
        package var maxConnections = 100_000
        /// Clients above this rate wait, or are told when to retry; 0: it follows how busy the event loop is.
        package var maxSessionOpensPerSecond = 0
        /// Unacknowledged messages per session.
        package var window = 256
        /// Unanswered sends of one session; every 4 KiB of content counts as one more. Above it the socket is not read,
        /// and at twice as many, sends are `rate_limited`.
        package var maxPendingSends = 256
        /// Users whom one session may watch.
        package var maxPresenceSubscriptions = 512
        /// Messages of all devices of one user at one node; 0: no limit. Five seconds' worth may come at once.
        package var messagesPerSecondUser = 100
        /// The same limit for bytes of content. Two seconds' worth may come at once.
        package var bytesPerSecondUser = 131_072
        /// Messages of one user times the devices they go to, at the node that leads the conversation; 0: no limit.
        package var deliveriesPerSecondUser = 10_000
        /// HTTP calls of one user at one node; 0: no limit. Ten seconds' worth may come at once.
        package var callsPerSecondUser = 100
        /// Rows read on the core executor to load conversations that a user writes to.
        package var coldRowsPerSecondUser = 20_000
        /// Of one address at one node; 0: no limit. A minute's worth may come at once.
        package var loginsPerMinuteAddress = 600
        package var registrationsPerMinuteAddress = 60
        /// Wrong passwords for one account from one address; 0: no limit. A minute's worth may come at once.
        package var failedLoginsPerMinute = 30
        /// New connections of one address; 0: no limit. Five seconds' worth may come at once.
        package var handshakesPerSecondAddress = 100
        /// Connections of one address at one node; 0: no limit.
        package var maxConnectionsPerAddress = 16_384
        /// Work for clients that have shown no credential, of all addresses at one port; 0: no limit.
        package var anonymousRequestsPerSecond = 1_000
        /// 1 applies the per-address limits to loopback too, where all clients of a local proxy share one address.
        package var limitLoopback = 0
        /// Minimum length of a password, in characters.
        package var passwordMin = 8
        /// Queue of one link to a peer; beyond it streams end and are opened again.
        package var maxLinkQueueBytes = 67_108_864
        package init() {}
    }

    package struct Timing: Sendable, Equatable {
        package var electionMilliseconds = 600
        package var raftHeartbeatMilliseconds = 150
        package var hibernateMilliseconds = 3_000
        package var probeMilliseconds = 300
        package var probeTimeoutMilliseconds = 150
        /// Lowest suspicion timeout in probe periods, up to 10 nodes.
        package var suspicionPeriods = 4
        /// The timeout of an unconfirmed suspicion, as a multiple of the lowest.
        package var suspicionCeiling = 4
        package var gossipMilliseconds = 100
        /// How often a node sends a summary of its member list to a random peer.
        package var exchangeSeconds = 30
        /// An unanswered proposal is resent to the current leader after this long.
        package var proposalRetryMilliseconds = 500
        /// An unanswered send fails as `unavailable` after this long.
        package var proposalTimeoutMilliseconds = 10_000
        /// HTTP calls and WebSocket upgrades that take longer get a 503.
        package var httpTimeoutMilliseconds = 5_000
        /// An HTTP connection without a request is closed after this long. It must outlast that of a load balancer.
        package var httpIdleSeconds = 75
        /// WebSocket ping interval.
        package var heartbeatSeconds = 30
        /// A socket that accepts no data for this long is closed with 4408.
        package var writeTimeoutMilliseconds = 30_000
        package var presenceBatchMilliseconds = 30
        /// A user who reconnects within this time is not reported as offline.
        package var presenceDebounceMilliseconds = 3_000
        /// How often a session's permission to watch users is checked again.
        package var presenceRecheckSeconds = 300
        /// How long entries may wait on their way to a follower that the majority does not need.
        package var spareDelayMilliseconds = 100
        var spareDelay: UInt64 { UInt64(spareDelayMilliseconds) * 1_000_000 }
        /// How long a leader waits for the other followers before it sends entries to such a follower after all.
        var sparePatience: UInt64 { min(spareDelay, 10_000_000) }
        package var cursorCommitMilliseconds = 1_000
        package var streamStatusMilliseconds = 1_000
        package var drainMilliseconds = 5_000
        /// A node whose wall clock differs from its peers' by more than this uses their time.
        package var clockBoundMilliseconds = 5_000
        package init() {}
    }

    package struct AdminToken: Sendable, Equatable {
        package var name: String
        package var token: String
        package init(name: String, token: String) { (self.name, self.token) = (name, token) }
    }

    package struct Security: Sendable, Equatable {
        package var tokenLifetimeSeconds = 2_592_000
        /// scrypt N = 2^this.
        package var scryptLogN = 14
        package var scryptThreads = 1
        package var maxQueuedPasswordChecks = 128
        /// Address the admin endpoint listens on; other than loopback needs `admin_token`.
        package var adminHost = "127.0.0.1"
        /// Extra host names accepted on the admin port, besides loopback and the nodes' hosts.
        package var adminHosts: [String] = []
        package var adminToken: String?
        /// Origins of web pages that may call the client port. `*` allows all. If it is nil, all may call
        /// the port, but none may register users.
        package var allowedOrigins: [String]?
        /// Addresses and networks of proxies in front of the client port.
        package var trustedProxies: [String] = []
        /// Personal admin tokens, sorted by name. The name appears in the audit log.
        package var adminTokens: [AdminToken] = []
        /// An absolute path. Without a secret, no node can join the cluster.
        package var clusterSecretFile: String?
        /// Mutual TLS between nodes, with certificates from the cluster's CA.
        package var peerTLS = true
        /// Whether a user may read while their account's partition has no leader: see `AccountWitness`.
        package var readsWithoutLeader = false
        /// Absolute; nil: `tls` in the node's data directory. It holds `ca.pem`, `{node}.pem` and `{node}.key`.
        package var certificates: String?
        /// Absolute paths of the client port's certificate chain and key. Set both to enable TLS.
        package var clientCertificate: String?
        package var clientKey: String?
        /// The same for the admin port.
        package var adminCertificate: String?
        package var adminKey: String?
        /// How often certificate files are checked for changes.
        package var certificateCheckSeconds = 30
        /// The absolute path of a CA from which nodes issue their own certificates. Nil if an operator issues them. Not
        /// read from the file.
        package var localAuthority: String?
        package init() {}
    }

    package struct Durability: Sendable, Equatable {
        /// Under load a batch may gather this long before it is synced.
        package var gatherMicroseconds = 0
        package var readerThreads = 2
        /// Memory for accounts and conversations, of all partitions together.
        package var cacheBytes = 33_554_432
        /// Rate limit for log entries that are read from disk for lagging replicas, and for snapshots that fill those here.
        package var catchUpBytesPerSecond = 16_777_216
        /// How often logs are compacted; 0: never.
        package var compactionMilliseconds = 10_000
        /// How long compaction waits for a replica that is behind.
        package var logHoldSeconds = 900
        /// Every row is checked once in this many days. 0 turns scrubbing off.
        package var scrubDays = 7
        /// The minimum scrub rate, however small the database is.
        package var scrubMinRowsPerSecond = 200
        /// Messages older than this are removed; 0: never.
        package var retentionSeconds = 0
        /// How long a removed message's id is still known.
        package var idRetentionSeconds = 2_592_000
        package init() {}
    }

    package var cluster: String
    /// What a cluster is founded with. Afterwards its ring decides.
    package var replication: Int
    /// False for a node that has only its options.
    package var hasFile = true
    package var partitions: Int
    package var nodes: [Node]
    package var limits: Limits
    package var timing: Timing
    package var security: Security
    package var auth = AuthConfig()
    package var durability: Durability
    package var features = FeatureSettings()
    /// Whether messages can be searched: every node then keeps an index of those it has.
    package var searches = true
    /// What the operator should know about the file, such as keys that have no effect.
    package var warnings: [String] = []
    /// The warnings that the operator has considered, and does not want to see.
    package var silencedWarnings: Set<StandingWarning> = []
    /// For simulations; nothing reads it from a file.
    package var planted: PlantedFaults = []
    /// See `StateLimits`. Simulations lower it, so that small conversations are heavy.
    package var rowsAtOnce = StateLimits.rowsAtOnce
    /// The highest peer protocol version that this node speaks. Simulations vary it.
    package var speaks = PeerFrameCodec.versions.upperBound

    package init(
        cluster: String, replication: Int, partitions: Int = 32, nodes: [Node], limits: Limits = .init(),
        timing: Timing = .init(), security: Security = .init(), durability: Durability = .init()
    ) {
        self.cluster = cluster
        self.replication = replication
        self.partitions = partitions
        self.nodes = nodes
        self.limits = limits
        self.timing = timing
        self.security = security
        self.durability = durability
    }

    /// A warning for the operator if there are fewer than three replicas.
    package static func durabilityWarning(replication: Int) -> String? {
        switch replication {
        case 1:
            "replication is 1: each message is on a single node. It is unavailable while that node is down, and "
                + "lost with its disk"
        case 2:
            "replication is 2: crashes lose nothing, but both replicas must be up to send, and a lost disk cannot be "
                + "filled again"
        default: nil
        }
    }

    package func node(_ id: NodeID) -> Node? { nodes.first { $0.id == id } }

    /// Stable hash of the fields that found a cluster: a file that differs in them belongs to another cluster.
    package var foundingHash: UInt64 {
        var text = "\(cluster)|\(replication)|\(partitions)"
        for node in nodes.map(\.id).sorted() { text += "|\(node)" }
        return StableHash.of(text)
    }
}
