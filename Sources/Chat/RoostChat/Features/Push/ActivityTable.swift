package import RoostModel

/// On which devices users have lately written, typed or read at this node. Times are in nanoseconds.
package struct ActivityTable: Sendable {
    private static let span: UInt64 = 300_000_000_000
    /// Beyond it, users count as idle and get their pushes sooner.
    private static let capacity = 262_144

    /// Two devices are enough to tell, for any device, whether another one is in use.
    private var latest: [UserID: [(device: DeviceID, at: UInt64)]] = [:]

    package init() {}

    package mutating func note(_ user: UserID, _ device: DeviceID, now: UInt64) {
        guard latest.count < Self.capacity || latest[user] != nil else { return }
        let others = latest[user]?.filter { $0.device != device } ?? []
        latest[user] = [(device: device, at: now)] + others.prefix(1)
    }

    package func devices(of user: UserID, now: UInt64) -> [DeviceID] {
        latest[user]?.filter { $0.at + Self.span > now }.map(\.device) ?? []
    }

    package mutating func prune(now: UInt64) {
        latest = latest.filter { $0.value.contains { $0.at + Self.span > now } }
    }
}
