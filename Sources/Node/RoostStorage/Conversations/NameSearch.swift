/// A search for conversations by name. Every word of the search text must begin a word of the name. An empty text
/// matches every name.
struct NameSearch {
    private let text: String
    private let pattern: SearchPattern

    init(_ text: String) {
        self.text = text
        pattern = SearchPattern(text)
    }

    func matches(_ name: String) -> Bool {
        // A text that is only punctuation has no words, so it is matched literally.
        pattern.terms.isEmpty ? text.isEmpty || name.contains(text) : pattern.matches([name])
    }
}
