/// Finds formulas in TeX's notation in a Markdown text, so that they can be shown as they are written. The search for a
/// formula's end stops at the next opening delimiter, which keeps the time linear.
enum MarkdownFormula {
    typealias Text = MarkdownWords.Text

    /// Returns the formula with which the text begins, or nil if it begins with none.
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
        let signs = text.prefix(2).prefix { $0 == "$" }
        let body = text[signs.endIndex...].prefix { $0 != "$" && $0 != "`" }
        guard !body.isEmpty, text[body.endIndex...].starts(with: signs) else { return nil }
        // In "**5$** or **6$**", the first dollar sign opens no formula.
        guard signs.count == 2 || body.first != "*" else { return nil }
        // In "$5 or $6" and "$HOME/$USER", the second dollar sign closes no formula.
        let next: Unicode.Scalar = text[body.endIndex...].dropFirst().first ?? " "
        guard signs.count == 2 || body.trimmed == body && !(next.isASCII && next.isLetterOrDigit) else { return nil }
        return text.prefix(body.count + 2 * signs.count)
    }

    private static func inBrackets(_ text: Text) -> Text? {
        guard let open = text.dropFirst().first, open.isOne(of: "(["),
            let end = text.indices.dropFirst(3).first(where: { text[$0 - 1] == "\\" && text[$0].isOne(of: "()[]") }),
            text[end] == (open == "(" ? ")" : "]")
        else { return nil }
        // `\[…\]` is a formula only if it contains a mathematical sign. More often, the square brackets are escaped so
        // that they do not make a link.
        return open == "(" || text[..<(end - 1)].dropFirst().contains { $0.isOne(of: "=+*^_\\") } ? text[...end] : nil
    }
}
