/// Notices that a link has stopped carrying frames, long before its connections time out.
///
/// A lane that is in use carries a check now and then, which the other node answers on the same lane. The round trip
/// fails if the link is silent, works one way only, or loses so many packets that TCP stalls. Time is counted in the
/// node's ticks of 100 ms, so a node that stood still does not blame its peers.
package struct LinkWatch: Sendable {
    private struct Lane {
        /// The ticks since the last check was sent.
        var age: Int = LinkWatch.checkInterval
        var isAwaited: Bool = false
    }

    /// A lane carries at most one check in this many ticks.
    private static let checkInterval: Int = 3
    /// A link must answer in time for this many ticks before it is trusted again.
    private static let probation: Int = 100
    /// A node that distrusts a link repeats its request for a detour after this many ticks.
    package static let reminderInterval: UInt64 = 10
    /// Such a request is followed for this many ticks.
    private static let requestLifetime: Int = 25

    /// A check is overdue after this many ticks.
    private let timeout: Int
    private var lanes: [Lane] = PeerLane.allCases.map { _ in Lane() }
    private var probationLeft: Int = 0
    private var requestLeft: Int = 0

    /// A link has a little longer to answer than a leader has to be heard.
    package init(electionMilliseconds: Int) { timeout = max(8, electionMilliseconds / 75) }

    package var isOverdue: Bool { lanes.contains { $0.isAwaited && $0.age >= timeout } }
    /// Whether the link is overdue, or has been lately.
    package var isDistrusted: Bool { probationLeft > 0 }

    /// Whether frames should go through a third node. Only a present failure begins a detour, but a recent one prolongs it.
    package func wantsDetour(isOnDetour: Bool) -> Bool { isOverdue || requestLeft > 0 || isOnDetour && isDistrusted }

    package mutating func tick() {
        for index in lanes.indices { lanes[index].age += 1 }
        probationLeft = isOverdue ? Self.probation : max(0, probationLeft - 1)
        requestLeft = max(0, requestLeft - 1)
    }

    /// Returns whether the lane is due for a check. If so, the caller must send one.
    package mutating func beginCheck(of lane: PeerLane) -> Bool {
        let index = Int(lane.rawValue)
        guard !lanes[index].isAwaited, lanes[index].age >= Self.checkInterval else { return false }
        lanes[index] = Lane(age: 0, isAwaited: true)
        return true
    }

    package mutating func answered(on lane: PeerLane) { lanes[Int(lane.rawValue)].isAwaited = false }

    /// The other node distrusts the link. It needs its answers by the detour too.
    package mutating func detourRequested() { requestLeft = Self.requestLifetime }

    /// The connections have ended, and no check will be answered any more. The probation goes on.
    package mutating func linkEnded() { lanes = lanes.map { _ in Lane() } }
}
