internal import DequeModule

/// What a leader knows of one other member (Ongaro 2014, sections 3.5 and 10.2.1). Followers keep it for reachability.
struct RaftProgress: Sendable {
    enum Mode: Sendable, Equatable {
        /// It is unknown where the logs diverge, so one append is sent at a time. `awaiting`: it is in flight.
        case probing(awaiting: Bool)
        /// The logs match so far: appends follow each other without waiting.
        case replicating
    }

    let peer: RaftPeer
    var isVoter: Bool
    var isReachable = true
    /// Enough other followers confirmed the last entries first, and quickly.
    var isSpare = false
    /// Its last answer to a heartbeat came before a majority had answered.
    var isWitness = false
    /// The last index that the peer has confirmed in this term.
    private(set) var stored: UInt64 = 0
    /// The last that counts towards a commit: the same, unless the peer lacks state.
    private(set) var match: UInt64 = 0
    /// The first entry that the next append carries.
    private(set) var next: UInt64 = 1
    private(set) var mode = Mode.probing(awaiting: false)
    private(set) var inflight = Inflight()
    /// The load whose entries it waits for.
    var load: UInt64?
    /// When a message of this term last came from it.
    var heardAt: UInt64 = 0
    /// When it last confirmed, or when an append left while none was on its way, or when it was last asked again.
    var movedAt: UInt64 = 0
    /// The newest round of heartbeats that it has answered.
    var round: UInt64 = 0
    /// A heartbeat round and the index confirmed before it. Replies from then on must report at least that index.
    var check: (round: UInt64, match: UInt64)?

    var lacksState: Bool { match < stored }
    var canCommit: Bool { isReachable && !lacksState }

    /// A new leader first assumes that every peer has its whole log.
    mutating func reset(lastIndex: UInt64, now: UInt64) {
        (stored, match) = (0, 0)
        next = lastIndex + 1
        mode = .probing(awaiting: false)
        inflight.removeAll()
        load = nil
        heardAt = now
        movedAt = now
        round = 0
        isWitness = false
        check = nil
    }

    func canSend(_ options: RaftOptions) -> Bool {
        guard isReachable, load == nil else { return false }
        switch mode {
        case .probing(let awaiting): return !awaiting
        case .replicating:
            return inflight.count < options.maxInflightAppends && inflight.bytes < options.maxInflightBytes
        }
    }

    mutating func sent(through last: UInt64, bytes: Int, now: UInt64) {
        switch mode {
        case .probing:
            mode = .probing(awaiting: true)
            movedAt = now
        case .replicating:
            if inflight.count == 0 { movedAt = now }
            inflight.add(last: last, bytes: bytes)
            next = last + 1
        }
    }

    mutating func sentBase(now: UInt64) {
        inflight.removeAll()
        mode = .probing(awaiting: true)
        movedAt = now
    }

    /// Returns false if this was known.
    mutating func confirmed(through index: UInt64, now: UInt64) -> Bool {
        let isNews = index > match || mode != .replicating
        match = max(match, index)
        advance(through: index, now: now)
        return isNews
    }

    /// A confirmation from a peer that lacks state.
    mutating func stored(through index: UInt64, now: UInt64) {
        match = 0
        advance(through: index, now: now)
    }

    private mutating func advance(through index: UInt64, now: UInt64) {
        inflight.free(through: index)
        movedAt = now
        stored = max(stored, index)
        next = mode == .replicating ? max(next, stored + 1) : stored + 1
        mode = .replicating
    }

    /// The logs diverge at or before `next - 1`, so retry after `candidate`. Returns false for a stale rejection.
    mutating func rejected(tryAfter candidate: UInt64) -> Bool {
        let attempt = max(candidate, stored) + 1
        guard attempt < next else { return false }
        next = attempt
        mode = .probing(awaiting: false)
        inflight.removeAll()
        load = nil
        return true
    }

    /// What was on its way may be lost.
    mutating func probe() {
        if mode == .replicating { next = stored + 1 }
        mode = .probing(awaiting: false)
        inflight.removeAll()
        load = nil
    }

    /// Appends on their way, oldest first.
    struct Inflight: Sendable {
        private var appends: Deque<(last: UInt64, bytes: Int)> = []
        private(set) var bytes = 0
        var count: Int { appends.count }

        mutating func add(last: UInt64, bytes size: Int) {
            appends.append((last, size))
            bytes += size
        }

        mutating func free(through index: UInt64) {
            while let first = appends.first, first.last <= index {
                bytes -= first.bytes
                appends.removeFirst()
            }
        }

        mutating func removeAll() {
            appends.removeAll(keepingCapacity: true)
            bytes = 0
        }
    }
}
