import Logging
import RoostChat
import RoostCore
internal import Synchronization

/// Compares this node's wall clock with its peers' clocks, so that one wrong clock cannot corrupt timestamps.
final class ClusterClock {
    /// The process was paused if it has not run for this many nanoseconds. `compare` makes it run every second.
    private static let shortestPause: UInt64 = 2_000_000_000
    /// For how many nanoseconds after a pause the node may still be reading frames that have waited in its sockets.
    private static let catchUpTime: UInt64 = 3_000_000_000

    private let context: NodeContext
    private let links: Links
    private var clocks: ClockWatch
    /// When the process last ran, and until when it catches up with a pause, in nanoseconds on the node's clock.
    private var ranAt: UInt64
    private var caughtUpAt: UInt64 = 0

    init(_ context: NodeContext, _ links: Links) {
        self.context = context
        self.links = links
        ranAt = context.clock.now()
        clocks = ClockWatch(bound: Int64(context.configuration.timing.clockBoundMilliseconds) * 1_000)
    }

    /// The time in microseconds since 1970. It comes from this node's clock, unless that differs from the peers' clocks
    /// by more than `timing.clock_bound_ms`. Then it comes from theirs.
    var time: Int64 { inPlace(&clocks) { $0.time(own: context.clock.wall(), now: context.clock.now()) } }

    /// The time that decides which data is old enough to be removed. In a cluster of several nodes, it is nil until a
    /// peer's clock is known.
    var removalTime: Int64? {
        guard links.hasOthers else { return time }
        return clocks.removalTime(own: context.clock.wall(), now: context.clock.now())
    }

    /// How far this node's clock is ahead of its peers', in microseconds.
    var skew: Int64 { clocks.skew(own: context.clock.wall(), now: context.clock.now()) }

    /// How far each peer's clock is ahead of this one, in microseconds.
    var differences: [(node: NodeID, ahead: Int64)] {
        clocks.differences(own: context.clock.wall(), now: context.clock.now())
    }

    var problem: String? {
        clocks.disputingPeer(own: context.clock.wall(), now: context.clock.now()).map { peer in
            """
            the clocks of \(context.id) and \(peer) differ by more than timing.clock_bound_ms, and there is no third \
            to decide. Messages may get wrong dates: correct the wrong clock now (check NTP)
            """
        }
    }

    func received(_ wall: WallClock, from node: NodeID) {
        noteRunning()
        clocks.heard(wall.microseconds, from: node, now: ranAt, mayBeOld: ranAt < caughtUpAt)
    }

    private func noteRunning() {
        let now = context.clock.now()
        if now > ranAt + Self.shortestPause { caughtUpAt = now + Self.catchUpTime }
        ranAt = now
    }

    /// Compares the clocks, and logs when this node's clock goes wrong or recovers. Called once a second.
    func compare() {
        noteRunning()
        let skew = skew
        context.clockCorrection.store(abs(skew) > clocks.bound ? skew : 0, ordering: .relaxed)
        // A wrong clock counts as right again only within half the bound, so that a clock near the limit does not flood
        // the log.
        let isOff = abs(skew) > (clocks.isOff ? clocks.bound / 2 : clocks.bound)
        guard isOff != clocks.isOff else { return }
        clocks.isOff = isOff
        if isOff {
            context.logger.error(
                "this machine's clock is \(seconds(skew)) \(skew > 0 ? "ahead of" : "behind") the other nodes': messages are stamped by theirs until it is corrected (check NTP)"
            )
        } else {
            context.logger.notice("this machine's clock agrees with the other nodes' again")
        }
    }

    private func seconds(_ microseconds: Int64) -> String { "\(abs(microseconds) / 1_000_000) s" }
}

extension Partition {
    /// The time for the timestamps of log entries, for expiry and for retention. It is `ClusterClock.time`, in
    /// microseconds since 1970.
    var clusterTime: Int64 { node.onCore { $0.clock.time } }
    var removalTime: Int64? { node.onCore { $0.clock.removalTime } }

    /// The time against which a new log entry's deadlines would be checked. That is the timestamp which the entry would
    /// get, or the clock's time if the log's last timestamp is too far ahead of the clock.
    var deadlineTime: Int64 {
        let now = clusterTime
        let lastStamp = inPlace(&state) { $0.lastStamp }
        return isAhead(lastStamp, of: now) ? now : max(now, lastStamp)
    }

    /// Returns whether a timestamp is further ahead of `now` than the nodes' clocks may differ.
    func isAhead(_ stamp: Int64, of now: Int64) -> Bool {
        stamp &- now > Int64(context.configuration.timing.clockBoundMilliseconds) * 1_000
    }
}
