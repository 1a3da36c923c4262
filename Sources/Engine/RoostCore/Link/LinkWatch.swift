/// Notices that the link to another node has stopped carrying frames, long before its connections time out.
///
/// A link consists of *lanes*, each of which is one TCP connection. A lane that is in use carries a check now and then,
/// to which the other node responds on the same lane. The round trip fails if the link is silent, works one way only,
/// or loses so many packets that TCP stalls. Time is counted in the node's ticks of 100 ms, so a node whose process was
/// paused does not blame its peers.
///
/// One check serves both ends. A node sends its next check only after it has the response to the last one. So while its
/// checks keep coming, the other node knows that both directions work, and needs no checks of its own.
package struct LinkWatch: Sendable {
    private struct Lane {
        /// The ticks since the last check was sent.
        var age: Int = 0
        /// The ticks until the next check is due.
        var pause: Int = 0
        var isAwaited: Bool = false
    }

    /// A lane carries at most one check in this many ticks.
    private static let checkInterval: Int = 3
    /// A link must respond in time for this many ticks before it is trusted again.
    private static let probation: Int = 100
    /// A node that distrusts a link asks its peer for a *detour*, which sends their frames through a third node. It
    /// repeats that request after this many ticks.
    package static let reminderInterval: UInt64 = 10
    /// A peer's request for a detour stays in force for this many ticks.
    private static let requestLifetime: Int = 25

    /// A check is overdue after this many ticks.
    private let timeout: Int
    private var lanes: [Lane] = PeerLane.allCases.map { _ in Lane() }
    private var probationLeft: Int = 0
    private var requestLeft: Int = 0

    /// The timeout is a little longer than Raft's election timeout, within which followers must hear from their leader.
    package init(electionMilliseconds: Int) { timeout = max(8, electionMilliseconds / 75) }

    package var isOverdue: Bool { lanes.contains { $0.isAwaited && $0.age >= timeout } }
    /// Whether the link is overdue, or has been lately.
    package var isDistrusted: Bool { probationLeft > 0 }

    /// Whether frames should go through a third node. Only a current failure begins a detour, but a recent failure
    /// prolongs it.
    package func wantsDetour(isOnDetour: Bool) -> Bool { isOverdue || requestLeft > 0 || isOnDetour && isDistrusted }

    package mutating func tick() {
        for index in lanes.indices {
            lanes[index].age += 1
            lanes[index].pause -= 1
        }
        probationLeft = isOverdue ? Self.probation : max(0, probationLeft - 1)
        requestLeft = max(0, requestLeft - 1)
    }

    /// Returns whether the lane is due for a check. If so, the caller must send one.
    package mutating func beginCheck(of lane: PeerLane) -> Bool {
        let index = Int(lane.rawValue)
        guard !lanes[index].isAwaited, lanes[index].pause <= 0 else { return false }
        lanes[index] = Lane(age: 0, pause: Self.checkInterval, isAwaited: true)
        return true
    }

    package mutating func answered(on lane: PeerLane) { lanes[Int(lane.rawValue)].isAwaited = false }

    /// Notes that a check from the other node has arrived. This node's own check is put off until the other node's next
    /// check is late.
    /// - Parameter yields: whether this node is the one that leaves the checking to the other if both send a check at
    ///   the same time.
    package mutating func checked(on lane: PeerLane, yields: Bool) {
        let index = Int(lane.rawValue)
        if yields || !lanes[index].isAwaited { lanes[index].pause = Self.checkInterval + 1 }
    }

    /// Notes that the other node distrusts the link, and needs this node's frames to take the detour too.
    package mutating func detourRequested() { requestLeft = Self.requestLifetime }

    /// Notes that the connections have ended, so that no check will get a response any more. A distrusted link stays
    /// distrusted.
    package mutating func linkEnded() { lanes = lanes.map { _ in Lane() } }
}
