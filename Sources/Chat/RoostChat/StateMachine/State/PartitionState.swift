package import RoostCore
package import RoostModel

/// The state machine of one partition: accounts, conversations, members, cursors. Every replica applies the log's
/// entries in order and decides each alike, from the state and the entry alone: no clock, no randomness, no order of a
/// hash table. Message bodies are in the log, not here.
///
/// What the caller owes it:
/// 1. Entries come once each, ascending by index, and only when committed; those without a command go to `pass`.
/// 2. `changes` are written together with `appliedIndex`, in order; after that, `stateDurable`.
/// 3. A `KnownMessages` knows at least the rows up to the last `stateDurable` index, and up to the restored index.
/// 4. The same holds for the `StateSource`, which has no rows of entries that this state has not applied.
///
/// Copies share their caches, so only one of them may be used after a change.
package struct PartitionState {
    package let partition: PartitionID
    /// From this node's configuration. Limits recorded in an entry take precedence.
    package private(set) var limits: StateLimits
    package internal(set) var appliedIndex: UInt64
    /// The term of the last entry applied; 0 after restoring until there is one.
    package internal(set) var appliedTerm: UInt64 = 0
    /// No applied entry above it is an event: see `Command.mayBeEvent`.
    package private(set) var lastEventIndex: UInt64
    /// The newest HLC stamp in the log up to `appliedIndex`, in microseconds.
    package internal(set) var lastStamp: Int64
    /// The `clockTime` of the entry that is being applied, or else of the last one.
    private(set) var entryClockTime: Int64?

    /// Nil if everything is in memory.
    let source: (any StateSource)?
    /// Grows by what it costs to load rows from there.
    package var rowsRead: Int { source?.rowsRead ?? 0 }
    let users = RowCache<UserID, AccountState>()
    let conversations = RowCache<ConversationID, ConversationState>()
    let memberships = RowCache<UserID, Memberships>()
    let quotas = RowCache<UserID, Quota>()
    /// The tables have the rows of all entries up to this one.
    var durableIndex: UInt64
    /// The last entry whose effect may be in the tables only.
    var forgottenIndex: UInt64 = 0
    /// Heavy conversations that are to be evicted, in their order.
    var leaving: [LeavingConversation] = []
    /// Conversations with new members whom the tables lack, and the entry that added the last one.
    var unwrittenJoins: [ConversationID: UInt64] = [:]
    /// Removed devices whose cursors the tables still have, ascending by index.
    var unwrittenDrops: [(index: UInt64, devices: DroppedDevices)] = []

    package internal(set) var accountCount = 0
    package internal(set) var conversationCount = 0
    /// Deleted accounts whose conversations are not cleaned up yet.
    package internal(set) var cleanups: [UserID: AccountCleanup] = [:]
    /// What features keep in memory.
    var resident: ResidentTables
    /// When the newest message here was sent: every later one is sent later.
    package internal(set) var lastSentAt: Int64 = 0
    var sendOrders = SendOrderTable()
    var pending = PendingMessages()
    let journal: ChangeJournal
    var news: NewsJournal
    let badges: BadgeCache

    /// With a `source`, the snapshot's accounts and conversations are not needed.
    package init(
        partition: PartitionID, limits: StateLimits, restoring snapshot: StateSnapshot = .init(),
        source: (any StateSource)? = nil
    ) {
        self.source = source
        durableIndex = snapshot.appliedIndex
        self.partition = partition
        self.limits = limits
        appliedIndex = snapshot.appliedIndex
        lastEventIndex = snapshot.appliedIndex
        lastStamp = snapshot.lastStamp
        resident = snapshot.resident
        journal = ChangeJournal(after: snapshot.appliedIndex, at: snapshot.lastStamp, capacity: limits.journalCapacity)
        news = NewsJournal(after: snapshot.appliedIndex, capacity: limits.journalCapacity)
        badges = BadgeCache(capacity: limits.journalCapacity / 2)
        restore(snapshot)
    }

    /// Decides the entry at `index`. An entry at or below `appliedIndex` is passed over without a result.
    package mutating func apply(
        index: UInt64, term: UInt64, _ stamped: StampedCommand, known: some KnownMessages,
        into output: inout ApplyOutput
    ) {
        guard index > appliedIndex else { return }
        pass(index: index, term: term)
        lastStamp = max(lastStamp, stamped.stamp)
        entryClockTime = stamped.clockTime
        if stamped.command.mayBeEvent { lastEventIndex = index }
        expireSendOrders(into: &output)
        let own = limits
        defer { limits = own }
        if let given = stamped.limits { limits = own.with(given) }
        if let call = stamped.call, let answer = answer(toCalled: call, stamped.command) {
            return output.results.append((index, answer))
        }
        let firstChange: Int = output.changes.count
        let firstNews = output.news.count
        let result =
            switch stamped.command {
            case .send(let command): send(command, index: index, stamp: stamped.stamp, known: known, into: &output)
            case .other(let command) where isIDUsed(by: command.plannedSend, before: index, known: known):
                CommandResult.rejected(.idReused)
            case .other(let command): command.apply(to: &self, stamp: stamped.stamp, into: &output)
            }
        journal.note(output.changes, from: firstChange, at: lastStamp)
        for place in firstNews..<output.news.count {
            journal.noteDescription(of: output.news[place].conversation, for: output.news[place].users)
        }
        if let call = stamped.call { noteAnswer(result, to: call, index: index, into: &output) }
        output.results.append((index, result))
    }

    /// Notes an entry that carries no command: a term's first entry, a configuration.
    package mutating func pass(index: UInt64, term: UInt64) {
        guard index > appliedIndex else { return }
        appliedIndex = index
        appliedTerm = term
        journal.begin(index, term: term)
        (users.index, conversations.index, quotas.index) = (index, index, index)
    }

    /// The leader's early check against the applied state. Returns the answer if no entry is needed, otherwise nil. A
    /// refusal is valid only as of `appliedIndex`: an unapplied entry may be an earlier attempt of the same command, so
    /// the caller should append while there are any. `now` is the time by which the entry would go, in microseconds.
    package func rejection(
        of command: Command, call: CallIdentity? = nil, known: some KnownMessages, at now: Int64? = nil
    ) -> CommandResult? {
        if let call {
            if let answer = answer(toCalled: call, command) { return answer }
            // Only the log may refuse a new call, because a duplicate could be in flight. Device registrations are the
            // exception: they can be refused often, and a late success is harmless.
            guard command.as(RegisterDeviceCommand.self) != nil else { return nil }
        }
        return switch command {
        case .send(let command): answer(to: command, known: known, at: now ?? time)
        case .other(let command): command.earlyAnswer(in: self, at: now ?? time)
        }
    }

    /// Whether messages of these conversations, or of any, are not in the tables yet.
    package func hasPendingMessages(in conversations: [ConversationID]?) -> Bool {
        guard let conversations else { return pending.count > 0 }
        return pending.contains(where: Set(conversations).contains)
    }

    private mutating func expireSendOrders(into output: inout ApplyOutput) {
        guard appliedIndex > limits.sendOrderLifetime else { return }
        while let row = sendOrders.expire(before: appliedIndex - limits.sendOrderLifetime) {
            output.changes.append(.sendOrderExpired(session: row.session, conversation: row.conversation))
        }
    }
}
