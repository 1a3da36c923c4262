internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// All that happens to a session, in order and without loss, for a consumer that keeps the conversations. It takes the
/// place of `messages`.
struct SessionJournal: Sendable {
    enum Item: Sendable {
        case frame(ByteBuffer)
        /// What the cluster offers, as a welcome has told it.
        case features([String])
        case notice(SessionNotice)
        case presence(UserPresence)
        /// A node has answered a subscription. It watches these users, except those whom it has refused. The users are nil if
        /// a newer subscription is on its way.
        case subscribed([UserID]?, refused: [UserID])
        case accountEnded(AccountEnd)
        /// With the frame of the operation.
        case answer(MessageID, ByteBuffer?, Result<Accepted, RoostError>)
    }

    struct Batch: Sendable {
        var items: [Item]
        /// Holds once the batches before this one are stored.
        var resumePoint: SessionStart
        var cluster: String?
        var clusterTime: Int64?
        var nodes: [String]?
        var isLimited: Bool = false
    }

    /// With so many waiting, the connection is closed. Signals have no window, so nothing else would bound them.
    var isFull: Bool { items.count > 65_536 }

    var items: [Item] = []
    var operations: [MessageID: ByteBuffer] = [:]
    /// How many deliveries the batches so far have had.
    var handed: UInt64 = 0
    /// Of a welcome among `items`.
    var nodes: [String]?

    mutating func add(_ frame: ByteBuffer, _ events: [ConnectionMachine.Event], watched: PresenceSubscription) {
        switch events.last {
        case .received(.welcome(let welcome))?:
            nodes = Array(welcome.nodes.prefix(RoostClient.maxLearnt))
            items.append(.features(welcome.features))
        case .received(.subscribed(let frame))?:
            items.append(.subscribed(frame.id == watched.id ? watched.users : nil, refused: frame.refused))
        case .received(.presence(let news))?:
            items.append(.presence(UserPresence(user: news.user, status: news.status, isQuiet: news.isQuiet)))
        case .received(.message)?, .received(.signal)?, .received(.conversation)?, .received(.skipped)?,
            .receivedState?:
            items.append(.frame(frame))
        default: if let end = AccountEnd(frame: frame) { items.append(.accountEnded(end)) }
        }
    }

    /// The cluster was restored.
    mutating func forgetSeqs() {
        items.removeAll { if case .frame = $0 { true } else { false } }
    }
}
