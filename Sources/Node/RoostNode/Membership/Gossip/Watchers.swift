import RoostChat
import RoostCore
import RoostProtocol

/// Tells devices when the users whose presence they watch come online, go offline or become *quiet* (do not want to be
/// notified). These frames have the lowest priority. The `User` actor checks who may watch whom.
final class Watchers: NodePart {
    /// How long changes are batched, in nanoseconds.
    private static let presenceTick: UInt64 = 50_000_000
    /// The most frames in one batch, in total and for one session, so that messages go first when a thousand users
    /// connect at once.
    private static let framesATick = 2_000
    private static let framesASession = 64
    /// The most sessions that one batch looks at.
    private static let sessionsATick = 2_000
    /// The most users that one read asks about.
    private static let usersARead = 500

    let life: NodeLife
    private let users: Users
    private let gossip: Gossip
    private let leaders: LeaderCalls
    private(set) var watch: PresenceWatch
    private var alarm = Alarm()
    /// When to ask again whether a watched user is quiet, on the node's clock. Users who have set no quiet time need no
    /// entry.
    private var quietChecks: [UserID: UInt64] = [:]

    /// The users whose last-seen times could not be read, and will be read again.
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

    /// Follows the users whom the session in `slot` wants to watch, while its permission is checked. Returns those for
    /// whom the check must call `learn`. Call `endExpecting` after the check.
    func expect(_ wanted: [UserID], by slot: UInt32) -> [UserID] {
        watch.expect(wanted, by: slot, now: now, isOnline: isOnline)
    }

    /// Takes the details that a check has read about these users, or reads them itself if the check has failed.
    func learn(_ details: [WatchedRead.Found]?, of users: [UserID]) {
        guard let details else {
            readQuiet(of: users)
            return readLastSeen(users)
        }
        let found = Dictionary(details.map { ($0.user, $0) }) { first, _ in first }
        // The quiet time of a doubted user is being read again already.
        let current = users.filter { !watch.isDoubted($0) }
        quietRead(current, .success(current.compactMap { found[$0]?.quiet }))
        for user in users { watch.seen(user, lastSeen(user, on: found[user]?.devices ?? []), now: now) }
    }

    func endExpecting(by slot: UInt32) { watch.endExpecting(by: slot) }

    /// Sets the users whom the session in `slot` watches. Returns false if the node's limit of subscriptions is
    /// reached.
    func subscribe(_ slot: UInt32, to watched: [UserID], refusing refused: [UserID]) -> Bool {
        let new = watched.filter { !watch.isWatched($0) }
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

    /// Called when a device of the user has connected or disconnected.
    func changed(_ user: UserID, isGone: Bool = false) {
        if isGone { watch.gone(user, now: now) }
        guard watch.isWatched(user) else { return }
        watch.changed(user, isOnline: isOnline(user), now: now)
        scheduleTelling()
    }

    /// Called when a device of the user was connected too briefly for this node to see it online. The user's last-seen
    /// time is read again.
    func visited(_ user: UserID) {
        watch.doubtLastSeen(of: user)
        scheduleTelling()
    }

    /// Checks the presence of all watched users again, after a node has come or gone with its devices.
    func reread() {
        watch.manyGone(now: now)
        for user in watch.watchedUsers { changed(user) }
    }

    /// Reads the settings of these users again. They may have changed their quiet time, or whether they show when they
    /// were last seen.
    func readAgain(_ users: [UserID]) {
        readQuiet(of: users)
        for user in users { watch.doubtLastSeen(of: user) }
        scheduleTelling()
    }

    // MARK: Who is quiet

    /// Repeats failed reads, and looks up the users whose quiet time may have begun or ended. Call it once a second.
    /// News of a change can be lost, so all watched users are looked up again now and then.
    func tick(second: UInt64) {
        if !unseen.isEmpty { readAgain(exchange(&unseen, with: []).sorted()) }
        let now = now
        let period = max(1, configuration.timing.presenceRecheckSeconds)
        readQuiet(
            of: second % UInt64(period) == 0 ? watch.watchedUsers : quietChecks.filter { $1 <= now }.keys.sorted())
    }

    private func readQuiet(of users: [UserID]) {
        guard !users.isEmpty else { return }
        for user in users { quietChecks[user] = nil }
        for (_, some) in batches(of: users.filter(watch.isWatched)) {
            leaders.ask(QuietRead(of: some), callback { $0.quietRead(some, $1) })
        }
    }

    private func quietRead(_ users: [UserID], _ result: Result<[QuietRead.Found], Rejection>) {
        guard case .success(let found) = result else {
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

    /// Reads when these users were last seen. If a read fails, their presence frames omit the time until a later read
    /// succeeds. The log's own times are up to a day too early, so only those that this node has witnessed are shown.
    private func readLastSeen(_ users: [UserID]) {
        for (partition, some) in batches(of: users) {
            leaders.ask(LastSeenRead(of: some), of: partition, callback { $0.lastSeenRead(some, $1) })
        }
    }

    private func lastSeen(_ user: UserID, on devices: [DeviceID]) -> Int64? {
        devices.compactMap { gossip.lastOnline(user, $0) }.max()
    }

    private func lastSeenRead(_ users: [UserID], _ result: Result<[UserLastSeen], Rejection>) {
        var times: [UserID: Int64] = [:]
        if case .success(let found) = result {
            for entry in found where !entry.isHidden {
                times[entry.user] = lastSeen(entry.user, on: entry.devices.map(\.device))
            }
        }
        if case .failure = result { unseen.formUnion(users) }
        let now = context.clock.now()
        for user in users { watch.seen(user, times[user], now: now) }
        scheduleTelling()
    }
}
