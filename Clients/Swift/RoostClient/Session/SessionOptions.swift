public import RoostModel
public import RoostProtocol

/// Bounds and times of a session. The defaults suit interactive clients.
public struct SessionOptions: Sendable, Equatable {
    /// An acknowledgement waits this long for more, in milliseconds.
    public var ackDelay: UInt64 = 50
    /// Consumed messages are acknowledged in batches of this size.
    public var ackBatch: UInt64 = 64
    /// A send not answered for so long fails with `timeout`, in milliseconds.
    public var sendTimeout: UInt64 = 30_000
    /// Sends waiting or under way; above it `overloaded`.
    public var maxSends = 1_024
    /// Sends under way at once, below the server's own limit so that acknowledgements still get through.
    public var maxInFlight = 128
    /// Conversations remembered for filtering what comes twice across sessions; the least recently used go first.
    public var maxConversations = 16_384
    /// First delay before connecting again is at most this, in milliseconds; it doubles with each failure in a row.
    public var minBackoff: UInt64 = 200
    public var maxBackoff: UInt64 = 10_000
    /// Least delay where the server says "too many", in milliseconds; four times this at most.
    public var laterMilliseconds: UInt64 = 5_000
    /// A session that lived so long counts as a success, in milliseconds.
    public var stableMilliseconds: UInt64 = 5_000
    /// From the upgrade to the welcome, in milliseconds.
    public var welcomeTimeout: UInt64 = 10_000
    /// A silent connection is pinged after so many milliseconds, but at least 1,000. Set it to 5,000 while a person is
    /// looking. With nil, a dead node is noticed only when its heartbeat is missing or a send is unanswered.
    public var pingInterval: UInt64?
    /// Logins in a row that did not lead to a lasting session; then it stops.
    public var maxLogins = 3

    /// Start with the first server in the list. By default a random one is chosen, to spread the load.
    public var beginsWithFirstServer = false

    /// Also use the nodes that the cluster tells of, when those that the client was given cannot be reached.
    public var learnsNodes = false

    var serverCount = 1
    var canLogIn = false
    /// The consumer takes a `SessionJournal` instead of messages.
    var hasJournal = false
    var isLean: Bool = false
    var backlog: UInt32?
    /// The cluster whose seqs the consumer knows.
    var knownCluster: String?
    /// The newest message that the consumer has had from that cluster.
    var newestSeen: NewestSeen?
    /// How many restores the consumer has followed before this session.
    var restores: Int = 0

    public init() {}
}

/// What happens to a session, for those who want to show it.
public enum SessionNotice: Sendable, Equatable {
    /// Index into the client's servers.
    case connecting(server: Int)
    case connected(node: NodeID, user: UserID)
    /// All that was unread at opening has been received. `incomplete`: a partition had no leader; it comes again.
    case caughtUp(incomplete: Bool)
    case disconnected(reason: String, retryInMilliseconds: Int)
    /// Retention took these before the device had them, both ends included.
    case skipped(ConversationID, from: UInt64, to: UInt64)
    /// These users are not watched, because they share no conversation with this user.
    case presenceRefused([UserID])
    case signal(ServerSignal)
    /// The user was added to the conversation, or its name, members or settings changed.
    case conversation(Conversation)
    /// It comes again when the user archives or clears the conversation: `RoostClient.settings(of:token:)` tells how.
    case left(ConversationID)
    /// An error that names no send of this session.
    case serverError(RoostError)
    /// Earlier notices were dropped, because too many were waiting for the reader. Load again what you keep up to date
    /// with them, such as a list of conversations.
    case noticesDropped
}
