package import RoostCore
package import RoostModel
internal import RoostProtocol

/// The lookups for a conversation's row in a list.
package protocol ReadingStore {
    /// The newest message in the query's range that has not expired.
    /// - Parameter isConcerning: whether to pass over the replies in threads that the query's reader does not follow.
    func lastMessage(_ query: MessageQuery, isConcerning: Bool) throws(StoreError) -> Message?
    /// When the newest message in the query's range was sent that concerns its reader, even if it is gone now.
    func lastConcerningTime(_ query: MessageQuery) throws(StoreError) -> Int64?
    /// Counts the readable messages in the query's range that mention the user and are from none of the `blocked`.
    func mentions(of user: UserID, _ query: MessageQuery, blocked: Set<UserID>) throws(StoreError) -> UInt64
    /// Whether it is certain that no message in the query's range mentions anybody, will expire, or is counted by the
    /// rules of an extension.
    func isPlain(_ query: MessageQuery) throws(StoreError) -> Bool
    /// Whether any message of the conversation has a lifetime, and is not deleted yet.
    func hasExpiringMessages(in conversation: ConversationID, partition: PartitionID) throws(StoreError) -> Bool
}

extension ReplicaView {
    /// Adds the member's unread counts and last message. What the summaries do not tell is looked up, and is omitted if
    /// the tables cannot be read right now.
    func describe(_ conversations: [ConversationSnapshot], for user: UserID, blocked: Set<UserID> = [])
        -> ReadStep<[ConversationSnapshot]>
    {
        var described: [ConversationSnapshot] = conversations
        var lookups: [(place: Int, lookup: ReadingLookup)] = []
        for place in conversations.indices {
            guard let position = state.position(of: conversations[place].id) else { continue }
            state.conversations.reading(position) { cached in
                let lookup = ReadingLookup(conversations[place], of: cached, for: user, in: self)
                guard
                    let reading = lookup.reading(in: cached) ?? (blocked.isEmpty ? lookup.remembered(in: cached) : nil)
                else { return lookups.append((place, lookup)) }
                described[place].reading = reading
            }
        }
        guard !lookups.isEmpty else { return .answer(described) }
        let ids: [ConversationID] = lookups.map { conversations[$0.place].id }
        let index: UInt64 = state.appliedIndex
        return .lookUp(for: user, .messages(in: ids), otherwise: .answer(described)) { [lookups] store in
            try lookups.map { _, lookup in
                (
                    found: try lookup.reading(from: store, blocked: blocked),
                    isLasting: try blocked.isEmpty && lookup.isLasting(in: store)
                )
            }
        } then: { [described, lookups] results, replica in
            var whole: [ConversationSnapshot] = described
            for ((place, lookup), (found, isLasting)) in zip(lookups, results) {
                whole[place].reading = found.reading
                guard !replica.state.journal.hasAnyChange(in: whole[place].id, after: index) else { continue }
                replica.state.summaries.complete(whole[place].id, with: found.summary)
                // While the disk is full, a lookup does not wait for the rows of the member's own changes.
                guard isLasting, lookup.lastOwnChange <= replica.state.durableIndex else { continue }
                replica.state.summaries.remember(found.reading, from: lookup)
            }
            return .answer(whole)
        }
    }
}

/// What the state says about one member's view of a conversation. The tables have the rest.
struct ReadingLookup: Sendable {
    let conversation: ConversationSnapshot
    let reader: ConversationReader
    private(set) var details: ReadingDetails?
    /// What has reached the user, if a block has kept anything else from them.
    private let unblocked: [SeqRange]?
    /// In a conversation with threads, the summary tells only this, and only if it is no reply.
    private var knownLast: Message?
    /// The summary proves that no message will expire.
    private let isKnownToLast: Bool
    private let floor: UInt64
    /// The entry that last changed the member's settings or their marks in threads, or a later one.
    let lastOwnChange: UInt64
    private let ignoresOwnChanges: Bool

    init(_ conversation: ConversationSnapshot, of state: ConversationState, for user: UserID, in replica: ReplicaView) {
        self.conversation = conversation
        reader = ConversationReader(of: state, for: user, in: replica)
        details = state.readingDetails(of: conversation)
        details?.revision = replica.revision(of: state, for: user)
        details?.scheduled = ScheduledCounts(replica.state.scheduledMessages(of: user), in: state.id)
        let memberships: [SeqRange] = conversation.type == .direct ? state.members.ranges(of: user) : []
        let end: UInt64 = reader.changesEnd
        unblocked =
            conversation.type == .direct && (memberships.last?.after ?? 0 > 0 || end < .max)
            ? memberships.map { SeqRange(after: $0.after, through: min($0.through ?? conversation.lastSeq, end)) } : nil
        isKnownToLast = state.summary?.lastSeq == conversation.lastSeq && state.summary?.members != nil
        floor = state.retention.floor
        lastOwnChange = replica.state.journal.lastChange(of: state.id, for: user, isMember: false)
        ignoresOwnChanges = replica.state.limits.planted.contains(.oldReadingKept)
        guard reader.hasReplies, seesAllChanges, let summary = state.summary, summary.lastSeq == conversation.lastSeq,
            let last = summary.last, last.details?.thread == nil, !reader.hidden.contains(last.seq),
            reader.history.last?.contains(last.seq) == true
        else { return }
        knownLast = last
    }

    private var unread: SeqRange { SeqRange(after: reader.read, through: reader.received.through) }

    /// Whether the member is shown every change of a message, like anybody else.
    var seesAllChanges: Bool { unblocked == nil && reader.changesEnd == .max }

    /// Nil unless the conversation's summary has all that is needed.
    func reading(in state: ConversationState) -> ReadingState? {
        guard seesAllChanges else { return nil }
        var reading = ReadingState(
            readSeq: unread.after, unread: 0, mentions: 0, lastMessage: nil, details: details)
        guard let first = reader.history.first, state.lastNumber > 0 else { return reading }
        guard let summary = state.summary, summary.lastSeq == conversation.lastSeq, !reader.hasReplies,
            let last = summary.last, !reader.hidden.contains(last.seq)
        else { return nil }
        guard first.after < last.seq else { return reading }
        guard reader.history.last?.contains(last.seq) == true, let count = summary.unread(after: unread.after) else {
            return nil
        }
        (reading.unread, reading.lastMessage) = (count, last)
        return reading
    }

    /// A hash of all that the member's row depends on, apart from the conversation's events and the time.
    var version: UInt64 {
        guard !ignoresOwnChanges else { return 0 }
        var hash: UInt64 = 0
        func add(_ value: UInt64) { hash = StableHash.mix(hash &+ value &+ 1) }
        add(lastOwnChange)
        add(reader.read)
        add(floor)
        for range in reader.history { add(range.after) }
        return hash
    }

    /// Returns what an earlier lookup has found for this member, if nothing has changed for them since.
    func remembered(in state: ConversationState) -> ReadingState? {
        guard isKnownToLast, seesAllChanges else { return nil }
        let blank = ReadingState(readSeq: unread.after, unread: 0, mentions: 0, lastMessage: nil, details: details)
        return state.summary?.members?.completing(blank, for: reader.user, version: version)
    }

    /// Whether what is looked up now stays true until the next event or the next `version`.
    func isLasting(in store: any ChatStore) throws -> Bool {
        try seesAllChanges
            && (isKnownToLast || !store.hasExpiringMessages(in: conversation.id, partition: reader.partition))
    }

    /// The summary has what the lookup has found out for all members, if its message is the conversation's newest.
    func reading(from store: any ChatStore, blocked: Set<UserID>) throws
        -> (reading: ReadingState, summary: ConversationSummary)
    {
        let counts: (messages: UInt64, mentions: UInt64) = try store.unread(
            partition: reader.partition, conversation: conversation.id, by: reader.user, in: unread,
            hidden: reader.hidden,
            at: reader.time)
        // In a direct conversation every reply concerns both members.
        let isFiltered = reader.hasReplies && !reader.isDirect
        var reading = ReadingState(
            readSeq: unread.after, unread: counts.messages, mentions: counts.mentions,
            lastMessage: try knownLast
                ?? last(in: reader.history) { try store.lastMessage($0, isConcerning: isFiltered) },
            details: details)
        reading.mentions = try reader.mentions(counts.mentions, in: unread, without: blocked, in: store)
        if let unblocked {
            let last: Message? = try last(in: unblocked) { query in
                var query: MessageQuery = query
                query.hidden = []
                return try store.page(query).messages.first?.message
            }
            reading.details?.activeAt = max(conversation.createdAt, last?.sentAt ?? 0)
        }
        if isFiltered, reading.lastMessage?.sentAt != details?.activeAt {
            var all: MessageQuery = reader.newest(in: SeqRange(after: 0, through: conversation.lastSeq))
            all.hidden = []
            reading.details?.activeAt = max(conversation.createdAt, try store.lastConcerningTime(all) ?? 0)
        }
        if reader.hasReplies { reading.details?.threads = try store.threadCounts(for: reader, blocked: Array(blocked)) }
        let lastSeq: UInt64 = conversation.lastSeq
        guard seesAllChanges else { return (reading, ConversationSummary(lastSeq: lastSeq)) }
        let isPlain: Bool =
            try !reader.hasReplies && counts.messages > 0 && unread.after + counts.messages == lastSeq
            && store.isPlain(reader.newest(in: unread))
        let summary = ConversationSummary(
            lastSeq: lastSeq, plainAfter: isPlain ? unread.after : nil, last: reading.lastMessage)
        return (reading, summary)
    }

    private func last(in ranges: [SeqRange], by find: (MessageQuery) throws -> Message?) throws -> Message? {
        for range in ranges.reversed() {
            if let message = try find(reader.newest(in: range)) { return message }
        }
        return nil
    }
}

extension ConversationState {
    func readingDetails(of snapshot: ConversationSnapshot) -> ReadingDetails {
        var details = ReadingDetails(activeAt: activeAt, absences: [])
        // Clients show receipts only if they know all members.
        guard snapshot.members.count == Int(snapshot.memberCount) else { return details }
        for member in snapshot.members {
            let missed: [MissedSeqs] = missed(by: member.user)
            if !missed.isEmpty { details.absences.append(ReadingDetails.Absence(user: member.user, missed: missed)) }
        }
        return details
    }
}

extension ConversationReader {
    /// Returns how many of the `count` mentions in a range are from people who are not blocked.
    func mentions(_ count: UInt64, in range: SeqRange, without blocked: Set<UserID>, in store: any ChatStore) throws
        -> UInt64
    {
        guard count > 0, !blocked.isEmpty else { return count }
        return min(count, try store.mentions(of: user, newest(in: range), blocked: blocked))
    }
}
