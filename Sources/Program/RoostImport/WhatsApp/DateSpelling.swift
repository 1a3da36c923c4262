internal import Foundation

/// Works out how one WhatsApp export spells its dates and times. It looks at every stamp (the date and time that begin
/// a line), and tries each order of day, month and year. Then it decides, or throws an error that asks the user to say.
struct DateSpelling {
    /// One possible order of day, month and year, such as "dmy", and how well it fits the file.
    private struct Reading {
        var name: String
        var invalid = 0
        var firstInvalid: Int?
        /// How often a date goes backwards in this order, or differs from the previous date only in the year. The
        /// latter is odd because people seldom fall silent for exactly a year.
        var oddities = 0
        var last: Int?
        /// A hash of all dates in this order. Two readings with the same hash give the same dates, so either will do.
        var hash = 0

        var cost: Int { DateSpelling.proof * invalid + oddities }
    }

    /// The number of oddities that weigh as much as one date that does not exist.
    private static let proof = 3

    private let file: String
    private let given: History.DateOrder?
    private let today: Int
    private var readings = ["dmy", "mdy", "ymd", "ydm", "myd"].map { Reading(name: $0) }
    private var order = ""
    private var first: (line: Int, stamp: Stamp)?
    private var count = 0
    private var previous: (date: [Int], days: [Int?], phrase: String) = ([], [], "")
    private var hasLateHour = false
    /// The phrases that stand beside the time, such as "pm". Each has the first line in which it occurs, the time of
    /// day that it names, and whether it consists of neutral words such as "at".
    private var phrases: [String: (line: Int, period: DayPeriod?, isNeutral: Bool)] = [:]
    /// How often one phrase follows another within a day.
    private var turns: [[String]: Int] = [:]

    init(file: String, options: History.Options) {
        self.file = file
        given = options.dates
        today = Int(options.now.timeIntervalSince1970) / 86_400 + 1
    }

    mutating func look(at stamp: Stamp, line: Int) {
        let date = stamp.date.map(\.value)
        let phrase = stamp.phrase
        first = first ?? (line, stamp)
        count += 1
        hasLateHour = hasLateHour || stamp.hour > 12
        if phrases[phrase] == nil, phrases.count < 1_000 {
            phrases[phrase] = (line, stamp.period, stamp.words.joined().allSatisfy(DayPeriod.neutral.contains))
        }
        if date == previous.date, phrase != previous.phrase, turns.count < 1_000 {
            turns[[previous.phrase, phrase], default: 0] += 1
        }
        let days = date == previous.date ? previous.days : readings.map { day(of: stamp, in: $0.name) }
        let changed = previous.date.indices.filter { date[$0] != previous.date[$0] }
        previous = (date, days, phrase)
        for (index, day) in days.enumerated() {
            guard let day else {
                readings[index].invalid += 1
                readings[index].firstInvalid = readings[index].firstInvalid ?? line
                continue
            }
            let isAnniversary = changed.count == 1 && Array(readings[index].name)[changed[0]] == "y"
            if isAnniversary || day < readings[index].last ?? day { readings[index].oddities += 1 }
            readings[index].last = day
            readings[index].hash = readings[index].hash &* 1_000_003 &+ day
        }
    }

    mutating func decide() throws {
        guard let (line, stamp) = first else { return }
        try decideOrder(line: line, stamp: stamp)
        try decidePeriods()
    }

    /// Returns the stamp's time in seconds since 1970 on the phone's clock. Returns nil if the stamp is a valid date
    /// only in another order than the file's, as in a chat that was pasted into a message.
    mutating func localTime(of stamp: Stamp, line: Int) throws -> Int64? {
        let date = stamp.date.map(\.value)
        if date != previous.date || previous.days.count != 1 { previous = (date, [day(of: stamp, in: order)], "") }
        let hour = phrases[stamp.phrase]?.period?.hour(stamp.hour) ?? stamp.hour
        guard hour <= 24, stamp.hour <= 24, stamp.seconds >= 0 else {
            throw wrong(line, "there is no such time of day")
        }
        if let day = previous.days[0] { return Int64(day * 86_400 + hour % 24 * 3_600 + stamp.seconds) }
        if readings.contains(where: { day(of: stamp, in: $0.name) != nil }) { return nil }
        throw wrong(line, "its date does not exist, or is in the future")
    }

    private func wrong(_ line: Int, _ text: String) -> InputFlaw {
        flaw(line, text + ": correct it, or put > before the line if it is part of the message above")
    }

    private func flaw(_ line: Int, _ text: String) -> InputFlaw { InputFlaw("\(file), line \(line): \(text)") }

    // MARK: Deciding

    private mutating func decideOrder(line: Int, stamp: Stamp) throws {
        let yearLeads = stamp.date[0].digits > 2 || stamp.dateWords.contains(where: ["年", "년", "오전", "오후"].contains)
        func isUsual(_ reading: Reading) -> Bool {
            reading.name == "ymd" ? yearLeads || stamp.yearMayLead : reading.name != "ydm" && !yearLeads
        }
        let possible = readings.filter { $0.firstInvalid != line }
        let least = possible.filter(isUsual).map(\.cost).min() ?? .max
        var best = possible.filter { isUsual($0) && $0.cost == least }
        // An order that is unusual for stamps of this form wins only if its cost is lower by at least `proof`. With a
        // smaller lead it becomes one more candidate, so that the user is asked.
        let odd = possible.filter { $0.cost < least }
        if let lowest = odd.map(\.cost).min() {
            best = lowest <= least - Self.proof ? odd.filter { $0.cost == lowest } : best + odd
            if best.count > 1 { best.removeAll { $0.name == "ydm" } }
        }
        if let given { best = readings.filter { $0.name == given.rawValue } }
        guard let chosen = best.first else { throw flaw(line, "its date does not exist, or is in the future") }
        guard best.allSatisfy({ $0.hash == chosen.hash }) else {
            let options = best.map { "--dates \($0.name)" }.joined(separator: " or ")
            let written = stamp.date.map { "\($0.value)" }.joined(separator: "/")
            throw flaw(line, "the file does not tell day, month and year apart in \(written): add \(options)")
        }
        if let wrong = chosen.firstInvalid, wrong == line || chosen.invalid * 4 > count {
            throw flaw(wrong, "read as \(chosen.name), its date does not exist or is in the future: check --dates")
        }
        order = chosen.name
        previous = ([], [], "")
    }

    private mutating func decidePeriods() throws {
        if hasLateHour, phrases.count == 1 {
            phrases = [:]
            return
        }
        let unknown = phrases.filter { $0.value.period == nil && !$0.value.isNeutral }.sorted {
            $0.value.line < $1.value.line
        }
        guard let (phrase, found) = unknown.first, !hasLateHour else { return }
        // If there are only two phrases, the one that comes first within a day means the morning.
        if phrases.count == 2, turns.count == 1, let turn = turns.first?.key {
            phrases[turn[0]]?.period = .morning
            phrases[turn[1]]?.period = .afternoon
            return
        }
        throw flaw(
            found.line,
            "the file does not tell which time of day \(JSON.quoted(phrase)) is: replace it with AM or PM, "
                + "or export again with the phone set to 24 hours")
    }

    // MARK: Calendars

    /// Returns the stamp's date in days since 1970, if that date exists and lies between 2009, when WhatsApp appeared,
    /// and today. The calendar follows from the size of the year, and from an era's name if the stamp has one.
    private func day(of stamp: Stamp, in order: String) -> Int? {
        func field(_ letter: UInt8) -> (value: Int, digits: Int) {
            stamp.date[Array(order.utf8).firstIndex(of: letter) ?? 0]
        }
        let day = field(0x64)
        let month = field(0x6d)
        let year = field(0x79)
        guard day.digits <= 2, month.digits <= 2, (1...31).contains(day.value), (1...13).contains(month.value),
            year.digits > 2 || !["ydm", "myd"].contains(order)
        else { return nil }
        func has(_ eras: String...) -> Bool { stamp.dateWords.contains(where: eras.contains) }
        let (calendar, number): (Calendar.Identifier, Int) =
            switch year.value {
            case 1...40 where has("r", "令和"): (.gregorian, 2018 + year.value)
            case 21...31 where has("平成") || stamp.dateWords.first == "h": (.gregorian, 1988 + year.value)
            case ..<100 where has("ap", "ش"): (.persian, year.value + (year.value < 80 ? 1400 : 1300))
            case ..<100 where has("ah", "هـ"): (.islamicUmmAlQura, 1400 + year.value)
            case 98... where year.digits == 3 || has("民國", "民国"): (.gregorian, 1911 + year.value)
            case ..<52: (.gregorian, 2000 + year.value)
            // The next two cases are years of the Buddhist calendar, with two digits and with four.
            case ..<100: (.gregorian, 1957 + year.value)
            case 2500...: (.gregorian, year.value - 543)
            case 1380..<1425: (.persian, year.value)
            case 1425..<1500: (.islamicUmmAlQura, year.value)
            default: (.gregorian, year.value)
            }
        let since2009 = 14_245...max(14_245, today)
        return Self.day(number, month.value, day.value, in: calendar).flatMap { since2009.contains($0) ? $0 : nil }
    }

    /// Returns a date in days since 1970, or nil if there is no such date.
    static func day(_ year: Int, _ month: Int, _ day: Int, in identifier: Calendar.Identifier = .gregorian) -> Int? {
        var calendar = Calendar(identifier: identifier)
        calendar.timeZone = .gmt
        guard let date = calendar.date(from: DateComponents(year: year, month: month, day: day, hour: 12)),
            calendar.component(.day, from: date) == day, calendar.component(.month, from: date) == month
        else { return nil }
        return Int(date.timeIntervalSince1970) / 86_400
    }
}
