import DequeModule
package import RoostCore
package import RoostModel

/// A leader's queue of `open` calls, with which nodes subscribe their sessions to the partition. The reply tells each
/// session which conversations have unread events. The leader either has proven that it still leads, or replies with a
/// *claim* of leadership, which the calling node verifies with another replica.
///
/// The leader replies in slices, so that a node with many sessions blocks nothing else. Later slices reflect a later
/// log index. That is safe, because a session learns of earlier entries from its reply, and gets later entries from the
/// stream of deliveries.
package struct OpeningQueue: Sendable {
    /// The outcome of one slice.
    package struct Output {
        /// The news, such as changed profiles and receipts, that the sessions may have missed. It must be sent before
        /// `frames`.
        package fileprivate(set) var news: [(node: NodeID, news: [SessionNews])] = []
        package fileprivate(set) var frames: [(frame: PeerFrame, node: NodeID)] = []
        /// The users whose conversations must be loaded on a reader thread. The caller must then call `loaded` for
        /// each.
        package fileprivate(set) var coldUsers: [UserID] = []
        /// The users in this slice whose accounts are in this partition. Their footprints (the partitions in which they
        /// have conversations) must be sent after `frames`.
        package fileprivate(set) var residents: [UserID] = []
        fileprivate var budget = conversationsATurn
    }

    /// The log indexes up to which the sessions of a call have had all news.
    package struct ToldIndexes: Sendable {
        /// The index for sessions that were subscribed before.
        package var resumed: UInt64 = 0
        /// The index for new sessions that have asked for `features=state`.
        package var new: UInt64 = 0

        package init() {}
    }

    private struct Opening {
        var request: UInt64
        /// The sessions that have had no reply yet.
        var sessions: ArraySlice<SubscribedSession>
        var origin: NodeID
        /// The claim to send with the reply. It is nil if the leader has proven its leadership by itself.
        var claim: RaftTestimony?
        var told: ToldIndexes
        /// Whether a reader thread has already been asked to load the conversations of the sessions' user.
        var hasWaited = false
    }

    /// How many conversations one slice looks at before the node's other work has its turn.
    private static let conversationsATurn = 4_096
    /// The cost of reading one row from the database, which takes about as long as looking at this many conversations.
    private static let conversationsARow = 4
    /// The most conversations in one part of a reply. Each takes about 32 bytes.
    private static let replyUnread = 32_768
    /// The most sessions in one part of a reply.
    private static let replySessions = 1_024

    private var openings: Deque<Opening> = []
    /// The sessions that wait for their user's conversations to be loaded. They are set aside so that other sessions
    /// need not wait.
    private var cold: [UserID: [Opening]] = [:]

    package init() {}

    package var isIdle: Bool { openings.isEmpty }

    package mutating func add(
        request: UInt64, sessions: [SubscribedSession], from origin: NodeID, claim: RaftTestimony? = nil,
        told: ToldIndexes = ToldIndexes()
    ) {
        openings.append(
            Opening(request: request, sessions: sessions[...], origin: origin, claim: claim, told: told))
    }

    /// Queues the user's waiting sessions again. Call this even if loading has failed, because a session without a
    /// reply would close the stream to its whole node.
    package mutating func loaded(_ user: UserID) { openings.prepend(contentsOf: cold.removeValue(forKey: user) ?? []) }

    /// Replies for as many sessions as fit in one slice.
    /// - Parameter position: returns the position of the stream to a node, or nil if that stream no longer exists.
    package mutating func answerSlice(
        _ state: PartitionState, _ cursors: PendingCursors, term: UInt64, position: (NodeID) -> UInt64?
    ) -> Output {
        var output = Output()
        while output.budget > 0, var opening = openings.popFirst() {
            guard let position = position(opening.origin) else { continue }
            addReply(to: &opening, state, cursors, term: term, position: position, into: &output)
            if !opening.sessions.isEmpty { openings.prepend(opening) }
        }
        return output
    }

    /// Replies for as many of the call's sessions as fit, and leaves the others in `opening`.
    private mutating func addReply(
        to opening: inout Opening, _ state: PartitionState, _ cursors: PendingCursors, term: UInt64, position: UInt64,
        into output: inout Output
    ) {
        let hasSessions = !opening.sessions.isEmpty
        var unread: [UnreadConversation] = []
        var news: [SessionNews] = []
        var slots: [UInt32] = []
        var revoked: [UserID] = []
        var tokens: [UserRevocations] = []
        while output.budget > 0, unread.count + news.count < Self.replyUnread, slots.count < Self.replySessions,
            let session = opening.sessions.popFirst()
        {
            let user = session.user
            let rowsRead = state.rowsRead
            defer { output.budget -= 1 + (state.rowsRead - rowsRead) * Self.conversationsARow }
            guard opening.hasWaited || state.loadFewMemberships(of: user) else {
                if cold[user] == nil { output.coldUsers.append(user) }
                cold[user, default: []].append(
                    Opening(
                        request: opening.request, sessions: [session], origin: opening.origin, claim: opening.claim,
                        told: opening.told, hasWaited: true))
                continue
            }
            slots.append(session.slot)
            // Revocations are repeated here, because the first notice may have been lost with a link, or may have
            // arrived before the session began.
            if PartitionID(of: user.uuid, count: state.limits.partitions) == state.partition,
                let account = state.account(user)
            {
                output.residents.append(user)
                if account.disabled { revoked.append(user) }
                if !account.revocations.isEmpty {
                    tokens.append(UserRevocations(user: user, revocations: account.revocations))
                }
            }
            unread += state.unread(of: session, cursors)
            if session.isResumed ? session.signals : session.untoldMilliseconds != nil {
                news += state.missedNews(
                    of: session, after: session.isResumed ? opening.told.resumed : opening.told.new)
            }
            output.budget -= state.conversationCount(of: user)
        }
        guard !slots.isEmpty || !hasSessions else { return }
        let outcome: OpenReply.Outcome =
            opening.claim.map { .claimed($0, position: position, unread: unread) }
            ?? .opened(term: term, position: position, index: state.appliedIndex, unread: unread)
        let reply = OpenReply(id: opening.request, partition: state.partition, slots: slots, outcome: outcome)
        if !news.isEmpty { output.news.append((opening.origin, news)) }
        output.frames.append((.opened([reply]), opening.origin))
        if !revoked.isEmpty { output.frames.append((.revoked(RevokedUsers(revoked)), opening.origin)) }
        if !tokens.isEmpty { output.frames.append((.tokensRevoked(tokens), opening.origin)) }
    }
}

extension PartitionState {
    /// Returns where a device without a cursor starts, which is after the last message sent before `startAt`. Returns
    /// nil if that needs the database. The device then starts at 0, and the read of its backlog skips the earlier
    /// messages.
    package func initialCursor(of conversation: ConversationID, for user: UserID, startAt: Int64) -> UInt64? {
        startAt > 0 ? lastSeq(of: conversation, sentBefore: startAt, for: user) : 0
    }

    fileprivate func unread(of session: SubscribedSession, _ pending: PendingCursors) -> [UnreadConversation] {
        var unsure: Set<ConversationID> = []
        let found = unread(
            user: session.user, device: session.device, includesWithheld: session.untoldMilliseconds != nil,
            initialCursor: { conversation in
                let start = initialCursor(of: conversation, for: session.user, startAt: session.startAt)
                if start == nil { unsure.insert(conversation) }
                return start ?? 0
            })
        return found.compactMap { found in
            let cursor = max(found.cursor, pending[session.user, session.device, found.conversation] ?? 0)
            guard cursor < found.head else { return nil }
            // `lost` has the unread events that were removed before the device got them. If the device's start is
            // unknown, the read of its backlog reports that loss instead.
            var lost = unsure.contains(found.conversation) ? nil : found.lost
            if let range = lost {
                lost = range.upperBound > cursor ? max(range.lowerBound, cursor + 1)...range.upperBound : nil
            }
            return UnreadConversation(
                slot: session.slot, conversation: found.conversation, cursor: cursor, head: found.head, lost: lost)
        }
    }
}
