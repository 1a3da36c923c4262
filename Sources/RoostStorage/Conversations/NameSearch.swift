/// A search for conversations by name. Every word of the text must begin a word of the name.
/// An empty text finds all.
struct NameSearch {
    private let text: String
    private let pattern: SearchPattern

    init(_ text: String) {
        self.text = text
        pattern = SearchPattern(text)
    }

    func matches(_ name: String) -> Bool {
        // Punctuation alone is no word.
        pattern.terms.isEmpty ? text.isEmpty || name.contains(text) : pattern.matches([name])
    }
}
