/// Takes the signs out of a Markdown text, for notifications, excerpts and the terminal.
///
/// It goes line by line and knows only the usual forms, so its time is linear in the length of any text. The web chat's
/// `markdown-words.js` follows the same rules, and `Clients/vectors/markdown.json` tests both.
package struct MarkdownWords {
    typealias Text = ArraySlice<Unicode.Scalar>

    /// The `type` of a message whose text is Markdown.
    package static let type: String = "markdown"

    private let keepsAddresses: Bool
    /// The signs that opened the block of code, while the lines are in one.
    private var fence: Text = []
    private var isFenceQuoted: Bool = false
    private var isInTable: Bool = false

    /// The text without its signs and empty lines.
    /// - Parameter keepingAddresses: whether a link's address follows its label, in brackets.
    package static func of(_ text: String, keepingAddresses: Bool = false) -> String {
        let lines: [Text] = Array(text.unicodeScalars).split(separator: "\n", omittingEmptySubsequences: false)
        var reader: MarkdownWords = MarkdownWords(keepsAddresses: keepingAddresses)
        var words: String.UnicodeScalarView = String.UnicodeScalarView()
        for (index, line) in lines.enumerated() {
            let read: Text = reader.read(line.trimmed, before: lines.dropFirst(index + 1).first ?? []).trimmed
            if !read.isEmpty, !words.isEmpty { words.append("\n") }
            words.append(contentsOf: read)
        }
        return String(words)
    }

    private mutating func read(_ line: Text, before next: Text) -> Text {
        if let sign = fence.first {
            let code: Text = isFenceQuoted ? line.drop(while: \.isSpaceOrQuote) : line
            guard code.count >= fence.count, code.allSatisfy({ $0 == sign }) else { return code }
            fence = []
            return []
        }
        var (item, body): (Text, Text) = Self.splitAfterMarks(line)
        isInTable = !body.isEmpty && (isInTable || body.first == "|" || (Self.isRule(next) && next.contains("|")))
        (fence, isFenceQuoted) = (Self.fence(opening: body), line[..<body.startIndex].contains(">"))
        if !fence.isEmpty || body.isEmpty || Self.isRule(line) { return [] }
        if Self.isDefinition(body) { return keepsAddresses ? body : [] }
        if !item.isEmpty, let box = ["[ ] ", "[x] ", "[X] "].first(where: { body.starts(with: $0.unicodeScalars) }) {
            (item, body) = ([box == "[ ] " ? "☐" : "☑"], body.dropFirst(4))
        }
        let words: Text = MarkdownSpans.words(
            of: Self.withoutHeadingSigns(body), isRow: isInTable, keepingAddresses: keepsAddresses)
        return item + [" "] + words
    }

    /// Drops the marks of quotes and list items, and returns what stands for the innermost item.
    private static func splitAfterMarks(_ line: Text) -> (item: Text, body: Text) {
        var (item, body): (Text, Text) = ([], line.drop(while: \.isSpaceOrQuote))
        while true {
            let digits: Int = body.prefix(9).prefix { ("0"..."9").contains($0) }.count
            let rest: Text = body.dropFirst(digits)
            guard rest.first?.isOne(of: digits == 0 ? "-*+" : ".)") == true,
                rest.dropFirst().first?.isOne(of: " \t") == true
            else { return (item, body) }
            item = digits == 0 ? ["•"] : body.prefix(digits + 1)
            body = rest.dropFirst().drop(while: \.isSpaceOrQuote)
        }
    }

    private static func fence(opening body: Text) -> Text {
        let signs: Text = body.prefix { $0 == body.first }
        guard signs.count >= 3 else { return [] }
        return signs.first == "~" || (signs.first == "`" && !body.dropFirst(signs.count).contains("`")) ? signs : []
    }

    /// A horizontal rule, the underline of a heading, or the line below a table's header.
    private static func isRule(_ line: Text) -> Bool {
        let signs: Text = line.drop(while: \.isSpaceOrQuote)
        return !signs.isEmpty && signs.allSatisfy { $0.isOne(of: "-*_=|:") || $0.isSpace }
    }

    /// Whether the line gives the address of a reference, as in `[1]: https://example.org "Title"`.
    private static func isDefinition(_ body: Text) -> Bool {
        let rest: Text = body.drop { $0 != "]" }
        guard body.first == "[", body.count - rest.count > 1, rest.starts(with: ["]", ":"]) else { return false }
        let address: Text = rest.dropFirst(2).trimmed
        return !address.isEmpty && address.drop { !$0.isSpace }.trimmed.first?.isOne(of: "\"'(") != false
    }

    private static func withoutHeadingSigns(_ body: Text) -> Text {
        let title: Text = body.drop { $0 == "#" }
        guard (1...6).contains(body.count - title.count), title.first ?? " " == " " else { return body }
        let bare: Text = title.dropLast(title.reversed().prefix { $0 == "#" }.count)
        return bare.last == " " ? bare : title
    }
}

extension ArraySlice<Unicode.Scalar> {
    /// Without the white space at both ends.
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
