public import RoostCore
public import RoostModel

enum QuietFeature: Feature {
    static let reads: [any DeclaredRead.Type] = [QuietRead.self, WatchedRead.self]
}

/// Returns the seconds by which a time zone is ahead of UTC at a moment, which is given in UNIX seconds.
package typealias ZoneOffset = @Sendable (_ zone: String, _ seconds: Int64) -> Int64

/// A user's do-not-disturb settings. No timer switches them on or off: the rule is evaluated whenever it is needed.
package struct QuietRule: Sendable, Equatable, WireRecord {
    /// The time until which the user has paused notifications, in UNIX seconds.
    package var until: Int64?
    package var hours: QuietHours?
    /// The notification level of the conversations for which the user has chosen none.
    package var level: NotifyLevel

    package init(until: Int64? = nil, hours: QuietHours? = nil, level: NotifyLevel = .all) {
        self.until = until
        self.hours = hours
        self.level = level
    }

    public static var fields: some WireFields<Self> {
        FieldList({ ($0.until, Widened($0.hours, $0.level == .all ? nil : $0.level)) }) {
            Self(until: $0, hours: $1.first, level: $1.second ?? .all)
        }
    }

    /// Returns whether the user's notifications are paused, or within their quiet hours.
    /// - Parameter time: the moment in question, in microseconds since 1970.
    package func isQuiet(at time: Int64, offset: ZoneOffset) -> Bool {
        let now = time / 1_000_000
        return now < until ?? 0 || hours.map { $0.contain(localSeconds: now + offset($0.zone, now)) } ?? false
    }

    /// Returns the microseconds after which `isQuiet` may give another result, or nil if it never will.
    func lifetime(at time: Int64) -> Int64? {
        let now = time / 1_000_000
        if let until, now < until { return min(until - now, 86_400) * 1_000_000 - time % 1_000_000 }
        return hours.map { _ in 60_000_000 - time % 60_000_000 }
    }
}

/// Reads which of some users of one partition are not to be disturbed now. Users who have neither a running pause nor
/// quiet hours are left out.
package struct QuietRead: Sendable, Equatable, DeclaredRead, WireRecord {
    package struct Found: Sendable, Equatable, WireRecord {
        package var user: UserID
        package var isQuiet: Bool
        /// For how many microseconds `isQuiet` stays valid, unless the user changes their settings.
        package var lifetime: Int64

        public static var fields: some WireFields<Self> { FieldList({ ($0.user, $0.isQuiet, $0.lifetime) }, Self.init) }
    }

    package var users: [UserID]

    package init(of users: [UserID]) { self.users = users }

    static var tag: UInt8 { 249 }
    var home: HomePartition { users.first.map { .of($0) } ?? .given }
    var needs: StateNeeds { .accounts(users) }
    func audience(in state: PartitionState) -> ReadAudience { .leader }
    public static var fields: some WireFields<Self> { FieldList({ $0.users }, Self.init(of:)) }

    package func answer(in replica: ReplicaView) -> ReadStep<[Found]> {
        .answer(users.compactMap(replica.state.account).compactMap { Found($0, in: replica) })
    }
}

extension QuietRead.Found {
    init?(_ account: AccountRecord, in replica: ReplicaView) {
        guard let lifetime = account.quiet.lifetime(at: replica.time) else { return nil }
        self.init(user: account.user, isQuiet: replica.isQuiet(account), lifetime: lifetime)
    }
}

extension ReplicaView {
    func isQuiet(_ account: AccountRecord) -> Bool { account.quiet.isQuiet(at: time, offset: zoneOffset) }
}

extension QuietHours: WireRecord {
    public static var fields: some WireFields<Self> { FieldList({ ($0.zone, $0.ranges) }, Self.init(zone:ranges:)) }
}

extension QuietHours.Range: WireRecord {
    public static var fields: some WireFields<Self> {
        FieldList({ ($0.days.map(\.rawValue), $0.from, $0.to) }) {
            Self(days: $0.compactMap(QuietHours.Day.init(rawValue:)), from: $1, to: $2)
        }
    }
}

extension UserStatus: WireRecord {
    public static var fields: some WireFields<Self> {
        FieldList({ ($0.emoji, $0.text, $0.until) }, Self.init(emoji:text:until:))
    }
}
