internal import RoostChat
internal import RoostCore
import RoostModel
internal import RoostProtocol

/// Sends presence updates to subscribed sessions, at the lowest priority.
extension Node {
    /// How long changes are batched, in nanoseconds.
    private static let presenceTick: UInt64 = 50_000_000
    /// Frames per tick, in total and per session, so that messages go first when a thousand users connect at once.
    private static let framesATick = 2_000
    private static let framesASession = 64
    /// Sessions looked at in one tick.
    private static let sessionsATick = 2_000
    /// Users in one read.
    private static let usersARead = 500

    static func presenceWatch(_ configuration: ClusterConfig, now: UInt64) -> PresenceWatch {
        var limits = PresenceWatchLimits()
        limits.debounce = UInt64(configuration.timing.presenceDebounceMilliseconds) * 1_000_000
        return PresenceWatch(limits: limits, now: now, settles: 5_000_000_000)
    }

    // MARK: Who is online

    /// A device of the user came or went.
    func presenceChanged(_ user: UserID, isGone: Bool = false) {
        if isGone { watch.gone(user, now: context.clock.now()) }
        guard watch.isWatched(user) else { return }
        watch.changed(user, isOnline: !presence.sessions(of: user).isEmpty, now: context.clock.now())
        scheduleWatch()
    }

    /// A node came or went.
    func presenceReread() {
        watch.manyGone(now: context.clock.now())
        for user in watch.watchedUsers { presenceChanged(user) }
    }

    // MARK: Who may watch whom

    /// Those of `users` whose presence the user may see, as the leaders say; nil if that can't be known.
    /// `blocking` are those whom the user could see, had they not blocked the user.
    func contacts(
        of user: UserID, among users: [UserID],
        _ completion: @escaping @Sendable (_ contacts: [UserID]?, _ blocking: [UserID]) -> Void
    ) {
        acquaintances(of: user, among: users) { [weak self] found in
            guard let found, let self else { return completion(nil, []) }
            self.onCore { node in
                node.leaveOutBlocking(user, among: found) { completion($0, Set(found).subtracting($0 ?? []).sorted()) }
            }
        }
    }

    /// Those who share a conversation with the user in which they have written.
    private func acquaintances(
        of user: UserID, among users: [UserID], _ completion: @escaping @Sendable ([UserID]?) -> Void
    ) {
        let others = users.filter { $0 != user }
        let own = users.filter { $0 == user }
        guard !others.isEmpty else { return completion(own) }
        let read = ContactsRead(of: user, among: others)
        readAll({ _ in read.request }) { answers in
            var found = Set(own)
            var isWhole = true
            for answer in answers {
                if case .success(let some) = read.result(answer) { found.formUnion(some) } else { isWhole = false }
            }
            completion(isWhole || found.count == Set(users).count ? found.sorted() : nil)
        }
    }

    /// Removes those who have blocked the user. A block is stored in the account, so it applies in groups too.
    private func leaveOutBlocking(
        _ user: UserID, among users: [UserID], _ completion: @escaping @Sendable ([UserID]?) -> Void
    ) {
        guard users.contains(where: { $0 != user }) else { return completion(users) }
        let count = partitionCount
        let asked = Dictionary(grouping: users) { PartitionID(of: $0.uuid, count: count) }
        readAll({ WelcomesRead(by: asked[$0] ?? [], of: user).request }) { answers in
            var blocking: Set<UserID> = []
            for (index, answer) in answers.enumerated() {
                let partition = PartitionID(UInt16(index))
                guard let users = asked[partition] else { continue }
                guard case .success(let found) = WelcomesRead(by: users, of: user).result(answer) else {
                    return completion(nil)
                }
                blocking.formUnion(found.lazy.filter(\.isBlocked).map(\.user))
            }
            completion(users.filter { !blocking.contains($0) })
        }
    }

    /// Answers from the local replica. Nil if there is none, or the account is not in memory.
    private func blocks(_ user: UserID, _ other: UserID) -> Bool? {
        partitions[PartitionID(of: user.uuid, count: partitionCount)]?.onCore { partition in
            guard partition.state.isCached(account: user) else { return nil }
            return partition.state.account(user).map { Welcome($0, of: other).isBlocked }
        }
    }

    /// Like `contacts`, for users who are already watched. Trusts local replicas, and asks leaders only about the rest.
    func stillContacts(
        of user: UserID, among users: [UserID], _ completion: @escaping @Sendable ([UserID]?) -> Void
    ) {
        var left = users.filter { $0 != user }
        for partition in sortedPartitions where !left.isEmpty {
            let found = Set(
                partition.onCore { [left] in
                    $0.state.loadFewMemberships(of: user) ? $0.state.contacts(of: user, among: left) : []
                })
            left.removeAll { found.contains($0) }
        }
        let known = Set(users).subtracting(left)
        acquaintances(of: user, among: left) { [weak self] found in
            guard let found, let self else { return completion(nil) }
            self.onCore { node in
                let all = known.union(found).sorted()
                let welcoming = all.filter { node.blocks($0, user) == false }
                node.leaveOutBlocking(user, among: all.filter { node.blocks($0, user) == nil }) { others in
                    completion(others.map { (welcoming + $0).sorted() })
                }
            }
        }
    }

    /// False if the node's subscription limit is reached.
    func startWatching(_ slot: UInt32, _ users: [UserID]) -> Bool {
        guard sessions[slot] != nil else { return true }
        let taken = watch.subscribe(slot, to: users, now: context.clock.now()) { user in
            !presence.sessions(of: user).isEmpty
        }
        scheduleWatch()
        return taken
    }

    func stopWatching(_ slot: UInt32, _ users: [UserID]) {
        watch.revoke(users, from: slot)
        scheduleWatch()
    }

    // MARK: Telling

    private func scheduleWatch() {
        guard let next = watch.hasReady ? context.clock.now() + Self.presenceTick : watch.nextDue else { return }
        watchAlarm.set(next, context.clock) { [weak self] in
            self?.onCore {
                $0.watchAlarm.hasRung()
                $0.tellPresence()
            }
        }
    }

    private func tellPresence() {
        let now = context.clock.now()
        watch.settle(now: now)
        var room = Self.framesATick
        var asks: [UserID] = []
        for _ in 0..<min(watch.readyCount, Self.sessionsATick) where room > 0 {
            guard let slot = watch.nextReady() else { break }
            guard let session = sessions[slot]?.session, session.onCore({ $0.hasRoomForPresence }) else {
                watch.postpone(slot)
                continue
            }
            let frames = watch.take(slot, limit: min(room, Self.framesASession), now: now, asks: &asks)
                .map(PresenceFrame.init)
            room -= frames.count
            if !frames.isEmpty { session.onCore { $0.tell(frames) } }
        }
        readLastSeen(asks)
        scheduleWatch()
    }

    /// If the read fails, the time is omitted.
    private func readLastSeen(_ users: [UserID]) {
        var byPartition: [PartitionID: [UserID]] = [:]
        for user in users { byPartition[PartitionID(of: user.uuid, count: partitionCount), default: []].append(user) }
        for (partition, users) in byPartition.sorted(by: { $0.key < $1.key }) {
            var rest = users[...]
            while !rest.isEmpty {
                let some = Array(rest.prefix(Self.usersARead))
                rest = rest.dropFirst(some.count)
                ask(LastSeenRead(of: some), of: partition) { [weak self] answer in
                    self?.onCore { $0.lastSeenRead(some, answer) }
                }
            }
        }
    }

    private func lastSeenRead(_ users: [UserID], _ answer: Result<[UserLastSeen], Rejection>) {
        var times: [UserID: Int64] = [:]
        if case .success(let found) = answer {
            for entry in found where !entry.isHidden {
                times[entry.user] = entry.devices.map { device in
                    presence.lastOnline(user: entry.user, device: device.device) ?? device.seenAt
                }.max()
            }
        }
        let now = context.clock.now()
        for user in users { watch.seen(user, times[user], now: now) }
        scheduleWatch()
    }
}
