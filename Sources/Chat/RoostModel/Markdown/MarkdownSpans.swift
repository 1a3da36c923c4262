/// Removes the markup for emphasis, code and links from one line of Markdown, and keeps the words.
struct MarkdownSpans {
    typealias Text = MarkdownWords.Text

    /// The longest run of backticks that can begin inline code. The limit keeps the time linear, because each length
    /// costs at most one search that finds no closing run.
    private static let maxTicks: Int = 4
    private static let entities: [String: Unicode.Scalar] = [
        "amp": "&", "lt": "<", "gt": ">", "quot": "\"", "apos": "'", "nbsp": "\u{a0}",
    ]

    private let line: Text
    private let isRow: Bool
    private let keepsAddresses: Bool
    /// The labels of the link references that the whole text defines, such as `[1]`, in lower case and with their
    /// brackets.
    private let labels: Set<String>
    /// The output so far. A markup character becomes nil when its closing partner is found, and a line feed separates
    /// the cells of a table's row.
    private var words: [Unicode.Scalar?] = []
    /// For each emphasis character, such as `*`, the indexes in `words` at which it still waits for a closing partner.
    private var openers: [Unicode.Scalar: [Int]] = [:]
    /// The lengths of the runs of backticks for which the rest of the line has no closing run.
    private var unclosedTicks: Set<Int> = []
    private var brackets: [Range<Int>] = []

    static func words(of line: Text, isRow: Bool, keepingAddresses: Bool, labels: Set<String>) -> Text {
        var spans = MarkdownSpans(
            line: line, isRow: isRow, keepsAddresses: keepingAddresses, labels: labels)
        var rest = line
        while let first = rest.first { rest = rest.dropFirst(spans.read(first, in: rest) ?? spans.keep([first])) }
        let cells: [Text] = spans.words.compactMap(\.self).split(separator: "\n").map(\.trimmed).filter { !$0.isEmpty }
        return Text(cells.joined(separator: " · ".unicodeScalars))
    }

    private init(line: Text, isRow: Bool, keepsAddresses: Bool, labels: Set<String>) {
        self.line = line
        self.isRow = isRow
        self.keepsAddresses = keepsAddresses
        self.labels = labels
    }

    /// Reads the markup at the start of `rest`. Returns how many scalars it has consumed, or nil if `first` is not
    /// markup in this place.
    private mutating func read(_ first: Unicode.Scalar, in rest: Text) -> Int? {
        if let formula = MarkdownFormula.beginning(rest), !(isRow && formula.contains("|")) { return keep(formula) }
        switch first {
        case "\\":
            let escaped = rest.dropFirst().prefix(1)
            return escaped.first?.isPunctuation == true ? 1 + keep(escaped) : nil
        case "|": return isRow ? keep(["\n"]) : nil
        case "`": return readCode(rest)
        case "<": return readAutolink(rest)
        case "h": return readBareURL(rest)
        case "&": return readEntity(rest)
        case "[", "!": return openBracket(rest)
        case "]": return closeBracket(rest)
        case "*", "_", "~": return readEmphasis(first, in: rest)
        default: return nil
        }
    }

    private mutating func keep(_ text: Text) -> Int {
        for scalar in text { words.append(scalar) }
        return text.count
    }

    private mutating func readCode(_ rest: Text) -> Int {
        let ticks = rest.prefix { $0 == "`" }
        guard ticks.count <= Self.maxTicks, !unclosedTicks.contains(ticks.count) else { return keep(ticks) }
        var after = rest.dropFirst(ticks.count)
        while let start = after.firstIndex(of: "`") {
            let end = after[start...].prefix { $0 == "`" }
            if end.count == ticks.count { return keep(rest[ticks.endIndex..<start]) + 2 * ticks.count }
            after = after[end.endIndex...]
        }
        unclosedTicks.insert(ticks.count)
        return keep(ticks)
    }

    private mutating func readAutolink(_ rest: Text) -> Int? {
        let url = rest.dropFirst().prefix { !$0.isSpace && !$0.isOne(of: "<>") }
        guard rest[url.endIndex...].first == ">",
            url.dropFirst().dropLast().contains(where: { $0.isOne(of: ":@") })
        else { return nil }
        return keep(url) + 2
    }

    /// Keeps a URL that has no brackets around it. Underscores and tildes within the URL belong to it, but those at its
    /// end may close an emphasis.
    private mutating func readBareURL(_ rest: Text) -> Int? {
        guard rest.starts(with: "http://".unicodeScalars) || rest.starts(with: "https://".unicodeScalars) else {
            return nil
        }
        let url = rest.prefix { !$0.isSpace && !$0.isOne(of: "<>[]|`*\\") }
        guard let end = url.lastIndex(where: { $0 == "/" || $0.isASCII && $0.isLetterOrDigit }) else { return nil }
        return keep(url[...end])
    }

    private mutating func readEntity(_ rest: Text) -> Int? {
        guard let end = rest.prefix(11).firstIndex(of: ";") else { return nil }
        let name = String(String.UnicodeScalarView(rest[..<end].dropFirst()))
        let isHex = name.lowercased().hasPrefix("#x")
        let digits = name.dropFirst(isHex ? 2 : 1)
        var character = Self.entities[name]
        if name.hasPrefix("#"), digits.allSatisfy(\.isHexDigit), let code = UInt32(digits, radix: isHex ? 16 : 10) {
            character = code == 0 ? "\u{fffd}" : Unicode.Scalar(code) ?? "\u{fffd}"
        }
        guard let character else { return nil }
        words.append(character)
        return end - rest.startIndex + 1
    }

    private mutating func openBracket(_ rest: Text) -> Int? {
        let signs = rest.prefix(rest.first == "!" ? 2 : 1)
        guard signs.last == "[" else { return nil }
        brackets.append(words.count..<words.count + signs.count)
        return keep(signs)
    }

    private mutating func closeBracket(_ rest: Text) -> Int? {
        let after = rest.dropFirst()
        let isInline = after.first == "("
        let target = isInline ? Self.destination(after) : Self.reference(after)
        guard let bracket = brackets.popLast(), isInline ? !target.isEmpty : labels.contains(target.lowercased) else {
            return nil
        }
        for place in bracket { words[place] = nil }
        if keepsAddresses { _ = keep([" "] + target) }
        return 1 + target.count
    }

    /// Returns the destination of a link at the start of the text: a URL and perhaps a title, with the parentheses
    /// around them. The result is empty if the text does not begin with a destination.
    private static func destination(_ text: Text) -> Text {
        var depth = 0
        let end: Int? = text.indices.first {
            depth += text[$0] == "(" ? 1 : text[$0] == ")" ? -1 : 0
            // Stopping at the next link keeps the time linear.
            return depth == 0 || text[$0] == "]" && text[$0...].dropFirst().first == "("
        }
        guard let end, depth == 0, text[..<end].dropFirst().trimmed.isAddressAndTitle else { return [] }
        return text[...end]
    }

    private static func reference(_ text: Text) -> Text {
        guard text.first == "[", let end = text.dropFirst().firstIndex(where: { $0.isOne(of: "[]") }), text[end] == "]"
        else { return [] }
        return text[...end]
    }

    private mutating func readEmphasis(_ sign: Unicode.Scalar, in rest: Text) -> Int {
        let run = rest.prefix { $0 == sign }
        guard sign != "~" || run.count == 2 else { return keep(run) }
        let before = scalar(before: rest)
        let after: Unicode.Scalar = rest[run.endIndex...].first ?? " "
        var unpaired = run
        while !unpaired.isEmpty, Self.faces(sign, before, outer: after), let opener = openers[sign]?.popLast() {
            words[opener] = nil
            unpaired = unpaired.dropFirst()
        }
        if Self.faces(sign, after, outer: before) {
            openers[sign, default: []] += words.count..<words.count + unpaired.count
        }
        _ = keep(unpaired)
        return run.count
    }

    /// Returns whether an emphasis character can open or close a span that has the character `inner` on its inside and
    /// `outer` on its outside.
    private static func faces(_ sign: Unicode.Scalar, _ inner: Unicode.Scalar, outer: Unicode.Scalar) -> Bool {
        !inner.isSpace && !(outer.isLetterOrDigit && (sign == "_" || inner.isPunctuation && !outer.isEastAsian))
    }

    private func scalar(before rest: Text) -> Unicode.Scalar { line[..<rest.startIndex].last ?? " " }
}

extension Unicode.Scalar {
    var isLetterOrDigit: Bool { properties.isAlphabetic || properties.numericType != nil }
    /// Whether the scalar is Chinese, Japanese or Korean. Those languages go on without a space after a bracket or a
    /// quotation mark.
    fileprivate var isEastAsian: Bool { (0x3040...0x9fff).contains(value) || (0xac00...0xd7a3).contains(value) }
    /// Whether the scalar is ASCII punctuation. Other punctuation does not count, so that an emphasis can end with a
    /// Japanese full stop.
    fileprivate var isPunctuation: Bool { ("!"..."~").contains(self) && !isLetterOrDigit }
}
