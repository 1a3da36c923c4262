internal import DequeModule

/// Bounds and times of a `PresenceWatch`; nanoseconds.
package struct PresenceWatchLimits: Sendable, Equatable {
    /// A user who returns within this time, such as a phone changing networks, is not reported as offline.
    package var debounce: UInt64 = 3_000_000_000
    /// How many recently disconnected users are remembered, watched or not.
    package var gone = 65_536
    /// The most pairs of a session and a user whom it watches, on the whole node. They take some 100 MB. Further
    /// subscriptions get `rate_limited`.
    package var subscriptions = 1_000_000
    /// How long a last-seen time is cached. Hiding it takes effect within this time.
    package var seenLifetime: UInt64 = 1_000_000_000
    package init() {}
}

/// Tracks whom each local session watches and what it still has to be told. A pure machine: presence changes go in, and
/// frames come out of `take` when a socket has room.
///
/// It queues users, not frames, and reports their state at the time of sending. A user who comes and goes costs a slow
/// session one frame at most, and no state is sent twice in a row.
///
/// The shell must call:
/// 1. `changed` when a watched user's device connects or disconnects anywhere, `gone` for every disconnect, and
///    `manyGone` when a whole node is lost.
/// 2. `settle` at `nextDue`.
/// 3. While `hasReady`: `take` for each slot from `nextReady`, or `postpone` if its socket is busy.
/// 4. `seen` for each user that `take` asks about, even if the time is unknown.
package struct PresenceWatch: Sendable {
    package let limits: PresenceWatchLimits
    /// Until this time the node may not know who is connected elsewhere.
    private var knowsAll: UInt64
    private var watched: [UserID: Watched] = [:]
    private var subscribers: [UInt32: Subscriber] = [:]
    /// Sessions with something to be told.
    private var ready = UniqueQueue<UInt32>()
    /// In the order of their time, since all wait equally long; one whose user came back meanwhile counts no more.
    private var dues: Deque<(at: UInt64, user: UserID)> = []
    /// Who went within the debounce, and when.
    private var left: [UserID: UInt64] = [:]
    private var leavings: Deque<(at: UInt64, user: UserID)> = []
    /// The users whom each session is about to watch, if it may.
    private var expected: [UInt32: [UserID]] = [:]
    private var expectedCount = 0
    /// Pairs of a session and a user.
    package private(set) var subscriptions = 0

    struct Watched: Sendable {
        /// Ascending.
        var sessions: ContiguousArray<UInt32> = []
        /// How many sessions are about to watch the user.
        var expectations: Int32 = 0
        /// As the presence table has it.
        var isOnline: Bool
        /// The debounced state. Nil if not known yet.
        var counts: Bool?
        /// When the debounce ends.
        var due: UInt64?
        var lastSeen: Int64?
        /// When that was read.
        var readAt: UInt64?
        var isAsked = false
        /// The time has changed since it was asked for, so the answer may be old.
        var isAnswerOld = false
        var isQuiet: Bool = false

        var isWanted: Bool { !sessions.isEmpty || expectations > 0 }
    }

    enum Told: Sendable, Equatable {
        case nothing, online
        case offline(lastSeen: Int64?)

        var isOnline: Bool? { self == .nothing ? nil : self == .online }
    }

    struct Subscriber: Sendable {
        /// What was told last.
        var told: [UserID: Told] = [:]
        /// These users were in their quiet time when they were last reported.
        var quiet: Set<UserID> = []
        var waiting = UniqueQueue<UserID>()
        /// The session may no longer watch these users, and has yet to be told that they are offline.
        var endings: [(user: UserID, told: Told)] = []
        var hasSomething: Bool { !waiting.isEmpty || !endings.isEmpty }
    }

    /// - Parameter settles: for how long after its start a node may not know who is connected elsewhere, nanoseconds.
    package init(limits: PresenceWatchLimits = .init(), now: UInt64 = 0, settles: UInt64 = 0) {
        self.limits = limits
        knowsAll = now + settles
    }

    package func isWatched(_ user: UserID) -> Bool { watched[user] != nil }
    /// Ascending.
    package var watchedUsers: [UserID] { watched.keys.sorted() }
    package func users(of slot: UInt32) -> [UserID] { subscribers[slot]?.told.keys.sorted() ?? [] }

    // MARK: Who watches whom

    /// Begins to follow users while it is checked whether a session may watch them, so that their details can be read in
    /// the same round. The session is told nothing of them before `subscribe`. Does nothing if there is no room.
    /// - Returns: the users whose details nobody is reading yet. The caller must read them, and call `seen` for each.
    package mutating func expect(_ users: [UserID], by slot: UInt32, now: UInt64, isOnline: (UserID) -> Bool)
        -> [UserID]
    {
        endExpecting(by: slot)
        guard subscriptions + expectedCount + users.count <= limits.subscriptions else { return [] }
        expected[slot] = users
        expectedCount += users.count
        return users.filter { user in
            var state = watched[user] ?? begin(user, isOnline: isOnline(user), now: now)
            let asks = !state.isAsked
            state.expectations += 1
            state.isAsked = true
            watched[user] = state
            return asks
        }
    }

    package mutating func endExpecting(by slot: UInt32) {
        for user in expected.removeValue(forKey: slot) ?? [] {
            expectedCount -= 1
            watched[user]?.expectations -= 1
            forgetIfUnwanted(user)
        }
    }

    private mutating func forgetIfUnwanted(_ user: UserID) {
        if watched[user]?.isWanted == false { watched[user] = nil }
    }

    /// Whether the user's details have been doubted since they were asked for, so that the result may be old.
    package func isDoubted(_ user: UserID) -> Bool { watched[user]?.isAnswerOld == true }

    /// Replaces what a session watches. Those that stay are not told again. False, and nothing changes, where there is
    /// no room for so many.
    /// - Parameters:
    ///   - refused: users whom the session wants to watch, and may not. They are revoked if it has watched them.
    ///   - isOnline: as the presence table has it; asked of those who were not watched before.
    package mutating func subscribe(
        _ slot: UInt32, to users: [UserID], refusing refused: [UserID] = [], now: UInt64, isOnline: (UserID) -> Bool
    ) -> Bool {
        let wanted = Set(users)
        let former = subscribers[slot]
        guard subscriptions - (former?.told.count ?? 0) + wanted.count <= limits.subscriptions else { return false }
        revoke(refused, from: slot)
        for user in former?.told.keys.sorted() ?? [] where !wanted.contains(user) { leave(user, slot) }
        var subscriber = subscribers[slot] ?? Subscriber()
        let ended = Dictionary(subscriber.endings) { $1 }
        subscriber.endings.removeAll { !refused.contains($0.user) }
        for user in wanted.sorted() where subscriber.told[user] == nil {
            subscriber.told[user] = ended[user] ?? .nothing
            subscriptions += 1
            join(user, slot, isOnline: isOnline, now: now)
            subscriber.waiting.append(user)
        }
        subscribers[slot] = subscriber.told.isEmpty && !subscriber.hasSomething ? nil : subscriber
        if subscriber.hasSomething { ready.append(slot) } else { ready.remove(slot) }
        return true
    }

    /// Stops watching these users. They are reported as offline, without a time, unless that was the last report.
    package mutating func revoke(_ users: [UserID], from slot: UInt32) {
        for user in users.sorted() {
            guard let told = subscribers[slot]?.told[user] else { continue }
            if told != .offline(lastSeen: nil) || isQuiet(user, for: slot) {
                subscribers[slot]?.endings.append((user, told))
            }
            leave(user, slot)
        }
        guard let subscriber = subscribers[slot] else { return }
        if subscriber.hasSomething { ready.append(slot) } else { ready.remove(slot) }
        if subscriber.told.isEmpty, !subscriber.hasSomething { subscribers[slot] = nil }
    }

    /// The session is gone.
    package mutating func end(_ slot: UInt32) {
        endExpecting(by: slot)
        for user in subscribers[slot]?.told.keys.sorted() ?? [] { leave(user, slot) }
        subscribers[slot] = nil
        ready.remove(slot)
    }

    private mutating func join(_ user: UserID, _ slot: UInt32, isOnline: (UserID) -> Bool, now: UInt64) {
        if watched[user] == nil { watched[user] = begin(user, isOnline: isOnline(user), now: now) }
        guard let place = watched[user]?.sessions.place(of: slot) else { return }
        watched[user]?.sessions.insert(slot, at: place)
    }

    private mutating func begin(_ user: UserID, isOnline: Bool, now: UInt64) -> Watched {
        if isOnline { return Watched(isOnline: true, counts: true) }
        // Wait before reporting offline: the user may be changing networks, or this node may not know yet where they
        // are.
        var due = left[user].map { $0 + limits.debounce } ?? 0
        if now < knowsAll { due = max(due, now + limits.debounce) }
        guard due > now else { return Watched(isOnline: false, counts: false) }
        // Not before what waits already: the queue is in the order of time.
        due = max(due, dues.last?.at ?? 0)
        dues.append((due, user))
        return Watched(isOnline: false, counts: nil, due: due)
    }

    private mutating func leave(_ user: UserID, _ slot: UInt32) {
        guard subscribers[slot]?.told.removeValue(forKey: user) != nil else { return }
        subscribers[slot]?.waiting.remove(user)
        subscribers[slot]?.quiet.remove(user)
        subscriptions -= 1
        guard let place = watched[user]?.sessions.place(of: slot), place < watched[user]?.sessions.count ?? 0 else {
            return
        }
        watched[user]?.sessions.remove(at: place)
        forgetIfUnwanted(user)
    }

    // MARK: Who is online

    /// What the presence table says of a user now.
    package mutating func changed(_ user: UserID, isOnline: Bool, now: UInt64) {
        guard var state = watched[user], state.isOnline != isOnline else { return }
        state.isOnline = isOnline
        if isOnline {
            state.due = nil
            let isNews = state.counts != true
            state.counts = true
            watched[user] = state
            if isNews { tell(state.sessions, of: user) }
        } else {
            let due = max(now + limits.debounce, dues.last?.at ?? 0)
            state.due = due
            state.readAt = nil
            watched[user] = state
            dues.append((due, user))
        }
    }

    /// Has the user's last-seen time read again, and reported if it differs.
    package mutating func doubtLastSeen(of user: UserID) {
        guard let state = watched[user] else { return }
        watched[user]?.readAt = nil
        watched[user]?.isAnswerOld = state.isAsked
        if state.counts == false { tell(state.sessions, of: user) }
    }

    package mutating func changed(_ user: UserID, isQuiet: Bool) {
        guard let state = watched[user], state.isQuiet != isQuiet else { return }
        watched[user]?.isQuiet = isQuiet
        tell(state.sessions, of: user)
    }

    /// Whether the last frame about the user that `take` has returned for this session calls them quiet.
    package func isQuiet(_ user: UserID, for slot: UInt32) -> Bool { subscribers[slot]?.quiet.contains(user) == true }

    /// A device of a user went.
    package mutating func gone(_ user: UserID, now: UInt64) {
        forgetLeavings(now: now)
        left[user] = now
        leavings.append((now, user))
        if leavings.count > limits.gone { forgetFirstLeaving() }
    }

    /// All devices at some node went at once.
    package mutating func manyGone(now: UInt64) { knowsAll = max(knowsAll, now + limits.debounce) }

    private mutating func forgetLeavings(now: UInt64) {
        while let first = leavings.first, first.at + limits.debounce <= now { forgetFirstLeaving() }
    }

    private mutating func forgetFirstLeaving() {
        let (at, user) = leavings.removeFirst()
        if left[user] == at { left[user] = nil }
    }

    /// When `settle` is due; nil if nobody has gone.
    package var nextDue: UInt64? { dues.first?.at }

    /// Those who have been away for long enough count as offline.
    package mutating func settle(now: UInt64) {
        while let (at, user) = dues.first, at <= now {
            dues.removeFirst()
            guard let state = watched[user], state.due == at else { continue }
            watched[user]?.due = nil
            watched[user]?.counts = false
            tell(state.sessions, of: user)
        }
    }

    private mutating func tell(_ sessions: ContiguousArray<UInt32>, of user: UserID) {
        for slot in sessions {
            subscribers[slot]?.waiting.append(user)
            ready.append(slot)
        }
    }

    // MARK: Telling

    package var hasReady: Bool { !ready.isEmpty }
    package var readyCount: Int { ready.count }

    /// The next session with something to be told; it is to be given back by `take` or `postpone`.
    package mutating func nextReady() -> UInt32? { ready.popFirst() }

    /// Moves the session to the back of the queue.
    package mutating func postpone(_ slot: UInt32) {
        if subscribers[slot]?.hasSomething == true { ready.append(slot) }
    }

    /// Returns up to `limit` frames for a session. Adds users whose last-seen time is needed first to `asks`.
    package mutating func take(
        _ slot: UInt32, limit: Int, now: UInt64, asks: inout [UserID]
    ) -> [(user: UserID, status: PresenceStatus)] {
        guard var subscriber = subscribers[slot] else { return [] }
        subscribers[slot] = nil  // So that it has one owner while it changes.
        var frames: [(user: UserID, status: PresenceStatus)] = []
        while frames.count < limit, let user = subscriber.endings.popLast()?.user {
            frames.append((user, .offline(lastSeen: nil)))
        }
        var unread: [UserID] = []
        while frames.count < limit, unread.count < limit, let user = subscriber.waiting.popFirst() {
            guard let state = watched[user], let counts = state.counts else { continue }
            guard counts || state.readAt.map({ now < $0 + limits.seenLifetime }) == true else {
                unread.append(user)
                if !state.isAsked {
                    watched[user]?.isAsked = true
                    asks.append(user)
                }
                continue
            }
            let told: Told = counts ? .online : .offline(lastSeen: state.lastSeen)
            guard subscriber.told[user] != told || subscriber.quiet.contains(user) != state.isQuiet else { continue }
            frames.append((user, counts ? .online : .offline(lastSeen: state.lastSeen)))
            subscriber.told[user] = told
            if state.isQuiet { subscriber.quiet.insert(user) } else { subscriber.quiet.remove(user) }
        }
        for user in unread { subscriber.waiting.append(user) }
        if subscriber.hasSomething { ready.append(slot) }
        if subscriber.hasSomething || !subscriber.told.isEmpty { subscribers[slot] = subscriber }
        return frames
    }

    /// When a user was online last, as of `now`; nil if that is not known, or not for others.
    package mutating func seen(_ user: UserID, _ lastSeen: Int64?, now: UInt64) {
        guard let state = watched[user] else { return }
        watched[user]?.lastSeen = lastSeen
        watched[user]?.readAt = state.isAnswerOld ? nil : now
        watched[user]?.isAnswerOld = false
        watched[user]?.isAsked = false
    }
}

extension ContiguousArray<UInt32> {
    /// Where `slot` is or belongs, in an ascending array.
    fileprivate func place(of slot: UInt32) -> Int {
        var low = 0
        var high = count
        while low < high {
            let middle = (low + high) / 2
            if self[middle] < slot { low = middle + 1 } else { high = middle }
        }
        return low
    }
}

extension PresenceWatch {
    /// What must hold between events; empty if it does. It walks everything.
    package func checkInvariants() -> [String] {
        var broken: [String] = []
        var pairs = 0
        for slot in subscribers.keys.sorted() {
            guard let subscriber = subscribers[slot] else { continue }
            pairs += subscriber.told.count
            if subscriber.hasSomething != ready.contains(slot) { broken.append("\(slot): ready or not") }
            if subscriber.told.isEmpty, !subscriber.hasSomething { broken.append("\(slot): watches nobody") }
            if subscriber.waiting.count > subscriber.told.count { broken.append("\(slot): waits for too many") }
            for (user, told) in subscriber.told.sorted(by: { $0.key < $1.key }) {
                guard let state = watched[user] else {
                    broken.append("\(slot): \(user) is not watched")
                    continue
                }
                if !state.sessions.contains(slot) { broken.append("\(slot): not among those who watch \(user)") }
                if let counts = state.counts, told.isOnline != counts, !subscriber.waiting.contains(user) {
                    broken.append("\(slot): will not be told of \(user)")
                }
            }
        }
        for user in watchedUsers {
            guard let state = watched[user] else { continue }
            pairs -= state.sessions.count
            if !state.isWanted { broken.append("\(user): watched by nobody") }
            if zip(state.sessions, state.sessions.dropFirst()).contains(where: { $0 >= $1 }) {
                broken.append("\(user): sessions out of order")
            }
            if state.isOnline, state.counts != true || state.due != nil { broken.append("\(user): online or not") }
            if !state.isOnline, (state.counts != false) != (state.due != nil) {
                broken.append("\(user): never offline")
            }
        }
        if pairs != 0 { broken.append("\(pairs) subscriptions on one side only") }
        if leavings.count > limits.gone || left.count > leavings.count {
            broken.append("too many remembered to be gone")
        }
        if subscriptions > limits.subscriptions { broken.append("too many subscriptions") }
        return broken
    }
}
