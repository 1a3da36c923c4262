/// The ways in which a word of a query may begin a word of a text.
///
/// Arabic and Hebrew join *clitics* (articles, conjunctions and prepositions) to the next word. Only a dictionary could
/// tell them from a word's own first letters, so texts are indexed as they are written, and a query tries every clitic.
package struct WordForms: Sendable, Hashable {
    private struct Form: Sendable, Hashable {
        var text: String
        /// Many unrelated words have a short stem after their first letter, so such a form must be the whole word.
        var isWhole: Bool
    }

    /// A stem with fewer letters is short, and one with a single letter takes no clitics.
    private static let minLetters: Int = 3
    /// The most letters that clitics add to a word. Each takes two bytes.
    static let maxClitics: Int = 5

    /// The word itself comes first.
    private var forms: [Form]
    /// A part that every form contains.
    package private(set) var core: String

    package var beginnings: [String] { forms.map(\.text) }

    /// - Parameter word: folded by `SearchWords`.
    package init(_ word: String) {
        forms = [Form(text: word, isWhole: false)]
        core = word
        switch word.unicodeScalars.first?.value ?? 0 {
        case Arabic.letters: addArabic(word)
        case Hebrew.letters: addHebrew(word)
        default: break
        }
    }

    /// Stands for any of these beginnings, which all contain `core`.
    package init(anyOf beginnings: [String], core: String) {
        forms = beginnings.map { Form(text: $0, isWhole: false) }
        self.core = core
    }

    /// The form with which a folded word of a text begins, if any.
    func match(_ word: String) -> String? {
        if word.utf8.starts(with: forms[0].text.utf8) { return forms[0].text }
        guard forms.count > 1,
            (0...Self.maxClitics).contains(where: { word.utf8.dropFirst(2 * $0).starts(with: core.utf8) })
        else { return nil }
        return forms.first {
            $0.isWhole ? word.utf8.elementsEqual($0.text.utf8) : word.utf8.starts(with: $0.text.utf8)
        }?
        .text
    }

    /// The article that may stand before a name which begins with this folded word.
    package static func article(before word: String) -> String? {
        switch word.unicodeScalars.first?.value ?? 0 {
        case Arabic.letters: Arabic.article
        case Hebrew.letters: Hebrew.article
        default: nil
        }
    }

    private mutating func add(_ stem: String, after clitics: [String]) {
        guard stem.count > 1 else { return }
        if stem.count < core.count { core = stem }
        let word: String = forms[0].text
        let isShort = stem.count < Self.minLetters
        forms += clitics.map { Form(text: $0 + stem, isWhole: isShort) }.filter { $0.text != word }
    }

    // MARK: Arabic

    private enum Arabic {
        static let letters: ClosedRange<UInt32> = 0x621...0x64a
        static let article: String = "ال"
        /// "And" and "so".
        static let conjunctions: [String] = ["", "و", "ف"]
        /// "With", "like" and "for", which the article cannot come before.
        static let indefinite: [String] = combined(conjunctions, ["", "ب", "ك", "ل"])
        /// The article loses its alef after "for".
        static let definite: [String] = combined(conjunctions, [article, "بال", "كال", "لل"])
        static let future: [String] = combined(conjunctions, ["س"])
        /// The letters with which a verb in the present tense begins.
        static let persons: [Character] = ["ا", "ت", "ن", "ي"]
        /// A teh marbuta, which is folded to a heh, turns into a teh before a pronoun.
        static let feminine: (alone: Character, joined: String) = ("ه", "ت")
    }

    private mutating func addArabic(_ word: String) {
        add(word, after: Arabic.indefinite + Arabic.definite)
        if word.count >= Self.minLetters, word.first.map(Arabic.persons.contains) == true {
            add(word, after: Arabic.future)
        }
        let stem = String(word.dropFirst(Arabic.definite.first(where: word.hasPrefix)?.count ?? 0))
        // What looks like the article before two letters is often part of a word, as in الله and الآن.
        let clitics: [String] = stem.count < Self.minLetters ? Arabic.definite : Arabic.indefinite + Arabic.definite
        if stem != word { add(stem, after: clitics) }
        guard stem.count > Self.minLetters, stem.last == Arabic.feminine.alone else { return }
        core = String(stem.dropLast())
        add(core + Arabic.feminine.joined, after: Arabic.indefinite)
    }

    // MARK: Hebrew

    private enum Hebrew {
        static let letters: ClosedRange<UInt32> = 0x5d0...0x5ea
        static let article: String = "ה"
        /// "And".
        static let conjunctions: [String] = ["", "ו"]
        /// "In", "like" and "to", which absorb the article.
        static let prepositions: [String] = ["", "ב", "כ", "ל"]
        /// "That" and "when" come before the prepositions, among which is "from".
        static let all: [String] = combined(
            combined(conjunctions, ["", "ש", "כש"]), prepositions + [article, "מ", "מה"])
    }

    private mutating func addHebrew(_ word: String) {
        add(word, after: Hebrew.all)
        guard word.hasPrefix(Hebrew.article), word.count > Self.minLetters else { return }
        // Many words begin with this letter, so fewer clitics may replace it: הורים must not find מורים.
        add(String(word.dropFirst()), after: combined(Hebrew.conjunctions, Hebrew.prepositions))
    }
}

private func combined(_ firsts: [String], _ seconds: [String]) -> [String] {
    firsts.flatMap { first in seconds.map { first + $0 } }
}
