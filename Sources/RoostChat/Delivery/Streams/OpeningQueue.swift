import DequeModule
package import RoostCore
package import RoostModel

/// Open requests that a leader answers, with a claim or after it has proven its leadership. It does so in slices, so
/// that a node with many sessions blocks nothing else. Later slices reflect a later index. That is safe: a session gets
/// earlier entries in its answer and later ones from the stream.
package struct OpeningQueue: Sendable {
    /// The outcome of one slice.
    package struct Output {
        /// The news that the sessions may have missed. It must go before the frames.
        package fileprivate(set) var news: [(node: NodeID, news: [SessionNews])] = []
        package fileprivate(set) var frames: [(frame: PeerFrame, node: NodeID)] = []
        /// Users whose conversations are to be loaded on a reader thread. `loaded` must follow for each.
        package fileprivate(set) var coldUsers: [UserID] = []
        /// Answered users whose home this is. Their footprints must follow the frames.
        package fileprivate(set) var residents: [UserID] = []
        fileprivate var budget = conversationsATurn
    }

    /// The entries up to which the sessions of a request have had the news.
    package struct ToldIndexes: Sendable {
        /// This holds for the sessions that are resumed.
        package var resumed: UInt64 = 0
        /// This holds for the other sessions with `features=state`.
        package var new: UInt64 = 0

        package init() {}
    }

    private struct Opening {
        var request: UInt64
        /// Those not answered yet.
        var sessions: ArraySlice<SubscribedSession>
        var origin: NodeID
        /// Nil if the leader has proven its leadership by itself.
        var claim: RaftTestimony?
        var told: ToldIndexes
        /// A reader thread has already been asked for their conversations.
        var hasWaited = false
    }

    /// Conversations looked at before other events have their turn.
    private static let conversationsATurn = 4_096
    /// Reading a row takes about as long as looking at this many.
    private static let conversationsARow = 4
    /// Conversations in one part of an answer: some 32 bytes each.
    private static let replyUnread = 32_768
    /// Sessions in one part of an answer.
    private static let replySessions = 1_024

    private var openings: Deque<Opening> = []
    /// Sessions that wait for their user's conversations to be loaded, so that the others need not.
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

    /// Also after a failure, because an unanswered session would close its whole node's stream.
    package mutating func loaded(_ user: UserID) { openings.prepend(contentsOf: cold.removeValue(forKey: user) ?? []) }

    /// - Parameter position: of the stream to a node. Nil if there is none any more.
    package mutating func answerSlice(
        _ state: PartitionState, _ cursors: PendingCursors, term: UInt64, position: (NodeID) -> UInt64?
    ) -> Output {
        var output = Output()
        while output.budget > 0, var opening = openings.popFirst() {
            guard let position = position(opening.origin) else { continue }
            answer(&opening, state, cursors, term: term, position: position, into: &output)
            if !opening.sessions.isEmpty { openings.prepend(opening) }
        }
        return output
    }

    /// Answers for some of the sessions, and leaves the others.
    private mutating func answer(
        _ opening: inout Opening, _ state: PartitionState, _ cursors: PendingCursors, term: UInt64, position: UInt64,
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
            // Repeat revocations: the first notice may have been lost with a link, or have arrived before the session.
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
    /// Where a device without a cursor starts: after the last message sent before `startAt`. Nil if that needs the
    /// database; the device then starts at 0, and its backlog read skips the earlier messages.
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
            // If the device's start is unknown, its backlog read reports the loss instead.
            var lost = unsure.contains(found.conversation) ? nil : found.lost
            if let range = lost {
                lost = range.upperBound > cursor ? max(range.lowerBound, cursor + 1)...range.upperBound : nil
            }
            return UnreadConversation(
                slot: session.slot, conversation: found.conversation, cursor: cursor, head: found.head, lost: lost)
        }
    }
}
