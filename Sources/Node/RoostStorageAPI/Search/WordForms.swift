/// The ways in which a word of a query may begin a word of a text.
///
/// Arabic and Hebrew join *clitics* (articles, conjunctions and prepositions) to the next word. Only a dictionary could
/// tell them from a word's own first letters, so texts are indexed as they are written, and a query tries every clitic.
package struct WordForms: Sendable, Hashable {
    private struct Form: Sendable, Hashable {
        var text: String
        /// Whether the form must match a whole word, and not just its beginning. That is so for a short stem, because
        /// many unrelated words contain a short stem after their first letter.
        var isWhole: Bool
    }

    /// A stem with fewer letters than this number counts as short. A stem with a single letter gets no clitics at all.
    private static let minLetters: Int = 3
    /// The most letters that clitics add to a word. Each such letter takes two bytes in UTF-8.
    static let maxClitics: Int = 5

    /// All forms, of which the first is the query's word itself.
    private var forms: [Form]
    /// A substring that every form contains.
    package private(set) var core: String

    package var beginnings: [String] { forms.map(\.text) }

    /// Builds the forms of a query's word, which `SearchWords` must already have *folded* to remove case and accents.
    package init(_ word: String) {
        forms = [Form(text: word, isWhole: false)]
        core = word
        switch word.unicodeScalars.first?.value ?? 0 {
        case Arabic.letters: addArabic(word)
        case Hebrew.letters: addHebrew(word)
        default: break
        }
    }

    /// Creates forms that match a word with any of these beginnings, which must all contain `core`.
    package init(anyOf beginnings: [String], core: String) {
        forms = beginnings.map { Form(text: $0, isWhole: false) }
        self.core = core
    }

    /// Returns the form with which a folded word of a text begins, or nil if there is none.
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

    /// Returns the Arabic or Hebrew article that may be joined to the front of a name which begins with this folded
    /// word, or nil for other scripts.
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
        let word = forms[0].text
        let isShort = stem.count < Self.minLetters
        forms += clitics.map { Form(text: $0 + stem, isWhole: isShort) }.filter { $0.text != word }
    }

    // MARK: Arabic

    private enum Arabic {
        static let letters: ClosedRange<UInt32> = 0x621...0x64a
        static let article: String = "ال"
        /// The conjunctions "and" and "so". The empty string stands for no conjunction.
        static let conjunctions: [String] = ["", "و", "ف"]
        /// The clitics without an article: a conjunction, then one of the prepositions "with", "like" and "for", each
        /// optional. The article never precedes a preposition.
        static let indefinite: [String] = combined(conjunctions, ["", "ب", "ك", "ل"])
        /// The clitics that end with the article. After the preposition "for", the article loses its first letter,
        /// alef.
        static let definite: [String] = combined(conjunctions, [article, "بال", "كال", "لل"])
        static let future: [String] = combined(conjunctions, ["س"])
        /// The letters with which a verb in the present tense begins.
        static let persons: [Character] = ["ا", "ت", "ن", "ي"]
        /// The feminine ending teh marbuta, which folding turns into a heh. Before a joined pronoun, it is written as a
        /// teh.
        static let feminine: (alone: Character, joined: String) = ("ه", "ت")
    }

    private mutating func addArabic(_ word: String) {
        add(word, after: Arabic.indefinite + Arabic.definite)
        if word.count >= Self.minLetters, word.first.map(Arabic.persons.contains) == true {
            add(word, after: Arabic.future)
        }
        let stem = String(word.dropFirst(Arabic.definite.first(where: word.hasPrefix)?.count ?? 0))
        // If only two letters follow what looks like the article, it is often part of the word, as in الله and الآن. So
        // the forms of such a stem must keep an article.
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
        /// The conjunction "and". The empty string stands for no conjunction.
        static let conjunctions: [String] = ["", "ו"]
        /// The prepositions "in", "like" and "to", after which the article is not written.
        static let prepositions: [String] = ["", "ב", "כ", "ל"]
        /// All combinations of clitics: "and", then "that" or "when", then a preposition or the article, each optional.
        /// Here the prepositions also include "from", which the article may follow.
        static let all: [String] = combined(
            combined(conjunctions, ["", "ש", "כש"]), prepositions + [article, "מ", "מה"])
    }

    private mutating func addHebrew(_ word: String) {
        add(word, after: Hebrew.all)
        guard word.hasPrefix(Hebrew.article), word.count > Self.minLetters else { return }
        // Many words begin with the article's letter without having an article. So only a few clitics may replace that
        // letter: הורים (parents) must not find מורים (teachers).
        add(String(word.dropFirst()), after: combined(Hebrew.conjunctions, Hebrew.prepositions))
    }
}

private func combined(_ firsts: [String], _ seconds: [String]) -> [String] {
    firsts.flatMap { first in seconds.map { first + $0 } }
}
