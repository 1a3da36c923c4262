/// Writes styles, quotations and links in the markup of Roost's chat.
enum Markup {
    /// Puts `sign`, such as `*` for bold, around the words of each line. A style works only within one line, and only
    /// if no space stands between the sign and the words.
    static func styled(_ text: String, _ sign: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { line in
            let before = line.prefix(while: \.isWhitespace)
            let after = line.dropFirst(before.count).reversed().prefix(while: \.isWhitespace).count
            let words = line.dropFirst(before.count).dropLast(after)
            return words.isEmpty ? String(line) : "\(before)\(sign)\(words)\(sign)\(line.suffix(after))"
        }.joined(separator: "\n")
    }

    static func quoted(_ text: String) -> String {
        text.split(separator: "\n", omittingEmptySubsequences: false).map { "> \($0)" }.joined(separator: "\n")
    }

    /// Returns the text for a link. The URL is shown beside the label, unless both say the same.
    static func link(_ url: String, label: String?) -> String {
        guard let label, !label.isEmpty else { return url }
        if url == "mailto:" + label || url == "tel:" + label { return label }
        let isSame = ["", "http://", "https://"].contains { url == $0 + label || url == $0 + label + "/" }
        return isSame ? url : "\(label) (\(url))"
    }
}

extension History.Person {
    /// The name to write after `@` in a mention of this person: their username, unless that is a generated one.
    var mention: String { account ?? placeholder ?? name }
}
