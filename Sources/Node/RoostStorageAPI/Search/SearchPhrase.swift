/// A part of a search that must occur as it is written: words in quotation marks, or a word with signs such as `C++20`.
/// Case and accents do not count, as everywhere in a search.
struct SearchPhrase: Sendable {
    private static let quotes: Set<Character> = ["\"", "“", "”", "„", "«", "»", "「", "」", "＂"]
    /// The punctuation of a sentence, which is not part of the word that it precedes or follows.
    private static let punctuation: Set<Character> = quotes.union(".,;:!?…()[]{}'‘’‚‹›¿¡、。，！？：；（）،؟؛")

    private let words: [SearchWords.Word]
    /// The signs before each word, and then those after the last word. Where there are none, any gap matches.
    private let signs: [String]
    /// Whether the last word must be whole. Otherwise it matches a word's beginning, for somebody who is still typing.
    private let isWhole: Bool
    /// The forms of the first word, which Arabic and Hebrew may join to an article or a preposition.
    private let forms: WordForms

    /// Splits the text of a search into its phrases and its other words.
    static func split(_ text: String) -> (phrases: [SearchPhrase], rest: String) {
        var phrases: [SearchPhrase] = []
        var rest = ""
        var remaining = text.drop(while: \.isWhitespace)
        while let first = remaining.first {
            let quoted = remaining.dropFirst().prefix { !quotes.contains($0) }
            let isQuoted = quotes.contains(first) && quoted.endIndex < remaining.endIndex
            let part = isQuoted ? quoted : remaining.prefix { !$0.isWhitespace }
            if let phrase = SearchPhrase(String(isQuoted ? part : withoutPunctuation(part)), isQuoted: isQuoted) {
                phrases.append(phrase)
            } else {
                rest += " " + part
            }
            remaining = remaining[part.endIndex...].dropFirst(isQuoted ? 1 : 0).drop(while: \.isWhitespace)
        }
        return (phrases, rest)
    }

    private static func withoutPunctuation(_ word: Substring) -> Substring {
        // A single leading dot belongs to the word, as in ".NET".
        var bare = word.hasPrefix(".") && !word.hasPrefix("..") ? word : word.drop(while: punctuation.contains)
        while bare.last.map(punctuation.contains) == true { bare.removeLast() }
        return bare
    }

    /// Returns nil for a text without words, and for an unquoted text without signs.
    private init?(_ text: String, isQuoted: Bool) {
        let words = SearchWords.of(text)
        guard let first = words.first else { return nil }
        // Scripts without spaces put punctuation between words that are meant separately.
        let hasSigns = isQuoted || !words.contains(where: \.isGlyph)
        signs = (0...words.count).map { hasSigns ? Self.signs(before: $0, of: words, in: text) : "" }
        guard isQuoted || signs.contains(where: { !$0.isEmpty }) else { return nil }
        self.words = words
        isWhole = isQuoted || signs.last != ""
        forms = isQuoted ? WordForms(anyOf: [first.folded], core: first.folded) : WordForms(first.folded)
    }

    /// Returns the signs between a word and the one before it, with one space for any white space among them.
    private static func gap(before place: Int, of words: [SearchWords.Word], in text: String) -> String {
        let start = place == 0 ? text.startIndex : words[place - 1].range.upperBound
        let end = place == words.count ? text.endIndex : words[place].range.lowerBound
        var gap = String.UnicodeScalarView()
        // Markdown puts a backslash before a sign.
        for scalar in text.unicodeScalars[start..<max(start, end)]
        where scalar != "\\" && !scalar.properties.isDefaultIgnorableCodePoint {
            let sign = plain(scalar)
            if sign != " " || gap.last != " " { gap.append(sign) }
        }
        return String(gap)
    }

    /// Returns one form for the signs on which keyboards disagree: spaces, apostrophes and the wide forms of ASCII.
    private static func plain(_ sign: Unicode.Scalar) -> Unicode.Scalar {
        switch sign {
        case "’", "‘", "ʼ": "'"
        case "！"..."～": Unicode.Scalar(sign.value - 0xfee0) ?? sign
        default: sign.properties.isWhitespace ? " " : sign
        }
    }

    private static func signs(before place: Int, of words: [SearchWords.Word], in text: String) -> String {
        var gap = gap(before: place, of: words, in: text)
        if place == 0 || gap == " " { gap.trimPrefix(" ") }
        return place == words.count && gap.hasSuffix(" ") ? String(gap.dropLast()) : gap
    }

    /// The phrase's words as the search index has them, with a final space if the last word must be whole. It is nil if
    /// the index may have them in another form.
    var indexed: WordForms? {
        guard forms.beginnings.count == 1,
            words.allSatisfy({ !$0.isGlyph && $0.folded.unicodeScalars.count < SearchWords.maxToken })
        else { return nil }
        let text = words.map(\.folded).joined(separator: " ") + (isWhole ? " " : "")
        return WordForms(anyOf: [text], core: text)
    }

    /// Returns the part of `text` that the phrase matches, if it begins at the word `start`.
    /// - Parameter found: the words of `text`.
    func range(in text: String, _ found: [SearchWords.Word], at start: Int) -> Range<String.Index>? {
        let end = start + words.count
        guard end <= found.count, words.indices.allSatisfy({ matches(word: $0, found[start + $0].folded) }) else {
            return nil
        }
        for (place, wanted) in signs.enumerated() where !wanted.isEmpty {
            let gap = Self.gap(before: start + place, of: found, in: text)
            guard place == 0 ? gap.hasSuffix(wanted) : place == words.count ? gap.hasPrefix(wanted) : gap == wanted
            else { return nil }
        }
        let scalars = text.unicodeScalars
        let before = -signs[0].unicodeScalars.count
        let after = signs[words.count].unicodeScalars.count
        let first = scalars.index(found[start].range.lowerBound, offsetBy: before, limitedBy: text.startIndex)
        let last = scalars.index(found[end - 1].range.upperBound, offsetBy: after, limitedBy: text.endIndex)
        return (first ?? text.startIndex)..<(last ?? text.endIndex)
    }

    private func matches(word place: Int, _ word: String) -> Bool {
        let own = words[place].folded
        guard let match = place == 0 ? forms.match(word) : word.utf8.starts(with: own.utf8) ? own : nil else {
            return false
        }
        return match.utf8.count == word.utf8.count || !isWhole && place == words.count - 1
    }
}
