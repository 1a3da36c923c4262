internal import RoostCore
internal import RoostModel

/// The pushes that a node has under way, and the devices whose service is failing. Users choose their endpoints, so a
/// slow or dead one must hold up nobody else. Times are in nanoseconds.
package struct PushWindow: Sendable {
    /// The most pushes that a node has under way, in total and for one user. Further ones wait.
    package static let capacity = 2_048
    package static let capacityPerUser = 16
    private static let second: UInt64 = 1_000_000_000
    private static let maxBackoff = 300 * second
    private static let maxRetryAfter = 3_600 * second
    private static let maxJitter: UInt64 = 30 * second
    /// Beyond this many outages, a push that is postponed holds up its whole device, which takes only one entry.
    private static let maxOutages: Int = 65_536
    private static let patience = UInt64(PushRules.lifetime) * 1_000

    private struct Endpoint: Hashable {
        var user: UserID
        var device: DeviceID
        /// Nil if the outage concerns all pushes to the device.
        var push: SinglePush?
        init(_ target: PushTarget, only notice: PushRules.Notice? = nil) {
            (user, device) = (target.user, target.device)
            push = notice.map {
                SinglePush(conversation: target.conversation, seq: $0.seq, isMessage: $0.message != nil)
            }
        }
    }

    private struct SinglePush: Hashable {
        var conversation: ConversationID
        var seq: UInt64
        var isMessage: Bool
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
        if let time = retryTime(of: Endpoint(target), token: token, now: now) { return time }
        let isFull = count >= Self.capacity || counts[target.user] ?? 0 >= Self.capacityPerUser
        return isFull || underway.contains(target) ? now + Self.second / 2 : nil
    }

    /// Nil unless the service has asked to hold back this very push, otherwise when to ask again.
    package func postponedUntil(_ notice: PushRules.Notice, to target: PushTarget, token: String, now: UInt64)
        -> UInt64?
    {
        retryTime(of: Endpoint(target, only: notice), token: token, now: now)
    }

    private func retryTime(of endpoint: Endpoint, token: String, now: UInt64) -> UInt64? {
        guard let outage = outages[endpoint], outage.token == token, outage.retryAt > now else { return nil }
        // Not later, or a new token would wait for the old one's service.
        return min(outage.retryAt, now + Self.maxBackoff)
    }

    package mutating func begin(_ target: PushTarget) {
        if underway.insert(target).inserted { counts[target.user, default: 0] += 1 }
    }

    package mutating func end(_ target: PushTarget) {
        guard underway.remove(target) != nil, let count = counts[target.user] else { return }
        counts[target.user] = count > 1 ? count - 1 : nil
    }

    package mutating func succeeded(_ target: PushTarget) { outages[Endpoint(target)] = nil }

    /// The device waits as long as its outage has lasted, which doubles the wait with each attempt. A random part is
    /// added, so that devices that have failed together do not try again together.
    /// - Parameter notice: the only push that has to wait, if the device may get others meanwhile.
    /// - Returns: false if the outage has lasted so long that this push is given up.
    package mutating func failed(
        _ target: PushTarget, only notice: PushRules.Notice? = nil, token: String, retryAfterSeconds: Int?, now: UInt64
    ) -> Bool {
        var endpoint = Endpoint(target, only: notice)
        if outages.count >= Self.maxOutages, outages[endpoint] == nil { endpoint.push = nil }
        let since = outages[endpoint].flatMap { $0.token == token ? $0.since : nil } ?? now
        let asked = min(UInt64(clamping: retryAfterSeconds ?? 0), Self.maxRetryAfter / Self.second) * Self.second
        let wait = max(asked, min(now - since + max(asked, Self.second), Self.maxBackoff))
        let jitter = StableHash.of("\(target.user) \(target.device) \(now)") % min(wait / 2, Self.maxJitter)
        outages[endpoint] = Outage(token: token, since: since, retryAt: now + wait + jitter)
        return now - since < Self.patience
    }

    /// Forgets the outages of devices that are owed nothing any more.
    package mutating func prune(now: UInt64) { outages = outages.filter { $0.value.retryAt + Self.maxBackoff > now } }
}
