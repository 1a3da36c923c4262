internal import Foundation
internal import RoostChat
internal import RoostHTTPServer
internal import RoostModel
internal import RoostProtocol

/// The words and filters of a search with the MCP tool `search_messages`. A filter is given as an argument of the tool,
/// or as a word of the query such as `from:ann`.
struct SearchTerms {
    private static let filters: [StaticString] = ["from", "has", "after", "before"]
    /// Filters that language models know from other products. Roost searches for them as ordinary words, which probably
    /// finds nothing, so the result gets a note.
    private static let foreignFilters: [String] = ["in:", "is:", "to:", "on:", "during:"]

    let words: String
    let foreignFilter: String?
    let from: String?
    let part: SearchFilter.Part?
    let mentionsUser: Bool
    /// `after` and `before` limit the time at which a message was sent, in microseconds since 1970.
    let after: Int64?
    let before: Int64?

    var hasFilter: Bool { from != nil || part != nil || mentionsUser || after != nil || before != nil }

    init(_ arguments: JSONBody) throws {
        var words = Self.split(try arguments.optional("query") ?? "")
        var values: [String: String] = [:]
        for name in Self.filters {
            let prefix = "\(name):"
            let inline = words.filter { $0.hasPrefix(prefix) && $0 != prefix }
            var given = Set(inline.map { String($0.dropFirst(prefix.count).filter { $0 != "\"" }) })
            if let value: String = try arguments.optional(name) { given.insert(value) }
            guard given.count <= 1 else { throw Problem.invalid("\(name) takes one value: search once for each") }
            values[name.description] = given.first
            words.removeAll { $0.hasPrefix(prefix) && $0 != prefix }
        }
        foreignFilter = Self.foreignFilters.first { filter in words.contains { $0.hasPrefix(filter) && $0 != filter } }
        mentionsUser = try words.contains("mentions:me") || arguments.optional("mentions") == true
        self.words = words.filter { $0 != "mentions:me" }.joined(separator: " ")
        from = values["from"]
        part = values["has"].flatMap { SearchFilter.Part(name: $0.lowercased()) }
        guard values["has"] == nil || part != nil else { throw Problem.invalid("has must be file, link or poll") }
        after = try values["after"].map { try Self.time($0, named: "after") }
        before = try values["before"].map { try Self.time($0, named: "before") }
        guard after ?? 0 < before ?? .max else {
            throw Problem.invalid("after must be earlier than before: a date means the start of that day")
        }
    }

    /// Splits a query into words. Spaces between double quotes do not end a word, as in `from:"Ann Lee"`.
    private static func split(_ query: String) -> [String] {
        var words = [""]
        var isQuoted = false
        for character in query {
            if character == "\"" { isQuoted.toggle() }
            if character.isWhitespace, !isQuoted { words.append("") } else { words[words.count - 1].append(character) }
        }
        return words.filter { !$0.isEmpty }
    }

    private static func time(_ text: String, named name: String) throws -> Int64 {
        // Only a number in this range is taken as UNIX seconds. A smaller number is probably a year, a seq or a date
        // without hyphens, and a larger number is probably milliseconds.
        let number = Double(text).flatMap { (1e8..<1e11).contains($0) ? $0 : nil }
        guard let time = (number ?? seconds(ofDate: text)).flatMap({ Timestamps.microseconds(max(0, $0)) }) else {
            throw Problem.invalid("\(name) must be like 2026-03-09 or 2026-03-09T14:00:00+01:00, or UNIX seconds")
        }
        return time
    }

    private static func seconds(ofDate text: String) -> Double? {
        let pattern = /(\d{4}-\d\d-\d\d)(?:[T ](\d\d:\d\d)(:\d\d)?(\.\d{1,9})?(?:Z|([+-])(\d\d):?(\d\d))?)?/
        guard
            let (_, day, clock, second, fraction, sign, hours, minutes) = text.wholeMatch(
                of: pattern.asciiOnlyDigits())?.output
        else { return nil }
        let local = "\(day)T\(clock ?? "00:00")\(second ?? ":00")Z"
        let style = Date.ISO8601FormatStyle()
        // The date is formatted again and compared, because the parser would turn 30 February into a day of March.
        guard let date = try? style.parse(local), style.format(date) == local else { return nil }
        func number(_ digits: Substring?) -> Double { digits.flatMap { Double($0) } ?? 0 }
        let offset = number(hours) * 3_600 + number(minutes) * 60
        return date.timeIntervalSince1970 + number(fraction) + (sign == "-" ? offset : -offset)
    }
}
