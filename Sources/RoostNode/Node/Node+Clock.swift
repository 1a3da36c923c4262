import Logging
internal import RoostChat
internal import RoostCore
import RoostModel
import Synchronization

/// Compares the wall clock with the peers', so that one wrong clock cannot corrupt timestamps.
extension Node {
    /// Microseconds since 1970 by this node's clock, or by the others' where that is off by more than the bound.
    var clusterTime: Int64 { inPlace(&clocks) { $0.time(own: context.clock.wall(), now: context.clock.now()) } }

    /// The time used to decide what is old enough to remove. Nil until a peer's clock is known, if there are peers.
    var removalTime: Int64? {
        guard peers.keys.contains(where: { $0 != me }) else { return clusterTime }
        return clocks.removalTime(own: context.clock.wall(), now: context.clock.now())
    }

    /// How far this node's clock is ahead of its peers', in microseconds.
    package var clockSkew: Int64 { clocks.skew(own: context.clock.wall(), now: context.clock.now()) }

    /// Runs once a second. Sends the time to peers, and logs when this clock goes wrong or recovers.
    func watchClocks() {
        let wall = context.clock.wall()
        for peer in peers.keys.sorted() where peer != me { send(control: .clock(WallClock(wall)), to: peer) }
        let skew = clockSkew
        context.clockCorrection.store(abs(skew) > clocks.bound ? skew : 0, ordering: .relaxed)
        // Hysteresis, so that a clock near the limit does not flood the log.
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
    /// The time for stamps, expiry and retention. See `Node.clusterTime`.
    var clusterTime: Int64 { node.onCore { $0.clusterTime } }
    var removalTime: Int64? { node.onCore { $0.removalTime } }
}
