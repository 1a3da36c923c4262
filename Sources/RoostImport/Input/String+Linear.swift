/// Operations on texts that take linear time for any input. The standard library's searches step backwards over
/// characters, which takes quadratic time in a run of flags, and its comparisons sort each run of combining marks.
extension String {
    /// The longest run of combining marks that `withBoundedMarks` leaves alone. No language needs more than a few.
    private static let maxMarks: Int = 128

    /// The text with an invisible combining grapheme joiner in each overlong run of combining marks, as in Unicode's
    /// Stream-Safe Text Format. The joiner ends the run that a comparison must sort.
    var withBoundedMarks: String {
        // The first combining mark, U+0300, begins with this byte, and each mark has at least two bytes.
        guard utf8.count > 2 * Self.maxMarks, utf8.contains(where: { $0 >= 0xcc }) else { return self }
        var result = ""
        var run = 0
        for scalar in unicodeScalars {
            // Some Tibetan vowels have no combining class themselves, but decompose into marks that have one.
            let isMark =
                scalar.properties.canonicalCombiningClass != .notReordered || (0xf73...0xf81).contains(scalar.value)
            run = isMark ? run + 1 : 0
            if run > Self.maxMarks {
                result.unicodeScalars.append("\u{34f}")
                run = 1
            }
            result.unicodeScalars.append(scalar)
        }
        return result
    }

    /// Returns whether the text contains the bytes of `part`. This is the search of Knuth, Morris and Pratt.
    func containsBytes(of part: String) -> Bool {
        let wanted = Array(part.utf8)
        guard !wanted.isEmpty else { return true }
        // For each prefix of `wanted`, this is the length of the longest shorter prefix with which it ends.
        var borders = [0]
        func extended(_ matched: Int, by byte: UInt8) -> Int {
            var length = matched
            while length > 0, wanted[length] != byte { length = borders[length - 1] }
            return wanted[length] == byte ? length + 1 : 0
        }
        for index in 1..<wanted.count {
            let border = extended(borders[index - 1], by: wanted[index])
            borders.append(border)
        }
        var matched = 0
        for byte in utf8 {
            matched = extended(matched, by: byte)
            if matched == wanted.count { return true }
        }
        return false
    }

    func replacingScalar(_ scalar: Unicode.Scalar, with replacement: String) -> String {
        guard unicodeScalars.contains(scalar) else { return self }
        return unicodeScalars.split(separator: scalar, omittingEmptySubsequences: false).map { String($0) }
            .joined(separator: replacement)
    }
}
