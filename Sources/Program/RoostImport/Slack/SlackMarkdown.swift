internal import RoostModel

/// Converts mrkdwn, Slack's markup, to Markdown in linear time. Emphasis, links and tables that are already Markdown
/// stay as they are, because senders that were written for Mattermost use them.
struct SlackMarkdown {
    private typealias Text = ArraySlice<Unicode.Scalar>

    private static let entities: [(name: String, sign: Unicode.Scalar)] = [
        ("&amp;", "&"), ("&lt;", "<"), ("&gt;", ">"), ("&#42;", "*"), ("&#95;", "_"), ("&#126;", "~"), ("&#96;", "`"),
        ("&#62;", ">"),
    ]

    private(set) var mentionsAll: Bool = false
    private(set) var mentioned: [String] = []

    /// Escapes a plain text for mrkdwn, so that none of its characters is read as formatting.
    static func literal(_ text: String) -> String {
        let scalars = Array(SlackEmoji.replaced(in: text, beforeLetters: false).unicodeScalars)
        return zip(["\n"] + scalars, scalars).map { (before: Unicode.Scalar, scalar: Unicode.Scalar) -> String in
            // At the start of a line, `&gt;` would begin a quotation, so the numeric entity is used there.
            if before == "\n", scalar == ">" { return "&#62;" }
            return entities.dropFirst().first { $0.sign == scalar }?.name ?? String(scalar)
        }.joined()
    }

    mutating func converted(_ source: String) -> String {
        let text = Array(source.replacingScalar("\r", with: "").withBoundedMarks.unicodeScalars)
        let parts: [Text] = text.split(separator: ["`", "`", "`"], omittingEmptySubsequences: false)
        var lines: [String] = []
        for (number, part) in parts.enumerated() {
            var body: Text = part.drop { $0 == "\n" }
            while body.last == "\n" { body.removeLast() }
            guard number % 2 == 0 else {
                lines += ["````", Self.decoded(body), "````"]
                continue
            }
            for written in body.split(separator: "\n", omittingEmptySubsequences: body.isEmpty) {
                let line = SlackLine.escaped(spans(of: written))
                // In Markdown, this line would continue the quotation above it unless an empty line comes between.
                if lines.last?.first == ">", line.first != ">", !line.isEmpty { lines.append("") }
                lines.append(line)
            }
        }
        return lines.joined(separator: "\n")
    }

    private static func isURL(_ text: Text) -> Bool {
        text.starts(with: "http://".unicodeScalars) || text.starts(with: "https://".unicodeScalars)
    }

    private mutating func spans(of line: Text) -> String {
        var pieces: [String] = []
        var rest = line
        var openers: [Unicode.Scalar: Int] = [:]
        while let sign = rest.first {
            var length = 1
            let inner: Text =
                sign == "`" || sign == "<" ? rest.dropFirst().prefix { $0 != sign && (sign == "`" || $0 != ">") } : []
            if sign == "`", !inner.isEmpty, inner.endIndex < rest.endIndex {
                pieces.append("`\(Self.decoded(inner))`")
                length = inner.count + 2
            } else if !inner.isEmpty, rest[inner.endIndex...].first == ">", let shown = reference(inner) {
                // Directly after an exclamation mark, Markdown would read a link as an image, so a space is added.
                pieces.append((pieces.last?.last == "!" ? " " : "") + shown)
                length = inner.count + 2
            } else if sign == "*" || sign == "~" {
                length = rest.prefix { $0 == sign }.count
                let before = line[..<rest.startIndex].last ?? " "
                let after = rest.dropFirst(length).first ?? " "
                // A step in a cron schedule, such as `*/5`, neither opens nor closes a span.
                let isStep = after == "/" && rest.dropFirst(2).first?.properties.numericType != nil
                let isMarker = length == 1 && !isStep
                pieces.append(length == 1 && sign == "*" ? "\\*" : Self.string(rest.prefix(length)))
                if isMarker, !before.properties.isWhitespace, !after.isInWord,
                    let opener = openers.removeValue(forKey: sign)
                {
                    for place in [opener, pieces.count - 1] { pieces[place] = "\(sign)\(sign)" }
                } else if isMarker, !after.properties.isWhitespace, !before.isInWord {
                    openers[sign] = pieces.count - 1
                }
            } else if Self.isURL(rest) {
                // Formatting characters inside a URL have no effect, but one at the URL's end may close a span.
                var url = rest.prefix { $0.isASCII && $0 > " " && $0 != "<" && $0 != "`" }
                while let last = url.last, "*~.,".unicodeScalars.contains(last) { url.removeLast() }
                pieces.append(Self.decoded(url))
                length = url.count
            } else {
                length +=
                    rest.indices.dropFirst().prefix {
                        let next = rest[$0]
                        return next != "`" && next != "<" && next != "*" && next != "~"
                            && (next != "h" || !Self.isURL(rest[$0...]))
                    }.count
                pieces.append(Self.words(rest.prefix(length)))
            }
            rest = rest.dropFirst(length)
        }
        return pieces.joined()
    }

    /// Converts the text between `<` and `>` to a link or a mention. Returns nil if it is neither, as in `a < b > c`.
    private mutating func reference(_ text: Text) -> String? {
        let target = text.prefix { $0 != "|" }
        let id = Self.words(target.dropFirst())
        let label = Self.words(text.dropFirst(target.count + 1))
        switch target.first {
        case "!" where ["channel", "here", "everyone"].contains(id):
            mentionsAll = true
            return "@all"
        case "!": return label.isEmpty ? nil : label
        case "@":
            mentioned.append(id)
            return "@" + (label.isEmpty ? id : label)
        case "#": return "#" + (label.isEmpty ? id : label)
        default:
            let url = Self.decoded(target).unicodeScalars.map {
                " ()<>\\".unicodeScalars.contains($0) ? "%" + String($0.value, radix: 16) : String($0)
            }.joined()
            guard ["http://", "https://", "mailto:"].contains(where: url.lowercased().hasPrefix) else { return nil }
            return label.isEmpty ? "<\(url)>" : "[\(Self.withPairedBrackets(label))](\(url))"
        }
    }

    /// Escapes the brackets in a link's label unless they are paired, because a single bracket would end the label.
    private static func withPairedBrackets(_ label: String) -> String {
        let brackets: [UInt8] = label.utf8.filter { "[]".utf8.contains($0) }
        let arePaired = brackets.elementsEqual(String(repeating: "[]", count: brackets.count / 2).utf8)
        return arePaired && !label.containsBytes(of: "](")
            ? label : label.replacingScalar("[", with: "&#91;").replacingScalar("]", with: "&#93;")
    }

    private static func words(_ text: Text) -> String {
        SlackEmoji.replaced(in: decoded(text, escaping: true), beforeLetters: false)
    }

    /// Replaces entities such as `&amp;` with their characters.
    /// - Parameter escaping: whether to put a backslash before characters that are plain text in Slack but formatting
    ///   in Markdown.
    private static func decoded(_ text: Text, escaping: Bool = false) -> String {
        var result: Text = []
        var rest = text
        while let first = rest.first {
            let entity = first == "&" ? entities.first { rest.starts(with: $0.name.unicodeScalars) } : nil
            rest = rest.dropFirst(entity?.name.utf8.count ?? 1)
            let sign = entity?.sign ?? first
            let isLiteral =
                entity?.name.hasPrefix("&#")
                ?? (sign == "\\" || sign == "_" && (rest.first == "_" || result.last == "_"))
            // An underscore within a word or a URL is no formatting in Markdown, so it needs no backslash.
            let isInert =
                sign == "_" && result.last?.isInWord == true && rest.prefix(4).first { $0 != "_" }?.isInWord == true
            let follows = sign == "_" && result.last == "_" && result.dropLast().last?.isInWord == true
            if escaping, isLiteral, !isInert, !follows { result.append("\\") }
            result.append(sign)
        }
        return string(result)
    }

    private static func string(_ text: Text) -> String { String(String.UnicodeScalarView(text)) }
}

extension Unicode.Scalar {
    /// Whether the scalar is a letter or a digit. Scripts without spaces, such as Chinese, do not count, because
    /// emphasis in them begins right after a letter.
    fileprivate var isInWord: Bool { value < 0x3000 && (properties.isAlphabetic || properties.numericType != nil) }
}
