/// Finds formulas in TeX's notation, which are shown as they are written. No search passes the next opening sign.
enum MarkdownFormula {
    typealias Text = MarkdownWords.Text

    /// The formula with which the text begins, if any.
    static func beginning(_ text: Text) -> Text? {
        switch text.first {
        case "$": inDollars(text)
        case "\\": inBrackets(text)
        default: nil
        }
    }

    /// If the line opens a formula of several lines, returns the line that closes it.
    static func end(ofBlock line: Text) -> Text? {
        line == ["$", "$"] ? line : line == ["\\", "["] ? ["\\", "]"] : nil
    }

    private static func inDollars(_ text: Text) -> Text? {
        let signs: Text = text.prefix(2).prefix { $0 == "$" }
        let body: Text = text[signs.endIndex...].prefix { $0 != "$" && $0 != "`" }
        guard !body.isEmpty, text[body.endIndex...].starts(with: signs) else { return nil }
        // In "**5$** or **6$**", the first sign opens nothing.
        guard signs.count == 2 || body.first != "*" else { return nil }
        // In "$5 or $6" and "$HOME/$USER", the second sign closes nothing.
        let next: Unicode.Scalar = text[body.endIndex...].dropFirst().first ?? " "
        guard signs.count == 2 || body.trimmed == body && !(next.isASCII && next.isLetterOrDigit) else { return nil }
        return text.prefix(body.count + 2 * signs.count)
    }

    private static func inBrackets(_ text: Text) -> Text? {
        guard let open = text.dropFirst().first, open.isOne(of: "(["),
            let end = text.indices.dropFirst(3).first(where: { text[$0 - 1] == "\\" && text[$0].isOne(of: "()[]") }),
            text[end] == (open == "(" ? ")" : "]")
        else { return nil }
        // Square brackets are more often escaped so that they make no link.
        return open == "(" || text[..<(end - 1)].dropFirst().contains { $0.isOne(of: "=+*^_\\") } ? text[...end] : nil
    }
}
