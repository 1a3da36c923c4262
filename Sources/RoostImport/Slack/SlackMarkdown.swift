/// Turns Slack's mrkdwn into Markdown, in linear time. Markdown's own emphasis, links and tables, as from senders that
/// expect Mattermost, stay as they are.
struct SlackMarkdown {
    private typealias Text = ArraySlice<Unicode.Scalar>

    private static let entities: [(name: String, sign: Unicode.Scalar)] = [
        ("&amp;", "&"), ("&lt;", "<"), ("&gt;", ">"), ("&#42;", "*"), ("&#95;", "_"), ("&#126;", "~"), ("&#96;", "`"),
        ("&#62;", ">"),
    ]

    private(set) var mentionsAll: Bool = false
    private(set) var mentioned: [String] = []

    /// Spells a text in mrkdwn so that none of its signs counts.
    static func literal(_ text: String) -> String {
        let scalars = Array(SlackEmoji.replaced(in: text, beforeLetters: false).unicodeScalars)
        return zip(["\n"] + scalars, scalars).map { (before: Unicode.Scalar, scalar: Unicode.Scalar) -> String in
            // At the start of a line, `&gt;` begins a quotation.
            if before == "\n", scalar == ">" { return "&#62;" }
            return entities.dropFirst().first { $0.sign == scalar }?.name ?? String(scalar)
        }.joined()
    }

    mutating func converted(_ source: String) -> String {
        let text: [Unicode.Scalar] = source.unicodeScalars.filter { $0 != "\r" }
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
                let line: String = SlackLine.escaped(spans(of: written))
                // In Markdown, a line would continue the quotation above it.
                if lines.last?.first == ">", line.first != ">", !line.isEmpty { lines.append("") }
                lines.append(line)
            }
        }
        return lines.joined(separator: "\n")
    }

    private static func isAddress(_ text: Text) -> Bool {
        text.starts(with: "http://".unicodeScalars) || text.starts(with: "https://".unicodeScalars)
    }

    private mutating func spans(of line: Text) -> String {
        var pieces: [String] = []
        var rest: Text = line
        var openers: [Unicode.Scalar: Int] = [:]
        while let sign = rest.first {
            var length = 1
            let inner: Text =
                sign == "`" || sign == "<" ? rest.dropFirst().prefix { $0 != sign && (sign == "`" || $0 != ">") } : []
            if sign == "`", !inner.isEmpty, inner.endIndex < rest.endIndex {
                pieces.append("`\(Self.decoded(inner))`")
                length = inner.count + 2
            } else if !inner.isEmpty, rest[inner.endIndex...].first == ">", let shown = reference(inner) {
                // After an exclamation mark, a link would be an image.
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
            } else if Self.isAddress(rest) {
                // The signs in an address mean nothing, but one at its end may close a span.
                var address: Text = rest.prefix { $0.isASCII && $0 > " " && $0 != "<" && $0 != "`" }
                while let last = address.last, "*~.,".unicodeScalars.contains(last) { address.removeLast() }
                pieces.append(Self.decoded(address))
                length = address.count
            } else {
                length +=
                    rest.indices.dropFirst().prefix {
                        let next: Unicode.Scalar = rest[$0]
                        return next != "`" && next != "<" && next != "*" && next != "~"
                            && (next != "h" || !Self.isAddress(rest[$0...]))
                    }.count
                pieces.append(Self.words(rest.prefix(length)))
            }
            rest = rest.dropFirst(length)
        }
        return pieces.joined()
    }

    /// What stands between `<` and `>`. Returns nil if it is neither a link nor a mention, as in `a < b > c`.
    private mutating func reference(_ text: Text) -> String? {
        let target: Text = text.prefix { $0 != "|" }
        let id: String = Self.words(target.dropFirst())
        let label: String = Self.words(text.dropFirst(target.count + 1))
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
            let address: String = Self.decoded(target).unicodeScalars.map {
                " ()<>\\".unicodeScalars.contains($0) ? "%" + String($0.value, radix: 16) : String($0)
            }.joined()
            guard ["http://", "https://", "mailto:"].contains(where: address.lowercased().hasPrefix) else { return nil }
            return label.isEmpty ? "<\(address)>" : "[\(Self.withPairedBrackets(label))](\(address))"
        }
    }

    /// A bracket without a partner would end a link's label.
    private static func withPairedBrackets(_ label: String) -> String {
        let brackets: [UInt8] = label.utf8.filter { "[]".utf8.contains($0) }
        let arePaired: Bool = brackets.elementsEqual(String(repeating: "[]", count: brackets.count / 2).utf8)
        return arePaired && !label.contains("](")
            ? label : label.replacing("[", with: "&#91;").replacing("]", with: "&#93;")
    }

    private static func words(_ text: Text) -> String {
        SlackEmoji.replaced(in: decoded(text, escaping: true), beforeLetters: false)
    }

    /// - Parameter escaping: whether signs that only Markdown would act on get a backslash.
    private static func decoded(_ text: Text, escaping: Bool = false) -> String {
        var result: Text = []
        var rest: Text = text
        while let first = rest.first {
            let entity = first == "&" ? entities.first { rest.starts(with: $0.name.unicodeScalars) } : nil
            rest = rest.dropFirst(entity?.name.utf8.count ?? 1)
            let sign: Unicode.Scalar = entity?.sign ?? first
            let isLiteral: Bool =
                entity?.name.hasPrefix("&#")
                ?? (sign == "\\" || sign == "_" && (rest.first == "_" || result.last == "_"))
            // An underscore within a word or an address does nothing.
            let isInert: Bool =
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
    /// Scripts without spaces do not count, because their emphasis begins right after a letter.
    fileprivate var isInWord: Bool { value < 0x3000 && (properties.isAlphabetic || properties.numericType != nil) }
}
