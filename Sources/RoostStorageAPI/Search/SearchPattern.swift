package import NIOCore
package import RoostModel
import RoostProtocol

/// What a search asks for. Each term must occur in a message: a word as the beginning of a word or after its
/// clitics, a run of glyphs anywhere, but whole and in its order.
package struct SearchPattern: Sendable {
    package typealias Word = SearchWords.Word

    /// The index is asked for this many tokens. The others are checked in the messages that it finds.
    private static let maxTokens = 16
    /// Characters of an excerpt, and how many of them may come before the first match.
    private static let excerptLength = 160
    private static let excerptLead = 24

    package private(set) var terms: [[Word]] = []
    /// The forms of each term's first word.
    private var forms: [WordForms] = []

    package init(_ text: String) {
        for word in SearchWords.of(text) {
            if word.isJoined { terms[terms.count - 1].append(word) } else { terms.append([word]) }
        }
        forms = terms.map { WordForms($0[0].folded) }
    }

    package var termCount: Int { Set(terms.map { $0.map(\.folded) }).count }
    package var hasGlyphs: Bool { terms.joined().contains(where: \.isGlyph) }

    /// Every message that matches has, for each of these, a token that begins with one of its forms.
    package var beginnings: [WordForms] {
        // The last glyph of a run is in the pair before it.
        let all = Set(terms.flatMap { SearchWords.tokens(of: $0).prefix(max(1, $0.count - 1)) })
        // The longest is likely the rarest.
        return all.sorted { ($1.utf8.count, $0) < ($0.utf8.count, $1) }.prefix(Self.maxTokens).map {
            WordForms(String($0.unicodeScalars.prefix(SearchWords.maxToken - WordForms.maxClitics)))
        }
    }

    /// What is searched of a message: its text, the names of its files, and the options of its poll.
    package static func texts(_ content: ByteBuffer, _ details: MessageDetails?) -> [String] {
        var texts = [JSONBody.text(of: content) ?? ""]
        if let details { texts += details.attachments.map(\.name) + (details.poll?.options ?? []) }
        return texts
    }

    package func matches(_ texts: [String]) -> Bool {
        let words = texts.flatMap(SearchWords.of)
        return terms.indices.allSatisfy { number in words.indices.contains { occurs(term: number, in: words, at: $0) } }
    }

    private func occurs(term number: Int, in words: [Word], at start: Int) -> Bool {
        let term: [Word] = terms[number]
        guard term[0].isGlyph else { return forms[number].match(words[start].folded) != nil }
        return start + term.count <= words.count
            && term.indices.allSatisfy { place in
                let word = words[start + place]
                return word.folded.utf8.elementsEqual(term[place].folded.utf8) && (place == 0 || word.isJoined)
            }
    }

    // MARK: Excerpts

    /// The passage around the first match, in parts. Those with an odd index are matches.
    package func excerpt(of message: Message) -> [String] {
        let texts: [String] = Self.texts(message.content, message.details)
        // Markdown is searched as it is written, so a match may be in what its words leave out, such as an address.
        if message.type == MarkdownWords.type, let text = texts.first {
            if let found = excerpt(of: MarkdownWords.of(text)) { return found }
            if let found = excerpt(of: MarkdownWords.of(text, keepingAddresses: true)) { return found }
        }
        return texts.lazy.compactMap(excerpt(of:)).first ?? []
    }

    /// Nil if no term occurs. Without terms, it is the beginning of the text.
    func excerpt(of text: String) -> [String]? {
        let words = SearchWords.of(text)
        let ranges = words.indices.lazy.flatMap { start in
            terms.indices.filter { occurs(term: $0, in: words, at: start) }.map {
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
        // By characters, so that no accent is parted from its letter.
        for index in text[start..<end].indices {
            add(text[index], isMatch: shown.contains { $0.overlaps(index..<text.index(after: index)) })
        }
        if end < text.endIndex { add("…", isMatch: false) }
        return parts
    }

    /// The part of the text that a term matches at the first of these words.
    private func range(ofTerm number: Int, _ words: ArraySlice<Word>, in text: String) -> Range<String.Index> {
        let term: [Word] = terms[number]
        let last = words[words.startIndex + term.count - 1].range
        let start = words[words.startIndex].range.lowerBound
        guard !term[0].isGlyph else { return start..<last.upperBound }
        // Folding changes lengths, so the end of a beginning is found by folding scalar after scalar.
        var end = start
        var missing = forms[number].match(words[words.startIndex].folded)?.unicodeScalars.count ?? 0
        while missing > 0, end < last.upperBound {
            missing -= SearchFolding.parts(of: text.unicodeScalars[end]).count
            end = text.unicodeScalars.index(after: end)
        }
        return start..<end
    }
}
