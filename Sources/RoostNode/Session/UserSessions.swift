internal import RoostCore
import RoostModel

/// A user's sessions here. A device has at most one.
struct UserSessions: Sendable {
    /// In the order they came.
    private(set) var sessions: [Session] = []
    /// Shared by all of the sessions.
    var rate = MessageRate()
    private var presenceChecks = TokenBucket()

    /// Paces the checks of whom the user may watch. Returns the nanoseconds to wait, or nil if this one may begin.
    mutating func takePresenceCheck(of users: Int, now: UInt64) -> UInt64? {
        presenceChecks.take(RateLimit(perSecond: 1_000, atOnce: 100), count: users, now: now)
    }

    /// Adds a session. If its device already has one, returns the older of the two, which must be closed.
    mutating func admit(_ session: Session) -> Session? {
        let other = sessions.first { $0.request.device == session.request.device }
        if let other, other.generation >= session.generation { return session }
        sessions.append(session)
        return other
    }

    mutating func remove(_ session: Session) { sessions.removeAll { $0 === session } }

    func older(of device: DeviceID, than generation: Generation) -> Session? {
        sessions.first { $0.request.device == device && $0.generation < generation }
    }
}
