internal import DequeModule

/// Collects the writes of an event, and holds back messages until the writes that they depend on are synced.
struct RaftOutbox: Sendable {
    enum Held: Sendable {
        case message(RaftMessage, to: RaftPeer)
        /// This peer's vote for itself.
        case selfVote(term: UInt64)
    }

    private var stagedHardState: RaftHardState?
    private var stagedTruncation: UInt64?
    private var stagedBase: RaftBase?
    private var stagedEntries: [RaftEntry] = []
    /// Issued and not yet synced, with the log's end at that time.
    private var outstanding: Deque<(ticket: UInt64, lastIndex: UInt64)> = []
    private var held: Deque<(ticket: UInt64, item: Held)> = []
    private(set) var lastTicket: UInt64 = 0
    /// All tickets up to this are synced.
    private(set) var syncedTicket: UInt64 = 0
    /// The ticket that holds the newest term and vote.
    private(set) var hardStateTicket: UInt64 = 0

    var isIdle: Bool { outstanding.isEmpty && !isStaged }
    private var isStaged: Bool {
        stagedHardState != nil || stagedTruncation != nil || stagedBase != nil || !stagedEntries.isEmpty
    }

    /// The first index that the staged write replaces, removes or appends. A new base replaces all entries, and counts as
    /// its own index.
    var firstStagedIndex: UInt64? { stagedBase?.index ?? stagedTruncation ?? stagedEntries.first?.index }

    mutating func stage(_ hardState: RaftHardState) {
        stagedHardState = hardState
        hardStateTicket = lastTicket + 1
    }

    mutating func stage(_ entries: [RaftEntry]) {
        if stagedEntries.isEmpty { stagedEntries = entries } else { stagedEntries += entries }
    }

    /// Comes before `stage(entries)` within one event: entries issued earlier may be among the removed.
    mutating func stageTruncation(from index: UInt64) {
        stagedTruncation = min(stagedTruncation ?? index, index)
        for position in outstanding.indices {
            outstanding[position].lastIndex = min(outstanding[position].lastIndex, index - 1)
        }
    }

    /// Alone in its event, apart from a new term. Earlier writes say nothing about the log that follows it.
    mutating func stageReset(to base: RaftBase) {
        stagedBase = base
        for position in outstanding.indices { outstanding[position].lastIndex = 0 }
    }

    /// After which ticket the log is synced through `index`, given that it is through `persisted`.
    func ticket(covering index: UInt64, persisted: UInt64) -> UInt64 {
        guard index > persisted else { return hardStateTicket }
        let first = outstanding.first { $0.lastIndex >= index }
        return max(hardStateTicket, first?.ticket ?? lastTicket + 1)
    }

    /// Sends as soon as `ticket` is synced.
    mutating func send(
        _ message: RaftMessage, to peer: RaftPeer, after ticket: UInt64, into actions: inout [RaftGroup.Action]
    ) {
        guard ticket > syncedTicket else {
            actions.append(.send(message, to: peer))
            return
        }
        // A later reply to the same peer replaces the earlier one, so repeated messages do not grow the queue.
        let position = held.firstIndex {
            guard $0.ticket == ticket, case .message(let old, peer) = $0.item else { return false }
            return Self.supersedes(message, old)
        }
        if let position {
            held[position].item = .message(message, to: peer)
            return
        }
        hold(.message(message, to: peer), after: ticket)
    }

    mutating func hold(_ item: Held, after ticket: UInt64) {
        // Ascending, so that the front is what can go first.
        var position = held.endIndex
        while position > held.startIndex, held[position - 1].ticket > ticket { position -= 1 }
        held.insert((ticket, item), at: position)
    }

    private static func supersedes(_ new: RaftMessage, _ old: RaftMessage) -> Bool {
        switch (new, old) {
        case (.appendReply(let a, true, let index, _), .appendReply(let b, true, let before, _)):
            a == b && index >= before
        case (.heartbeatReply(let a, let round, _), .heartbeatReply(let b, let before, _)): a == b && round >= before
        default: false
        }
    }

    /// A new term: nobody waits for answers of the old one.
    mutating func dropHeld() { held.removeAll(keepingCapacity: true) }

    /// Returns the last index that this ticket has synced, or nil if that is not news.
    mutating func persisted(ticket: UInt64) -> UInt64? {
        guard ticket > syncedTicket, ticket <= lastTicket else { return nil }
        syncedTicket = ticket
        var through: UInt64 = 0
        while let first = outstanding.first, first.ticket <= ticket {
            through = max(through, first.lastIndex)
            outstanding.removeFirst()
        }
        return through
    }

    /// The next message that may be sent. Skips a reply that the following one supersedes.
    mutating func nextReleased() -> Held? {
        while let first = held.popFirst(where: { $0.ticket <= syncedTicket }) {
            if let next = held.first, next.ticket <= syncedTicket, case .message(let old, let peer) = first.item,
                case .message(let new, peer) = next.item, Self.supersedes(new, old)
            {
                continue
            }
            return first.item
        }
        return nil
    }

    /// Turns what was staged during an event into one action.
    mutating func flush(lastIndex: UInt64, into actions: inout [RaftGroup.Action]) {
        guard isStaged else { return }
        lastTicket += 1
        outstanding.append((lastTicket, lastIndex))
        if let base = stagedBase.take() {
            actions.append(.reset(ticket: lastTicket, hardState: stagedHardState, base: base))
        } else {
            actions.append(
                .persist(
                    ticket: lastTicket, hardState: stagedHardState, truncateFrom: stagedTruncation,
                    entries: stagedEntries))
        }
        stagedHardState = nil
        stagedTruncation = nil
        stagedEntries = []
    }
}

extension Deque {
    fileprivate mutating func popFirst(where predicate: (Element) -> Bool) -> Element? {
        guard let first, predicate(first) else { return nil }
        return removeFirst()
    }
}
