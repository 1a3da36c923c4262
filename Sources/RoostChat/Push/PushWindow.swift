internal import RoostModel

/// The pushes that a node has under way, and the devices whose service is failing. Users choose their endpoints, so a
/// slow or dead one must hold up nobody else. Times are in nanoseconds.
package struct PushWindow: Sendable {
    package static let capacity = 2_048
    package static let capacityPerUser = 16
    private static let second: UInt64 = 1_000_000_000
    private static let maxBackoff = 300 * second
    private static let maxRetryAfter = 3_600 * second
    private static let patience = UInt64(PushRules.lifetime) * 1_000

    private struct Endpoint: Hashable {
        var user: UserID
        var device: DeviceID
        init(_ target: PushTarget) { (user, device) = (target.user, target.device) }
    }

    private struct Outage {
        var token: String
        var since: UInt64
        var retryAt: UInt64
    }

    private var underway: Set<PushTarget> = []
    private var counts: [UserID: Int] = [:]
    private var outages: [Endpoint: Outage] = [:]

    package init() {}

    package var count: Int { underway.count }

    /// Nil if a push to the target may begin now, otherwise when to ask again.
    package func blockedUntil(_ target: PushTarget, token: String, now: UInt64) -> UInt64? {
        if let outage = outages[Endpoint(target)], outage.token == token, outage.retryAt > now {
            // Not later, or a new token would wait for the old one's service.
            return min(outage.retryAt, now + Self.maxBackoff)
        }
        let isFull = count >= Self.capacity || counts[target.user] ?? 0 >= Self.capacityPerUser
        return isFull || underway.contains(target) ? now + Self.second / 2 : nil
    }

    package mutating func begin(_ target: PushTarget) {
        if underway.insert(target).inserted { counts[target.user, default: 0] += 1 }
    }

    package mutating func end(_ target: PushTarget) {
        guard underway.remove(target) != nil, let count = counts[target.user] else { return }
        counts[target.user] = count > 1 ? count - 1 : nil
    }

    package mutating func succeeded(_ target: PushTarget) { outages[Endpoint(target)] = nil }

    /// The device waits as long as its outage has lasted, which doubles the wait with each attempt.
    /// - Returns: false if the outage has lasted so long that this push is given up.
    package mutating func failed(_ target: PushTarget, token: String, retryAfterSeconds: Int?, now: UInt64) -> Bool {
        let since = outages[Endpoint(target)].flatMap { $0.token == token ? $0.since : nil } ?? now
        let asked = min(UInt64(clamping: retryAfterSeconds ?? 0), Self.maxRetryAfter / Self.second) * Self.second
        let wait = max(asked, min(now - since + Self.second, Self.maxBackoff))
        outages[Endpoint(target)] = Outage(token: token, since: since, retryAt: now + wait)
        return now - since < Self.patience
    }

    /// Forgets the outages of devices that are owed nothing any more.
    package mutating func prune(now: UInt64) { outages = outages.filter { $0.value.retryAt + Self.maxBackoff > now } }
}
