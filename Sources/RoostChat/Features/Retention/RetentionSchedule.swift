internal import RoostModel

/// When each stretch of a partition's conversations needs its next visit, so that retention's work follows what is due
/// and not what exists. A visit learns when the next message or id there gets old enough, and whatever is sent after it
/// cannot be old before `retention` has passed. So a send need not tell the schedule anything.
///
/// Times are in microseconds. A new schedule has one stretch, which its first visits cut up.
struct RetentionSchedule: Sendable {
    struct Visit: Sendable {
        var stretch: Stretch
        /// When it began, and the last entry that it saw.
        var time: Int64 = 0
        var index: UInt64 = 0
        /// When more is old enough, of what it saw.
        var due: Int64 = 0
        /// When to try again what is held. Nil if nothing is.
        var retry: Int64?
    }

    /// However long `retention` is, imported messages are noticed after this time.
    private static let longestWait: Int64 = 3_600_000_000

    private let retention: Int64
    /// The last visit of each stretch, in the order of ids.
    private var visits = [Visit(stretch: Stretch())]
    /// The stretch that is being visited, or else the one to consider first.
    private var place = 0

    init(retention: Int64) { self.retention = retention }

    /// Nothing tells when a hold ends. Asking costs at most four visits a second, however many stretches there are.
    private var retryWait: Int64 {
        let count = Int64(visits.count)
        return max(min(count * 2_000_000, 20_000_000), count * 250_000)
    }

    /// The least time between two visits of a stretch, in which work gathers for one entry.
    private var rest: Int64 { min(retryWait, 10_000_000, retention / 2) }

    /// Moves on to the next stretch that is due. `tried` is as for `RetentionSurvey`.
    /// - Parameter index: the last entry that is applied.
    mutating func next(at now: Int64, index: UInt64) -> (stretch: Stretch, tried: Int64)? {
        let rest = rest
        let wait = min(retention, Self.longestWait)
        for _ in visits.indices {
            let last = visits[place]
            // The clock was set back.
            if now < last.time { visits[place] = Visit(stretch: last.stretch) }
            let due = min(last.due, last.retry ?? .max, index > last.index ? last.time + wait : .max)
            if now < last.time || now >= max(due, last.time + rest) {
                return (last.stretch, now < visits[place].retry ?? .min ? last.time - retention : .min)
            }
            place = (place + 1) % visits.count
        }
        return nil
    }

    /// Ends the visit of the stretch that `next` has returned. Without a survey it has failed, and is repeated soon.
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
