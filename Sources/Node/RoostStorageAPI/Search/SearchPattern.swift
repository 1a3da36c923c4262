package import NIOCore
package import RoostModel
import RoostProtocol

/// The parsed text of a search. It consists of *terms*, each of which must occur in a message.
///
/// A term is either a word or a run of *glyphs*, which are symbols or the characters of scripts without spaces. A word
/// matches the beginning of a word in the message, also after the *clitics* (articles, conjunctions and prepositions)
/// that Arabic and Hebrew join to a word. A run of glyphs matches anywhere, but only whole and in order. A search of
/// messages may also have a `SearchPhrase`, whose terms must occur together and as they are written.
package struct SearchPattern: Sendable {
    package typealias Word = SearchWords.Word

    /// The most *tokens* (the units that the search index stores: words and pairs of glyphs) that are looked up in the
    /// index. The rest of the search is checked in the messages that the index finds.
    private static let maxTokens = 16
    /// The most characters in an excerpt. `excerptLead` of them may come before the first match.
    private static let excerptLength = 160
    private static let excerptLead = 24

    package private(set) var terms: [[Word]] = []
    /// For each term, the forms in which its first word may occur.
    private var forms: [WordForms] = []

    private var phrases: [SearchPhrase] = []
    /// The indexes of the terms that are in no phrase.
    private var looseTerms: [Int] = []

    /// - Parameter asWritten: whether quotation marks and signs make phrases. Otherwise they only separate words.
    package init(_ text: String, asWritten: Bool = false) {
        for word in SearchWords.of(text) {
            if word.isJoined { terms[terms.count - 1].append(word) } else { terms.append([word]) }
        }
        forms = terms.map { WordForms($0[0].folded) }
        looseTerms = Array(terms.indices)
        guard asWritten, case let (phrases, rest) = SearchPhrase.split(text), !phrases.isEmpty else { return }
        let loose = Set(SearchPattern(rest).terms.map { $0.map(\.folded) })
        self.phrases = phrases
        looseTerms = terms.indices.filter { [terms] in loose.contains(terms[$0].map(\.folded)) }
    }

    package var termCount: Int { Set(terms.map { $0.map(\.folded) }).count }
    package var hasGlyphs: Bool { terms.joined().contains(where: \.isGlyph) }

    /// What to look up in the search index. For each element, every matching message has a token that begins with one
    /// of the element's forms.
    package var beginnings: [WordForms] {
        // The last glyph of a run needs no token of its own, because the pair before it contains that glyph.
        let all = Set(terms.flatMap { SearchWords.tokens(of: $0).prefix(max(1, $0.count - 1)) })
        // The longest tokens come first, because they are likely to be the rarest.
        let tokens = all.sorted { ($1.utf8.count, $0) < ($0.utf8.count, $1) }.prefix(Self.maxTokens).map {
            WordForms(String($0.unicodeScalars.prefix(SearchWords.maxToken - WordForms.maxClitics)))
        }
        return tokens + phrases.compactMap(\.indexed).prefix(Self.maxTokens)
    }

    /// Returns the searchable texts of a message: its content, the names of its files, and the options of its poll.
    package static func texts(_ content: ByteBuffer, _ details: MessageDetails?) -> [String] {
        var texts = [JSONBody.text(of: content) ?? ""]
        if let details { texts += details.attachments.map(\.name) + (details.poll?.options ?? []) }
        return texts
    }

    package func matches(_ texts: [String]) -> Bool {
        let parts = texts.map(SearchWords.of)
        let words = Array(parts.joined())
        return looseTerms.allSatisfy { number in words.indices.contains { occurs(term: number, in: words, at: $0) } }
            && phrases.allSatisfy { phrase in
                zip(texts, parts).contains { text, words in
                    words.indices.contains { phrase.range(in: text, words, at: $0) != nil }
                }
            }
    }

    private func occurs(term number: Int, in words: [Word], at start: Int) -> Bool {
        let term = terms[number]
        guard term[0].isGlyph else { return forms[number].match(words[start].folded) != nil }
        return start + term.count <= words.count
            && term.indices.allSatisfy { place in
                let word = words[start + place]
                return word.folded.utf8.elementsEqual(term[place].folded.utf8) && (place == 0 || word.isJoined)
            }
    }

    // MARK: Excerpts

    /// Returns the passage around the first match in a message, split into parts. The parts with an odd index are
    /// matches.
    package func excerpt(of message: Message) -> [String] {
        let texts = Self.texts(message.content, message.details)
        // Markdown is searched as it is written, but the excerpt prefers its plain words. A match may lie in something
        // that the plain words leave out, such as a link's URL, so there are fallbacks.
        if message.type == MarkdownWords.type, let text = texts.first {
            if let found = excerpt(of: MarkdownWords.of(text)) { return found }
            if let found = excerpt(of: MarkdownWords.of(text, keepingAddresses: true)) { return found }
        }
        return texts.lazy.compactMap(excerpt(of:)).first ?? []
    }

    /// Returns the passage around the first match in a text, or nil if no term occurs. For a pattern without terms, it
    /// returns the beginning of the text.
    func excerpt(of text: String) -> [String]? {
        let words = SearchWords.of(text)
        let ranges = words.indices.lazy.flatMap { start in
            phrases.compactMap { $0.range(in: text, words, at: start) }
                + looseTerms.filter { occurs(term: $0, in: words, at: start) }.map {
                    range(ofTerm: $0, words[start...], in: text)
                }
        }
        let beginning: String.Index? = terms.isEmpty && !text.isEmpty ? text.startIndex : nil
        guard let first = ranges.first(where: { _ in true })?.lowerBound ?? beginning else { return nil }
        let start = text.index(first, offsetBy: -Self.excerptLead, limitedBy: text.startIndex) ?? text.startIndex
        let end = text.index(start, offsetBy: Self.excerptLength, limitedBy: text.endIndex) ?? text.endIndex
        let shown = Array(ranges.prefix { $0.lowerBound < end })
        var parts = [start > text.startIndex ? "…" : ""]
        func add(_ character: Character, isMatch: Bool) {
            if isMatch == (parts.count % 2 == 1) { parts.append("") }
            parts[parts.count - 1].append(character)
        }
        // The loop steps by whole characters, so that no accent is separated from its letter.
        for index in text[start..<end].indices {
            add(text[index], isMatch: shown.contains { $0.overlaps(index..<text.index(after: index)) })
        }
        if end < text.endIndex { add("…", isMatch: false) }
        return parts
    }

    /// Returns the range of `text` that a term matches, starting at the first of `words`.
    private func range(ofTerm number: Int, _ words: ArraySlice<Word>, in text: String) -> Range<String.Index> {
        let term = terms[number]
        let last = words[words.startIndex + term.count - 1].range
        let start = words[words.startIndex].range.lowerBound
        guard !term[0].isGlyph else { return start..<last.upperBound }
        // The term may match only a prefix of the word. Folding away case and accents changes lengths, so the end of
        // that prefix is found by folding the text scalar by scalar.
        var end = start
        var missing = forms[number].match(words[words.startIndex].folded)?.unicodeScalars.count ?? 0
        while missing > 0, end < last.upperBound {
            missing -= SearchFolding.parts(of: text.unicodeScalars[end]).count
            end = text.unicodeScalars.index(after: end)
        }
        return start..<end
    }
}
