/// The standard library sorts each run of combining marks whenever it compares or hashes a string, which takes quadratic
/// time. So text from outside is passed through `withBoundedMarks` where it becomes a string.
extension String {
    /// The longest run of combining marks that `withBoundedMarks` leaves alone. No language needs more than a few.
    private static let maxMarks: Int = 128

    /// The text with an invisible combining grapheme joiner in each overlong run of combining marks, as in Unicode's
    /// Stream-Safe Text Format. The joiner ends the run that a comparison must sort.
    package var withBoundedMarks: String {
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
}
