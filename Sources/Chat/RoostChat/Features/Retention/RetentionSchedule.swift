internal import RoostModel

/// Decides when retention, which removes old messages, must next visit each *stretch*: a range of a partition's
/// conversations by id. The work thus depends on how much is due, not on how many conversations exist.
///
/// A visit learns when the next message or message id in its stretch will be old enough to remove. Whatever is sent
/// after the visit cannot be old before `retention` has passed, so a send need not update the schedule.
///
/// Times are in microseconds. A new schedule has a single stretch, which its first visits divide.
///
/// An index by age would slow down every send. Instead, a new leader reads all its conversations once.
struct RetentionSchedule: Sendable {
    struct Visit: Sendable {
        var stretch: Stretch
        /// When the visit began.
        var time: Int64 = 0
        /// The index of the last log entry that the visit saw.
        var index: UInt64 = 0
        /// When the next message or id that the visit saw will be old enough to remove.
        var due: Int64 = 0
        /// When to try again to remove old messages that a device or a webhook has not received yet. It is nil if there
        /// are none.
        var retry: Int64?
    }

    /// The longest wait before a stretch is visited again after new log entries. So imported messages, which may be old
    /// already, are noticed within this time however long `retention` is.
    private static let longestWait: Int64 = 3_600_000_000

    private let retention: Int64
    /// The last visit of each stretch, in the order of the conversations' ids.
    private var visits = [Visit(stretch: Stretch())]
    /// The position in `visits` of the stretch that is being visited, or else of the one to consider first.
    private var place = 0

    init(retention: Int64) { self.retention = retention }

    /// The wait before messages that were held back are tried again. Nothing announces that a device or a webhook has
    /// caught up, so the stretch is polled. That costs at most four visits a second, however many stretches there are.
    private var retryWait: Int64 {
        let count = Int64(visits.count)
        return max(min(count * 2_000_000, 20_000_000), count * 250_000)
    }

    /// The shortest time between two visits of a stretch. It lets enough work gather for one log entry.
    private var minInterval: Int64 { min(retryWait, 10_000_000, retention / 2) }

    /// Moves on to the next stretch that is due, and returns it, or nil if none is due. The visit can skip
    /// conversations that still have a message from before the time `tried`, because those are known to be held back.
    /// - Parameter index: the index of the last applied log entry.
    mutating func next(at now: Int64, index: UInt64) -> (stretch: Stretch, tried: Int64)? {
        let minInterval = minInterval
        let wait = min(retention, Self.longestWait)
        for _ in visits.indices {
            let last = visits[place]
            // The clock was set back.
            if now < last.time { visits[place] = Visit(stretch: last.stretch) }
            let due = min(last.due, last.retry ?? .max, index > last.index ? last.time + wait : .max)
            if now < last.time || now >= max(due, last.time + minInterval) {
                return (last.stretch, now < visits[place].retry ?? .min ? last.time - retention : .min)
            }
            place = (place + 1) % visits.count
        }
        return nil
    }

    /// Ends the visit of the stretch that `next` returned. If `survey` is nil, the visit has failed and is repeated
    /// soon.
    mutating func visited(at time: Int64, index: UInt64, _ survey: RetentionSurvey?) {
        let last = visits[place]
        var visit = Visit(stretch: last.stretch, time: time, index: index)
        if let survey {
            visit.due = survey.slack.map { time + $0 } ?? .max
            if survey.isHeld { visit.retry = last.retry.flatMap { time < $0 ? $0 : nil } ?? time + retryWait }
            if let cut = survey.cut {
                visit.stretch.through = cut
                visits.insert(Visit(stretch: Stretch(after: cut, through: last.stretch.through)), at: place + 1)
            }
        }
        visits[place] = visit
        place = (place + 1) % visits.count
    }
}
