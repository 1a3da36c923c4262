/// Converts Markdown to plain text, for notifications, excerpts and the terminal.
///
/// It works line by line and knows only the common forms of markup, so its time is linear in the length of any text.
/// The web chat's `markdown-words.js` follows the same rules, and `Clients/vectors/markdown.json` tests both.
package struct MarkdownWords {
    typealias Text = ArraySlice<Unicode.Scalar>

    /// The `type` of a message whose text is Markdown.
    package static let type: String = "markdown"

    private let keepsAddresses: Bool
    private let labels: Set<String>
    /// The backticks or tildes that opened the current block of code. It is empty outside such a block.
    private var fence: Text = []
    private var isFenceQuoted: Bool = false
    private var isInTable: Bool = false
    /// The line that will close the current formula of several lines. It is nil outside such a formula.
    private var formulaEnd: Text?
    /// Whether the next line underlines a heading or a table's header.
    private var isUnderlined: Bool = false

    /// Returns the text without its markup and without empty lines.
    /// - Parameter keepingAddresses: whether a link's URL is kept after its label, in brackets.
    package static func of(_ text: String, keepingAddresses: Bool = false) -> String {
        let lines: [Text] = Array(text.unicodeScalars).split(separator: "\n", omittingEmptySubsequences: false)
        var reader = MarkdownWords(
            keepsAddresses: keepingAddresses, labels: Set(lines.compactMap { label(definedBy: $0.trimmed) }))
        var words: [Unicode.Scalar] = []
        for (index, line) in lines.enumerated() {
            let read = reader.read(line.trimmed, before: lines.dropFirst(index + 1).first ?? []).trimmed
            if !read.isEmpty, !words.isEmpty { words.append("\n") }
            words.append(contentsOf: read)
        }
        return String(String.UnicodeScalarView(words))
    }

    private mutating func read(_ line: Text, before next: Text) -> Text {
        if let sign = fence.first {
            let code: Text = isFenceQuoted ? line.drop(while: \.isSpaceOrQuote) : line
            guard code.count >= fence.count, code.allSatisfy({ $0 == sign }) else { return code }
            fence = []
            return []
        }
        if exchange(&isUnderlined, with: false) { return [] }
        if let end = formulaEnd ?? MarkdownFormula.end(ofBlock: line) {
            formulaEnd = formulaEnd != nil && (line == end || line.isEmpty) ? nil : end
            return line
        }
        var (item, body) = Self.splitAfterMarks(line)
        let below: Text = next.drop(while: \.isSpaceOrQuote).trimmed
        let isHeader = !isInTable && body.contains("|") && Self.isTableRule(below)
        isInTable = !body.isEmpty && (isInTable || isHeader)
        fence = Self.fence(opening: body)
        isFenceQuoted = line[..<body.startIndex].contains(">")
        if !fence.isEmpty || body.isEmpty || Self.isRule(line) { return [] }
        if Self.label(definedBy: body) != nil { return keepsAddresses ? body : [] }
        isUnderlined =
            isHeader || item.isEmpty && below.first?.isOne(of: "=-") == true && below.allSatisfy { $0 == below.first }
        if !below.isEmpty, body.last == "\\" { body = body.dropLast() }
        if !item.isEmpty, let box = ["[ ] ", "[x] ", "[X] "].first(where: { body.starts(with: $0.unicodeScalars) }) {
            item = [box == "[ ] " ? "☐" : "☑"]
            body = body.dropFirst(4)
        }
        let words = MarkdownSpans.words(
            of: Self.withoutHeadingSigns(body), isRow: isInTable, keepingAddresses: keepsAddresses, labels: labels)
        return item + [" "] + words
    }

    /// Splits off the markers of quotations and list items at the start of a line. `item` is the bullet or number to
    /// show for the innermost list item, and `body` is the rest of the line.
    private static func splitAfterMarks(_ line: Text) -> (item: Text, body: Text) {
        var item: Text = []
        var body: Text = line.drop(while: \.isSpaceOrQuote)
        while true {
            let digits = body.prefix(9).prefix { ("0"..."9").contains($0) }.count
            let rest = body.dropFirst(digits)
            guard rest.first?.isOne(of: digits == 0 ? "-*+" : ".)") == true,
                rest.dropFirst().first?.isOne(of: " \t") == true
            else { return (item, body) }
            item = digits == 0 ? ["•"] : body.prefix(digits + 1)
            body = rest.dropFirst().drop(while: \.isSpaceOrQuote)
        }
    }

    private static func fence(opening body: Text) -> Text {
        let signs = body.prefix { $0 == body.first }
        guard signs.count >= 3 else { return [] }
        return signs.first == "~" || (signs.first == "`" && !body.dropFirst(signs.count).contains("`")) ? signs : []
    }

    private static func isRule(_ line: Text) -> Bool {
        let signs: [Unicode.Scalar] = line.drop(while: \.isSpaceOrQuote).filter { !$0.isSpace }
        return signs.count >= 3 && signs[0].isOne(of: "-*_") && signs.allSatisfy { $0 == signs[0] }
    }

    private static func isTableRule(_ line: Text) -> Bool {
        line.contains("-") && line.contains("|") && line.allSatisfy { $0.isOne(of: "-|:") || $0.isSpace }
    }

    /// Returns the label if the line defines a link reference, as in `[1]: https://example.org "Title"`.
    private static func label(definedBy body: Text) -> String? {
        guard body.first == "[" else { return nil }
        let rest: Text = body.drop { $0 != "]" }
        let url = rest.dropFirst(2).trimmed
        guard body.count - rest.count > 1, rest.starts(with: ["]", ":"]), url.isAddressAndTitle,
            ["http:", "https:", "mailto:"].contains(where: url.drop { $0 == "<" }.prefix(7).lowercased.hasPrefix)
        else { return nil }
        return body[...rest.startIndex].lowercased
    }

    private static func withoutHeadingSigns(_ body: Text) -> Text {
        let title: Text = body.drop { $0 == "#" }
        guard (1...6).contains(body.count - title.count), title.first ?? " " == " " else { return body }
        let bare: Text = title.dropLast(title.reversed().prefix { $0 == "#" }.count)
        return bare.last == " " ? bare : title
    }
}

extension ArraySlice<Unicode.Scalar> {
    var lowercased: String { String(String.UnicodeScalarView(self)).lowercased() }
    /// Whether the text has the form of a link's destination: one word, and at most a title in quotation marks or
    /// parentheses after it.
    var isAddressAndTitle: Bool { first == "<" || drop { !$0.isSpace }.trimmed.first?.isOne(of: "\"'(") != false }

    /// The text without white space at either end.
    var trimmed: Self {
        var rest: Self = drop(while: \.isSpace)
        while rest.last?.isSpace == true { rest = rest.dropLast() }
        return rest
    }
}

extension Unicode.Scalar {
    var isSpace: Bool { self == " " || (!("!"..."~").contains(self) && properties.isWhitespace) }
    fileprivate var isSpaceOrQuote: Bool { self == ">" || isSpace }

    func isOne(of signs: String) -> Bool { isASCII && signs.utf8.contains(UInt8(value)) }
}
