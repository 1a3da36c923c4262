internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// Records all that happens to a session, in order and without loss. A consumer that stores the conversations, such as
/// `Messenger`, reads this journal instead of `RoostSession.messages`.
struct SessionJournal: Sendable {
    enum Item: Sendable {
        case frame(ByteBuffer)
        case notice(SessionNotice)
        case presence(UserPresence)
        /// A node has responded to a subscription to presence. It watches the listed users, except the refused ones.
        /// The list is nil if a newer subscription is on its way.
        case subscribed([UserID]?, refused: [UserID])
        /// A node has said why it refuses the session's token.
        case accountEnded(AccountEnd, token: String)
        /// A node has accepted or refused a message or a change. The buffer holds that operation's frame.
        case answer(MessageID, ByteBuffer?, Result<Accepted, RoostError>)
    }

    struct Batch: Sendable {
        var items: [Item]
        /// Where a new session may start. This is valid once the batches before this one are stored.
        var resumePoint: SessionStart
        var cluster: String?
        /// If this count has risen, the consumer must forget its messages and seqs before it applies the items.
        var restores: Int
        var restoredAt: Int64?
        var newestSeen: NewestSeen?
        var clusterTime: Int64?
        var nodes: [String]?
        var isLimited: Bool = false
    }

    /// Whether so many items are waiting that the connection must be closed. Signals such as typing have no flow
    /// control, so nothing else would limit their number.
    var isFull: Bool { items.count > 65_536 }

    var items: [Item] = []
    var operations: [MessageID: ByteBuffer] = [:]
    /// How many deliveries, which the device must acknowledge, were in the batches handed over so far.
    var handed: UInt64 = 0
    /// The URLs of the cluster's nodes, if a `welcome` frame has arrived since the last batch.
    var nodes: [String]?

    mutating func add(
        _ frame: ByteBuffer, _ events: [ConnectionMachine.Event], watched: PresenceSubscription, token: String? = nil
    ) {
        switch events.last {
        case .received(.welcome(let welcome))?: nodes = Array(welcome.nodes.prefix(RoostClient.maxLearnt))
        case .received(.subscribed(let frame))?:
            items.append(.subscribed(frame.id == watched.id ? watched.users : nil, refused: frame.refused))
        case .received(.presence(let news))?:
            items.append(.presence(UserPresence(user: news.user, status: news.status, isQuiet: news.isQuiet)))
        case .received(.message)?, .received(.signal)?, .received(.conversation)?, .received(.skipped)?,
            .receivedState?:
            items.append(.frame(frame))
        default: if let token { noteEnd(of: token, in: frame) }
        }
    }

    mutating func noteEnd(of token: String, in frame: ByteBuffer) {
        if let end = AccountEnd(frame: frame) { items.append(.accountEnded(end, token: token)) }
    }

    /// Drops the waiting frames, because the cluster was restored from a backup and their seqs are no longer valid.
    mutating func forgetSeqs() {
        items.removeAll { if case .frame = $0 { true } else { false } }
    }
}
