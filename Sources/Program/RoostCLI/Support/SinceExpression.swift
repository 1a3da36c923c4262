/// `--since`: UNIX seconds, or "N seconds|minutes|hours|days ago".
enum SinceExpression {
    private static let units: [Substring: Double] = ["second": 1, "minute": 60, "hour": 3_600, "day": 86_400]

    /// UNIX seconds; nil for anything else. A time before 1970 is 0.
    static func parse(_ text: String, now: Double) -> Double? {
        let words = text.lowercased().split(whereSeparator: \.isWhitespace)
        if words.count == 1, let seconds = Double(words[0]), seconds.isFinite, seconds >= 0 { return seconds }
        guard words.count == 3, words[2] == "ago", let count = Double(words[0]), count.isFinite, count >= 0,
            let unit = units[words[1].hasSuffix("s") ? words[1].dropLast() : words[1]]
        else { return nil }
        return max(0, now - count * unit)
    }
}
