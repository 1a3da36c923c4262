package import RoostCore
package import RoostModel
internal import RoostProtocol

/// The lookups in the tables for what a member's list shows of a conversation: its last message and its unread counts.
package protocol ReadingStore {
    /// Returns the newest message in the query's range that has not expired.
    /// - Parameter isConcerning: whether to skip the replies in threads that the query's reader does not follow.
    func lastMessage(_ query: MessageQuery, isConcerning: Bool) throws(StoreError) -> Message?
    /// Returns when the newest message in the query's range was sent, even if that message is gone now. Replies in
    /// threads that the query's reader does not follow are skipped.
    func lastConcerningTime(_ query: MessageQuery) throws(StoreError) -> Int64?
    /// Counts the readable messages in the query's range that mention the user, except those from `blocked` users.
    func mentions(of user: UserID, _ query: MessageQuery, blocked: Set<UserID>) throws(StoreError) -> UInt64
    /// Returns true if it is certain that no message in the query's range mentions anybody, will expire, or is counted
    /// by the special rules of a feature such as threads.
    func isPlain(_ query: MessageQuery) throws(StoreError) -> Bool
    /// Whether any message of the conversation has a lifetime, and is not deleted yet.
    func hasExpiringMessages(in conversation: ConversationID, partition: PartitionID) throws(StoreError) -> Bool
}

extension ReplicaView {
    /// Adds the member's unread counts and last message to each conversation. They come from the conversation's
    /// *summary*, which the leader keeps in memory, if that has them. Otherwise they are looked up in the tables, and
    /// are omitted if those cannot be read right now.
    func describe(_ conversations: [ConversationSnapshot], for user: UserID, blocked: Set<UserID> = [])
        -> ReadStep<[ConversationSnapshot]>
    {
        var described = conversations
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
        let ids = lookups.map { conversations[$0.place].id }
        let index = state.appliedIndex
        return .lookUp(for: user, .messages(in: ids), otherwise: .answer(described)) { [lookups] store in
            try lookups.map { _, lookup in
                (
                    found: try lookup.reading(from: store, blocked: blocked),
                    isLasting: try blocked.isEmpty && lookup.isLasting(in: store)
                )
            }
        } then: { [described, lookups] results, replica in
            var whole = described
            for ((place, lookup), (found, isLasting)) in zip(lookups, results) {
                whole[place].reading = found.reading
                guard !replica.state.journal.hasAnyChange(in: whole[place].id, after: index) else { continue }
                replica.state.summaries.complete(whole[place].id, with: found.summary)
                // The result is remembered only if the tables have the member's own changes. While the disk is full, a
                // lookup does not wait for those rows.
                guard isLasting, lookup.lastOwnChange <= replica.state.durableIndex else { continue }
                replica.state.summaries.remember(found.reading, from: lookup)
            }
            return .answer(whole)
        }
    }
}

/// What the state in memory says about one member's view of a conversation, from which their unread counts and last
/// message are found. The tables have the rest.
struct ReadingLookup: Sendable {
    let conversation: ConversationSnapshot
    let reader: ConversationReader
    private(set) var details: ReadingDetails?
    /// In a direct conversation, the ranges of seqs that have reached the user, if their blocking the other member has
    /// kept anything from them. Otherwise it is nil.
    private let unblocked: [SeqRange]?
    /// The last message, if the summary has it and it is not a reply. In a conversation with threads, that is all that
    /// the summary can tell.
    private var knownLast: Message?
    /// Whether the summary proves that no message will expire.
    private let isKnownToLast: Bool
    private let floor: UInt64
    /// The index of the log entry that last changed the member's settings or their read marks in threads, or a later
    /// index.
    let lastOwnChange: UInt64
    private let ignoresOwnChanges: Bool

    init(_ conversation: ConversationSnapshot, of state: ConversationState, for user: UserID, in replica: ReplicaView) {
        self.conversation = conversation
        reader = ConversationReader(of: state, for: user, in: replica)
        details = state.readingDetails(of: conversation)
        details?.revision = replica.revision(of: state, for: user)
        details?.scheduled = ScheduledCounts(replica.state.scheduledMessages(of: user), in: state.id)
        let memberships: [SeqRange] = conversation.type == .direct ? state.members.ranges(of: user) : []
        let end = reader.changesEnd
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

    /// Whether the member is shown every change of a message, which is not so after leaving or blocking.
    var seesAllChanges: Bool { unblocked == nil && reader.changesEnd == .max }

    /// Returns the member's counts and last message from the conversation's summary, or nil if that lacks something.
    func reading(in state: ConversationState) -> ReadingState? {
        guard seesAllChanges else { return nil }
        var reading = ReadingState(
            readSeq: unread.after, unread: 0, mentions: 0, lastMessage: nil, details: details)
        guard let first = reader.history.first, state.lastNumber > 0 else { return reading }
        guard let summary = state.summary, summary.lastSeq == conversation.lastSeq, !reader.hasReplies,
            let last = summary.last, !reader.hidden.contains(last.seq)
        else { return nil }
        guard first.after < last.seq else { return reading }
        // The summary knows of a hidden message only from the event that hid it, and an import makes no such event.
        guard reader.hidden.last ?? 0 <= unread.after else { return nil }
        guard reader.history.last?.contains(last.seq) == true, let count = summary.unread(after: unread.after) else {
            return nil
        }
        reading.unread = count
        reading.lastMessage = last
        return reading
    }

    /// A hash of everything that the member's counts and last message depend on, apart from the conversation's events
    /// and the time.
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

    /// Returns whether what is looked up now stays true until the next event, or until `version` changes.
    func isLasting(in store: any ChatStore) throws -> Bool {
        try seesAllChanges
            && (isKnownToLast || !store.hasExpiringMessages(in: conversation.id, partition: reader.partition))
    }

    /// Looks up the member's counts and last message in the tables. The returned summary has those findings that hold
    /// for all members, provided that its message is the conversation's newest.
    func reading(from store: any ChatStore, blocked: Set<UserID>) throws
        -> (reading: ReadingState, summary: ConversationSummary)
    {
        let counts = try store.unread(
            partition: reader.partition, conversation: conversation.id, by: reader.user, in: unread,
            hidden: reader.hidden,
            at: reader.time)
        // In a direct conversation both members follow every thread, so no reply is skipped.
        let isFiltered = reader.hasReplies && !reader.isDirect
        var reading = ReadingState(
            readSeq: unread.after, unread: counts.messages, mentions: counts.mentions,
            lastMessage: try knownLast
                ?? last(in: reader.history) { try store.lastMessage($0, isConcerning: isFiltered) },
            details: details)
        reading.mentions = try reader.mentions(counts.mentions, in: unread, without: blocked, in: store)
        if let unblocked {
            let last: Message? = try last(in: unblocked) { query in
                var query = query
                query.hidden = []
                return try store.page(query).messages.first?.message
            }
            reading.details?.activeAt = max(conversation.createdAt, last?.sentAt ?? 0)
        }
        if isFiltered, reading.lastMessage?.sentAt != details?.activeAt {
            var all = reader.newest(in: SeqRange(after: 0, through: conversation.lastSeq))
            all.hidden = []
            reading.details?.activeAt = max(conversation.createdAt, try store.lastConcerningTime(all) ?? 0)
        }
        if reader.hasReplies { reading.details?.threads = try store.threadCounts(for: reader, blocked: Array(blocked)) }
        let lastSeq = conversation.lastSeq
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
