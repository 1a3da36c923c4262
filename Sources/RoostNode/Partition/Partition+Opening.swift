import DequeModule
import NIOCore
import OrderedCollections
internal import RoostChat
internal import RoostCore
import RoostModel

/// An open request that is being answered, after leadership was proven.
struct Opening: Sendable {
    var request: UInt64
    /// Those not answered yet.
    var sessions: ArraySlice<SubscribedSession>
    var origin: NodeID
    /// A reader thread has already been asked for their conversations.
    var hasWaited = false
}

/// Answers open requests in slices, so that a node with many sessions blocks nothing else. Later slices reflect a later
/// index. That is safe: a session gets earlier entries in its answer and later ones from the stream.
extension Partition {
    /// Conversations looked at before other events have their turn.
    private static let conversationsATurn = 4_096
    /// Reading a row takes about as long as looking at this many.
    private static let conversationsARow = 4
    /// Conversations in one part of an answer: some 32 bytes each.
    private static let replyUnread = 32_768
    /// Sessions in one part of an answer.
    private static let replySessions = 1_024

    func answerOpen(request: UInt64, sessions: [SubscribedSession], from origin: NodeID) {
        openings.append(Opening(request: request, sessions: sessions[...], origin: origin))
        if openings.count == 1 { answerOpenings() }
    }

    private func answerOpenings() {
        var budget = Self.conversationsATurn
        while budget > 0, var opening = openings.popFirst() {
            opening.sessions = answer(opening, &budget)
            if !opening.sessions.isEmpty { openings.prepend(opening) }
        }
        guard !openings.isEmpty else { return }
        schedule(afterMilliseconds: 1) { $0.answerOpenings() }
    }

    /// Answers for some of the sessions; returns the others.
    private func answer(_ opening: Opening, _ budget: inout Int) -> ArraySlice<SubscribedSession> {
        guard isLeader, let stream = stream(to: opening.origin) else { return [] }
        var rest = opening.sessions
        var unread: [UnreadConversation] = []
        var slots: [UInt32] = []
        var revoked: [UserID] = []
        var tokens: [UserRevocations] = []
        repeat {
            guard let session = rest.popFirst() else { break }
            let rowsRead = context.counters.stateRowsRead.value
            defer { budget -= 1 + Int(context.counters.stateRowsRead.value - rowsRead) * Self.conversationsARow }
            guard opening.hasWaited || state.loadFewMemberships(of: session.user) else {
                waitForConversations(of: session, opening)
                continue
            }
            slots.append(session.slot)
            // Repeat revocations: the first notice may have been lost with a link, or have arrived before the session.
            if PartitionID(of: session.user.uuid, count: context.configuration.partitions) == id,
                let account = state.account(session.user)
            {
                if account.disabled { revoked.append(session.user) }
                if !account.revocations.isEmpty {
                    tokens.append(UserRevocations(user: session.user, revocations: account.revocations))
                }
            }
            unread += self.unread(of: session)
            budget -= state.conversationCount(of: session.user)
        } while budget > 0 && unread.count < Self.replyUnread && slots.count < Self.replySessions
        if abandonsDistrusted() { return [] }
        guard !slots.isEmpty || opening.sessions.isEmpty else { return rest }
        let reply = OpenReply(
            id: opening.request, partition: id, slots: slots,
            outcome: .opened(term: raft.term, position: stream.position, index: state.appliedIndex, unread: unread))
        node.onCore { [revoked, tokens] in
            $0.send(stream: .opened([reply]), to: opening.origin)
            if !revoked.isEmpty { $0.send(stream: .revoked(RevokedUsers(revoked)), to: opening.origin) }
            if !tokens.isEmpty { $0.send(stream: .tokensRevoked(tokens), to: opening.origin) }
        }
        return rest
    }

    /// Sets the session aside while a reader thread loads its user's conversations, so that the others need not wait.
    private func waitForConversations(of session: SubscribedSession, _ opening: Opening) {
        let user = session.user
        coldOpenings[user, default: []].append(
            Opening(request: opening.request, sessions: [session], origin: opening.origin, hasWaited: true))
        guard coldOpenings[user]?.count == 1 else { return }
        // Also after a failure, because an unanswered session would close its whole node's stream.
        let resume: @Sendable (isolated Partition) -> Void = { partition in
            let isIdle = partition.openings.isEmpty
            partition.openings.prepend(contentsOf: partition.coldOpenings.removeValue(forKey: user) ?? [])
            if isIdle { partition.answerOpenings() }
        }
        withCached(StateRequest(memberships: [user]), for: user, failed: resume, resume)
    }

    private func unread(of session: SubscribedSession) -> [UnreadConversation] {
        var unsure: Set<ConversationID> = []
        let found = state.unread(
            user: session.user, device: session.device,
            initialCursor: { conversation in
                let start = initialCursor(of: conversation, for: session.user, startAt: session.startAt)
                if start == nil { unsure.insert(conversation) }
                return start ?? 0
            })
        return found.compactMap { found in
            let key = CursorKey(user: session.user, device: session.device, conversation: found.conversation)
            let cursor = max(found.cursor, cursors[key] ?? 0)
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
