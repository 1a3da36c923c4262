internal import Foundation

/// The date and time at the beginning of a line in a WhatsApp export, split into numbers and words but not yet
/// interpreted. The parser depends on no language: a stamp is five or six numbers, with whatever the phone puts between
/// them.
struct Stamp {
    private struct Gap {
        var signs = ""
        var words: [String] = []
    }

    private static let maxScalars = 90

    /// A summary of the stamp's layout and punctuation. It is the same for all stamps that one phone writes.
    var shape: String
    /// The three numbers of the date, in the order in which they are written.
    var date: [(value: Int, digits: Int)]
    var hour: Int
    var seconds: Int
    /// Two lists: the words before the time, and the words after it.
    var words: [[String]]
    /// The words around the date's numbers, which may name an era.
    var dateWords: [String]
    private var written: Substring = ""
    /// The rest of the line after the stamp.
    var rest: Substring

    init?(_ line: String) {
        let scalars = line.unicodeScalars
        var numbers = [(value: Int, digits: Int)]()
        var gaps = [Gap()]
        var isInNumber = false
        var isInWord = false
        var isBracketed = false
        var wasSpace = false
        var end: (String.Index, String)? = nil
        var fallback: (index: String.Index, count: Int, gap: Gap)? = nil
        for index in scalars.indices.prefix(Self.maxScalars) {
            let scalar = scalars[index]
            let after = scalars.index(after: index)
            if scalar.isInvisibleMark { continue }
            if let digit = Self.digit(scalar) {
                if !isInNumber {
                    guard numbers.count < 6 else { break }
                    numbers.append((0, 0))
                    gaps.append(Gap())
                }
                let last = numbers[numbers.count - 1]
                guard last.digits < 4 else { break }
                numbers[numbers.count - 1] = (last.value * 10 + digit, last.digits + 1)
                isInNumber = true
                isInWord = false
                wasSpace = false
                continue
            }
            let gap = gaps.count - 1
            let isSpace = scalar.isASCII ? scalar == " " : scalar.properties.isWhitespace
            if numbers.count >= 5 {
                if isBracketed ? scalar == "]" : wasSpace && "-–—".unicodeScalars.contains(scalar) {
                    end = (after, isBracketed ? "]" : "-")
                    break
                }
                // Old exports have only a colon or a space before the sender's name, and no dash or bracket. So this
                // place is remembered as a possible end of the stamp.
                let word = gaps[gap].words.joined()
                let isKnown = word.isEmpty || word.utf8.count > 1 && DayPeriod.byWord[word] != nil
                if !isBracketed, isKnown, isSpace, numbers.count == 6 || gaps[gap].signs.hasSuffix(":") {
                    if fallback?.gap.signs.hasSuffix(":") != true { fallback = (after, numbers.count, gaps[gap]) }
                }
            }
            let isLetter = Self.isLetter(scalar)
            if isLetter {
                if !isInWord { gaps[gap].words.append("") }
                gaps[gap].words[gaps[gap].words.count - 1] += scalar.properties.lowercaseMapping
                guard gaps[gap].words.count <= 5 else { break }
            } else if scalar == "[", numbers.isEmpty, gaps[0].words.isEmpty {
                isBracketed = true
            } else if !isSpace {
                gaps[gap].signs.unicodeScalars.append(scalar)
            }
            isInNumber = false
            isInWord = isLetter
            wasSpace = isSpace
            // A colon and a space end a stamp of the old format, whatever follows.
            if fallback?.gap.signs.hasSuffix(":") == true { break }
        }
        // The old format applies if no dash or bracket was found. It also applies if a colon comes before the dash,
        // because the dash is then part of the message.
        if let fallback, end == nil || gaps[gaps.count - 1].signs.contains(":") {
            numbers = Array(numbers.prefix(fallback.count))
            gaps = gaps.prefix(fallback.count) + [fallback.gap]
            end = (fallback.index, fallback.gap.signs.hasSuffix(":") ? ":" : " ")
        }
        guard let end else { return nil }
        self.init(numbers, gaps, closedBy: end.1, rest: Substring(scalars[end.0...]))
        written = Substring(scalars[..<end.0])
    }

    private init?(_ numbers: [(value: Int, digits: Int)], _ gaps: [Gap], closedBy closer: String, rest: Substring) {
        let count = numbers.count - 3
        let isTimeFirst =
            gaps[1].signs == ":"
            || gaps[1].signs == "." && gaps[count + 1].signs != "." && gaps[count + 1].signs == gaps[count + 2].signs
                && gaps[count + 1].signs != ":" && !gaps[count + 1].signs.isEmpty
        let time = isTimeFirst ? 0 : 3
        let day = isTimeFirst ? count : 0
        let clock = numbers[time..<time + count]
        guard clock.allSatisfy({ $0.digits <= 2 }), numbers[time + 1].digits == 2 || gaps[time + 1].signs == ":",
            gaps[0].signs.allSatisfy({ $0 == "." })
        else { return nil }
        date = Array(numbers[day..<day + 3])
        hour = numbers[time].value
        let minute = numbers[time + 1].value
        let second = count == 3 ? numbers[time + 2].value : 0
        // An invalid minute or second is stored as -1, so that the line is refused later rather than taken for text.
        seconds = minute < 60 && second < 60 ? minute * 60 + second : -1
        words = [gaps[time].words, gaps[time + count].words]
        dateWords = gaps[day...day + 3].flatMap(\.words)
        shape = "\(closer)\(time)\(count)\(gaps[day + 1].signs) \(gaps[day + 2].signs) \(gaps[time + 1].signs)"
        self.rest = rest
    }

    private static func digit(_ scalar: Unicode.Scalar) -> Int? {
        if scalar.isASCII { return (0x30...0x39).contains(scalar.value) ? Int(scalar.value - 0x30) : nil }
        return scalar.properties.numericType == .decimal ? scalar.properties.numericValue.map { Int($0) } : nil
    }

    private static func isLetter(_ scalar: Unicode.Scalar) -> Bool {
        if scalar.isASCII { return (0x61...0x7a).contains(scalar.value | 0x20) }
        return scalar.properties.isAlphabetic
            || [.nonspacingMark, .spacingMark].contains(scalar.properties.generalCategory)
    }

    /// The time of day that the words beside the time name, such as the afternoon for "pm". It is nil if no word is
    /// known.
    var period: DayPeriod? {
        for length in (1...5).reversed() {
            for words in words.reversed() where words.count >= length {
                for start in (0...words.count - length).reversed() {
                    if let period = DayPeriod.byWord[words[start..<start + length].joined()] { return period }
                }
            }
        }
        return nil
    }

    /// Whether the stamp is spelled as in a language that may begin a date with a two-digit year. According to
    /// Unicode's CLDR, those are Korean (`23. 3. 25.`), Basque (`23/3/25 (15:04)`), Nepali, and on older phones
    /// Chinese, Japanese and Canadian French (`23-03-25 15 h 04`).
    var yearMayLead: Bool {
        func eastAsian(in text: Substring) -> Int { text.unicodeScalars.count { (0x3040...0xd7a3).contains($0.value) } }
        let text = String(written).visible
        let isNepali = text.contains { ("०"..."९").contains($0) } && ["", "पूर्वाह्न", "अपराह्न"].contains(phrase)
        // The rest of the line counts too, because a chat begins with a notice in the phone's language.
        return isNepali || eastAsian(in: written) > 0 || eastAsian(in: rest) >= 12 || text.contains("(")
            || text.contains(" h ")
            || text.components(separatedBy: ". ").prefix(3).allSatisfy { Int($0.drop { $0 == "[" }) != nil }
    }

    /// The words beside the time, joined with spaces.
    var phrase: String { words.joined().joined(separator: " ") }
}
