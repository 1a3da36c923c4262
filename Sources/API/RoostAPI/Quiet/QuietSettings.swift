internal import Foundation
package import RoostChat
internal import RoostHTTPServer
package import RoostModel
internal import RoostProtocol

/// Checks a user's status and quiet hours, whether they come from a request or from an import.
package enum QuietSettings {
    /// The allowed times, in seconds since 1970. A larger number is probably in milliseconds by mistake.
    private static let times: Range<Double> = 0..<1e11

    package static let offset: ZoneOffset = { zone, seconds in
        Int64(TimeZone(identifier: zone)?.secondsFromGMT(for: Date(timeIntervalSince1970: Double(seconds))) ?? 0)
    }

    /// Checks and normalises a status. Returns nil if it has neither an emoji nor a visible text.
    package static func checked(_ status: UserStatus) throws -> UserStatus? {
        let emoji = status.emoji?.isEmpty == false ? status.emoji : nil
        guard emoji.map(Emoji.isOne) ?? true else { throw Problem.invalid("status.emoji must be one emoji") }
        guard status.text?.unicodeScalars.count ?? 0 <= UserStatus.maxLength else {
            throw Problem.invalid("status.text must have at most \(UserStatus.maxLength) characters")
        }
        let text: String? = status.text.flatMap(DisplayName.cleaned(_:))
        return emoji == nil && text == nil
            ? nil : UserStatus(emoji: emoji.map(Emoji.qualified), text: text, until: status.until)
    }

    package static func checked(_ hours: QuietHours) throws -> QuietHours {
        guard hours.zone.utf8.count <= 64, TimeZone(identifier: hours.zone) != nil else {
            throw Problem.invalid("quiet_hours.zone must be the name of a time zone, such as Europe/Berlin")
        }
        guard hours.ranges.count <= QuietHours.maxRanges else {
            throw Problem.invalid("quiet_hours.ranges may have at most \(QuietHours.maxRanges) ranges")
        }
        for range in hours.ranges {
            guard (1...7).contains(range.days.count) else { throw wrongDays }
            guard QuietHours.minutes(range.from) != nil, QuietHours.minutes(range.to) != nil, range.from != "24:00"
            else {
                throw Problem.invalid("quiet_hours.ranges: from and to must be times of day such as 08:00")
            }
        }
        return hours
    }

    static func status(in body: JSONBody) throws -> UserStatus?? {
        try (body.changed("status") as JSONBody??).map {
            try $0.flatMap { given in
                let until: Int64? = try time(given.optional("until"), "status.until")
                return try checked(
                    UserStatus(emoji: given.optional("emoji"), text: given.optional("text"), until: until))
            }
        }
    }

    static func changes(in body: JSONBody) throws -> [AccountChange] {
        var changes: [AccountChange] = []
        if let end = try body.changed("quiet_until") as Double?? {
            changes.append(.quietUntil(try time(end, "quiet_until")))
        }
        if let given = try body.changed("quiet_hours") as JSONBody?? {
            changes.append(.quietHours(try given.map(hours)))
        }
        return changes
    }

    private static let wrongDays: Problem = .invalid(
        "quiet_hours.ranges: days must list some of mon, tue, wed, thu, fri, sat and sun")

    private static func hours(_ given: JSONBody) throws -> QuietHours {
        let ranges: [QuietHours.Range] = try (given.required("ranges") as [JSONBody]).map { range in
            let names: [String] = range["days"] ?? []
            let days: [QuietHours.Day] = names.compactMap(QuietHours.Day.init(rawValue:))
            guard days.count == names.count else { throw wrongDays }
            return QuietHours.Range(days: days, from: range["from"] ?? "", to: range["to"] ?? "")
        }
        return try checked(QuietHours(zone: given["zone"] ?? "", ranges: ranges))
    }

    private static func time(_ seconds: Double?, _ field: String) throws -> Int64? {
        guard seconds.map(times.contains) ?? true else { throw Problem.invalid("\(field) must be UNIX seconds") }
        return seconds.map { Int64($0.rounded(.up)) }
    }
}

extension JSONText {
    /// Writes the settings for when a user is not disturbed. Only the user themselves may be shown these fields.
    mutating func fields(of rule: QuietRule, at time: Int64) {
        field("quiet", rule.isQuiet(at: time, offset: QuietSettings.offset))
        field("quiet_until", rule.until.flatMap { $0 > time / 1_000_000 ? $0 : nil })
        field("quiet_hours", rule.hours)
        field("notify", rule.level.name)
    }
}
