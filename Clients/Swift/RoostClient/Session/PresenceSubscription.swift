internal import NIOCore
internal import RoostModel
internal import RoostProtocol

/// The users whom a session watches. Resubscribes after each reconnect and after temporary errors. Times are in
/// milliseconds.
struct PresenceSubscription: Sendable {
    private(set) var users: [UserID] = []
    /// The id of the last subscription sent.
    private(set) var id: MessageID?
    /// When to write it again.
    private(set) var retryAt: UInt64?
    private var refusals = 0
    /// A longer list would end each session in which it is written.
    var maxFrame = Int.max
    /// What was told last.
    private(set) var known: [UserID: PresenceStatus] = [:]
    private var quiet: Set<UserID> = []

    /// Replaces the list.
    mutating func set(_ users: [UserID]) {
        self.users = users
        refusals = 0
        retryAt = nil
    }

    var isEmpty: Bool { users.isEmpty }

    mutating func disconnected() {
        id = nil
        retryAt = nil
        refusals = 0
    }

    mutating func write(
        random: inout any RandomNumberGenerator & Sendable, into actions: inout [ConnectionMachine.Action]
    ) {
        let id = MessageID(.version4(using: &random))
        self.id = id
        retryAt = nil
        let frame = ClientSubscription(id: id, users: users).text
        guard frame.readableBytes <= maxFrame else {
            let error = RoostError(.tooLarge, "\(users.count) users do not fit into a frame: watch fewer")
            return actions.append(.notify(.serverError(error)))
        }
        actions.append(.write(frame))
    }

    /// Keeps the known state of users who stay on the list. Nil for an answer to an older list.
    mutating func subscribed(_ frame: SubscribedFrame) -> [UserID]? {
        guard frame.id == id else { return nil }
        let watched = Set(users).subtracting(frame.refused)
        known = known.filter { watched.contains($0.key) }
        quiet.formIntersection(watched)
        return frame.refused
    }

    /// Returns false if the frame has no news: a new connection repeats everything.
    mutating func received(_ frame: PresenceFrame) -> Bool {
        let hasTurned: Bool = frame.isQuiet ? quiet.insert(frame.user).inserted : quiet.remove(frame.user) != nil
        return known.updateValue(frame.status, forKey: frame.user) != frame.status || hasTurned
    }

    /// Returns true if the error was handled by scheduling a retry.
    mutating func refused(
        _ error: ServerError, now: UInt64, random: inout any RandomNumberGenerator & Sendable
    ) -> Bool {
        guard error.id == id, error.retryable else { return false }
        refusals += 1
        let ceiling = UInt64(500) << UInt64(min(refusals, 6))
        let delay = max(
            UInt64(error.retryAfterMilliseconds ?? 0), UInt64.random(in: 250...ceiling, using: &random))
        retryAt = now + delay
        return true
    }
}
