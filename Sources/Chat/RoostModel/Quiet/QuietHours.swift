/// The times of each week at which a user does not want to be disturbed by notifications.
public struct QuietHours: Sendable, Equatable, Codable {
    public enum Day: String, Sendable, CaseIterable, Codable {
        case mon, tue, wed, thu, fri, sat, sun
    }

    /// A quiet period. `days` names the days on which it begins. It ends on the same day if `to` is later than `from`,
    /// and otherwise on the next day.
    public struct Range: Sendable, Equatable, Codable {
        public var days: [Day]
        /// The time of day at which the period begins, such as `18:00`. `to` has the same format.
        public var from: String
        public var to: String

        public init(days: [Day], from: String, to: String) {
            self.days = days
            self.from = from
            self.to = to
        }
    }

    public static let maxRanges: Int = 14
    private static let minutesPerDay: Int = 24 * 60

    /// The name of a time zone, such as `Europe/Berlin`.
    public var zone: String
    public var ranges: [Range]

    public init(zone: String, ranges: [Range]) {
        self.zone = zone
        self.ranges = ranges
    }

    /// Returns whether a moment lies within the quiet hours.
    /// - Parameter localSeconds: UNIX seconds plus the time zone's offset at that moment.
    package func contain(localSeconds: Int64) -> Bool {
        let day = Self.minutesPerDay
        let week = 7 * Self.minutesPerDay
        // The first day of 1970 was a Thursday.
        let sinceMonday = (Int(localSeconds / 60) + 3 * day) % week
        return ranges.contains { range in
            guard let from = Self.minutes(range.from), let to = Self.minutes(range.to) else { return false }
            return Day.allCases.enumerated().contains { number, name in
                range.days.contains(name)
                    && (sinceMonday + week - number * day - from) % week < to - from + (to > from ? 0 : day)
            }
        }
    }

    /// Returns the minutes since midnight, or nil unless the text is a time from `00:00` to `24:00`.
    package static func minutes(_ text: String) -> Int? {
        let parts: [Int] = text.split(separator: ":").compactMap {
            $0.count == 2 && $0.allSatisfy(\.isNumber) ? Int($0) : nil
        }
        guard text.utf8.count == 5, parts.count == 2, parts[1] < 60, parts[0] * 60 + parts[1] <= minutesPerDay else {
            return nil
        }
        return parts[0] * 60 + parts[1]
    }
}
