import RoostChat
import RoostCore
import RoostProtocol

/// Tells devices when the users whom they watch come and go, at the lowest priority. `User` checks who may.
final class Watchers: NodePart {
    /// How long changes are batched, in nanoseconds.
    private static let presenceTick: UInt64 = 50_000_000
    /// Frames per tick, in total and per session, so that messages go first when a thousand users connect at once.
    private static let framesATick = 2_000
    private static let framesASession = 64
    /// Sessions looked at in one tick.
    private static let sessionsATick = 2_000
    /// Users in one read.
    private static let usersARead = 500

    let life: NodeLife
    private let users: Users
    private let gossip: Gossip
    private let leaders: LeaderCalls
    private(set) var watch: PresenceWatch
    private var alarm = Alarm()
    /// When to ask again whether a watched user is quiet, on the node's clock. Only users with a rule are listed.
    private var quietChecks: [UserID: UInt64] = [:]

    /// The last-seen times of these users could not be read, and are asked for again.
    private var unseen: Set<UserID> = []

    init(_ life: NodeLife, _ users: Users, _ gossip: Gossip, _ leaders: LeaderCalls) {
        self.life = life
        self.users = users
        self.gossip = gossip
        self.leaders = leaders
        var limits = PresenceWatchLimits()
        limits.debounce = UInt64(life.context.configuration.timing.presenceDebounceMilliseconds) * 1_000_000
        watch = PresenceWatch(limits: limits, now: life.context.clock.now(), settles: 5_000_000_000)
    }

    static func of(_ node: isolated Node) -> Watchers { node.watchers }

    /// False if the node's subscription limit is reached.
    func subscribe(_ slot: UInt32, to watched: [UserID], refusing refused: [UserID]) -> Bool {
        let new: [UserID] = watched.filter { !watch.isWatched($0) }
        defer {
            readQuiet(of: new)
            scheduleTelling()
        }
        return watch.subscribe(slot, to: watched, refusing: refused, now: now, isOnline: isOnline)
    }

    func end(_ slot: UInt32) { watch.end(slot) }
    func stop() { alarm.cancel() }

    // MARK: Who is online

    private func isOnline(_ user: UserID) -> Bool { !gossip.presence.sessions(of: user).isEmpty }

    /// A device of the user came or went.
    func changed(_ user: UserID, isGone: Bool = false) {
        if isGone { watch.gone(user, now: now) }
        guard watch.isWatched(user) else { return }
        watch.changed(user, isOnline: isOnline(user), now: now)
        scheduleTelling()
    }

    /// A device of the user was connected too briefly for this node to see it.
    func visited(_ user: UserID) {
        watch.doubtLastSeen(of: user)
        scheduleTelling()
    }

    /// A node came or went.
    func reread() {
        watch.manyGone(now: now)
        for user in watch.watchedUsers { changed(user) }
    }

    /// These users may have changed their quiet time, or whether they show when they were last seen.
    func readAgain(_ users: [UserID]) {
        readQuiet(of: users)
        for user in users { watch.doubtLastSeen(of: user) }
        scheduleTelling()
    }

    // MARK: Who is quiet

    /// Call this once a second. News of a change can be lost, so everybody is looked up again now and then.
    func tick(second: UInt64) {
        if !unseen.isEmpty { readAgain(exchange(&unseen, with: []).sorted()) }
        let now: UInt64 = now
        let period: Int = max(1, configuration.timing.presenceRecheckSeconds)
        readQuiet(
            of: second % UInt64(period) == 0 ? watch.watchedUsers : quietChecks.filter { $1 <= now }.keys.sorted())
    }

    func readQuiet(of users: [UserID]) {
        guard !users.isEmpty else { return }
        for user in users { quietChecks[user] = nil }
        for (_, some) in batches(of: users.filter(watch.isWatched)) {
            leaders.ask(QuietRead(of: some), callback { $0.quietRead(some, $1) })
        }
    }

    private func quietRead(_ users: [UserID], _ answer: Result<[QuietRead.Found], Rejection>) {
        guard case .success(let found) = answer else {
            for user in users { quietChecks[user] = now }
            return
        }
        for entry in found { quietChecks[entry.user] = now &+ UInt64(clamping: entry.lifetime) &* 1_000 }
        let quiet = Set(found.filter(\.isQuiet).map(\.user))
        for user in users { watch.changed(user, isQuiet: quiet.contains(user)) }
        scheduleTelling()
    }

    private func batches(of users: [UserID]) -> [(PartitionID, [UserID])] {
        Dictionary(grouping: users, by: context.partition).sorted { $0.key < $1.key }.flatMap { partition, users in
            users.chunks(of: Self.usersARead).map { (partition, $0) }
        }
    }

    // MARK: Telling

    private func scheduleTelling() {
        guard let next = watch.hasReady ? now + Self.presenceTick : watch.nextDue else { return }
        alarm.set(next, context.clock, callback { $0.tell() })
    }

    private func tell() {
        alarm.hasRung()
        let now = now
        watch.settle(now: now)
        var room = Self.framesATick
        var asks: [UserID] = []
        for _ in 0..<min(watch.readyCount, Self.sessionsATick) where room > 0 {
            guard let slot = watch.nextReady() else { break }
            guard let device = users.device(slot), device.onCore({ $0.hasRoomForPresence }) else {
                watch.postpone(slot)
                continue
            }
            let frames = watch.take(slot, limit: min(room, Self.framesASession), now: now, asks: &asks)
                .map { user, status in
                    var frame = PresenceFrame(user: user, status: status)
                    frame.isQuiet = watch.isQuiet(user, for: slot)
                    return frame
                }
            room -= frames.count
            if !frames.isEmpty { device.onCore { $0.tell(frames) } }
        }
        readLastSeen(asks)
        scheduleTelling()
    }

    /// If the read fails, the time is omitted until a later one succeeds.
    private func readLastSeen(_ users: [UserID]) {
        for (partition, some) in batches(of: users) {
            leaders.ask(LastSeenRead(of: some), of: partition, callback { $0.lastSeenRead(some, $1) })
        }
    }

    private func lastSeenRead(_ users: [UserID], _ answer: Result<[UserLastSeen], Rejection>) {
        var times: [UserID: Int64] = [:]
        if case .success(let found) = answer {
            for entry in found where !entry.isHidden {
                times[entry.user] = entry.devices.map { device in
                    gossip.presence.lastOnline(user: entry.user, device: device.device) ?? device.seenAt
                }.max()
            }
        }
        if case .failure = answer { unseen.formUnion(users) }
        let now = context.clock.now()
        for user in users { watch.seen(user, times[user], now: now) }
        scheduleTelling()
    }
}
