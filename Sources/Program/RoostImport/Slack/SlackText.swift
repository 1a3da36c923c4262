internal import Foundation

/// Converts the text of an exported Slack message. Slack's signs for bold and other styles are the same as Roost's, but
/// links, mentions, escapes and names of emoji must be translated.
extension SlackExport {
    func text(of entry: JSON, in draft: inout Draft, at place: String) -> String {
        let reader = SlackBlocks { [history] in
            history.note("parts of messages that have no text, left out", at: "\(place) \($0)")
        }
        // If a message has blocks other than rich text, Slack shows its `text` only in notifications.
        let blocks = entry["blocks"].items
        let isLaidOut = blocks.contains { $0["type"].text != "rich_text" }
        var lines = [entry["text"].text ?? ""]
        if lines[0].isEmpty || isLaidOut {
            let texts = blocks.map(reader.source)
            // `text` is dropped if the blocks repeat it. The rich text blocks are also compared on their own, because a
            // table may stand between two parts of the text.
            let written = zip(blocks, texts).filter { $0.0["type"].text == "rich_text" }.map(\.1)
            let words = wording(of: lines[0], in: draft)
            let isRepeated = [texts, written].contains {
                wording(of: $0.joined(separator: "\n"), in: draft).containsBytes(of: words)
            }
            lines = (isRepeated && !words.isEmpty ? [] : lines) + texts
        }
        var ownLines = lines
        for card in entry["attachments"].items {
            guard card["from_url"] == .null || card["is_share"].isTrue else {
                history.note("previews of links, left out", at: place)
                continue
            }
            let text = reader.text(ofCard: card)
            if text.isEmpty { reader.unreadable("attachment") } else { lines.append(Markup.quoted(text)) }
            if !card["is_share"].isTrue { ownLines.append(text) }
        }
        let whole = lines.filter { !$0.isEmpty }.joined(separator: "\n")
        guard entry["attachments"].items.contains(where: { $0["is_share"].isTrue }) else {
            return converted(whole, in: &draft)
        }
        // The mentions in a shared message are shown, but they must notify nobody, so they go to an unused draft.
        var unused = draft
        _ = converted(ownLines.joined(separator: "\n"), in: &draft)
        return converted(whole, in: &unused)
    }

    /// Returns a text without the spaces and formatting signs in which a message's `text` and its blocks may differ.
    private func wording(of text: String, in draft: Draft) -> String {
        var unused = draft
        return converted(text, in: &unused).filter { !$0.isWhitespace && !"*_~`>-•◦".contains($0) }
    }

    private func converted(_ text: String, in draft: inout Draft) -> String {
        var result = ""
        var spans = Self.codeSpans(in: text)[...]
        func isCode(at index: String.Index) -> Bool {
            spans = spans.drop { $0.upperBound <= index }
            return spans.first?.contains(index) == true
        }
        for (index, piece) in text.unicodeScalars.split(separator: "<", omittingEmptySubsequences: false).enumerated() {
            var rest = piece
            if index > 0, let close = piece.firstIndex(of: ">") {
                let shown = reference(String(piece[..<close]), in: &draft)
                rest = piece[close...].dropFirst()
                let isURL = shown.containsBytes(of: "://") && !isCode(at: close)
                result += shown + (isURL && Self.extendsURL(text.unicodeScalars[rest.startIndex...]) ? " " : "")
            } else if index > 0 {
                result += "<"
            }
            for (index, run) in rest.split(separator: "`", omittingEmptySubsequences: false).enumerated() {
                result += index > 0 ? "`" : ""
                result += isCode(at: run.startIndex) ? String(run) : SlackEmoji.replaced(in: String(run))
            }
        }
        guard result.utf8.contains(0x26) else { return result }
        return [("&lt;", "<"), ("&gt;", ">"), ("&amp;", "&")].reduce(result) {
            $0.replacingOccurrences(of: $1.0, with: $1.1, options: .literal)
        }
    }

    /// Returns the ranges of code blocks and inline code. A backtick that is never closed begins no code.
    private static func codeSpans(in text: String) -> [Range<String.Index>] {
        guard text.utf8.contains(0x60) else { return [] }
        return text.ranges(of: /```[\s\S]+?```|`[^`\n]+`/.matchingSemantics(.unicodeScalar))
    }

    /// Returns whether Roost's chat would read the beginning of `text` as part of a URL that stands directly before it.
    private static func extendsURL(_ text: Substring.UnicodeScalarView) -> Bool {
        text.first { !".,;:!?)]'\"*_~".unicodeScalars.contains($0) }?.properties.isWhitespace == false
    }

    /// Converts the text between `<` and `>`, which is a mention, a channel or a link.
    private func reference(_ text: String, in draft: inout Draft) -> String {
        let target = String(text.prefix { $0 != "|" })
        let id = String(target.dropFirst())
        let rest = String(text.dropFirst(target.count + 1))
        let label = rest.isEmpty ? nil : rest
        switch target.first {
        case "@" where !id.isEmpty:
            let person = person(id, label: label)
            draft.mentions.append(person)
            return "@" + history.people[person].mention
        case "#": return "#" + (channelNames[id] ?? label ?? id)
        case "!" where ["channel", "here", "everyone"].contains(id):
            draft.mentionsAll = true
            return "@all"
        case "!": return label ?? "@" + id
        default: return Markup.link(target, label: label)
        }
    }

    /// Removes all of Slack's secret tokens from the text. A token in a URL is removed with the name of its parameter.
    static func withoutTokens(_ text: String) -> String {
        guard text.utf8.contains(0x78), text.containsBytes(of: "xox") else { return text }
        let candidate = /([?&](?:t|token)=)?xox([a-z])(?:\.xox[a-z])?(?:-|%2[dD])([A-Za-z0-9%_-]+)(&?)/
        return text.replacing(candidate.matchingSemantics(.unicodeScalar)) { match in
            let (whole, parameter, kind, body, separator) = match.output
            let before = String(text.unicodeScalars[..<match.range.lowerBound].suffix(3))
            let isInWord = before.last.map { $0.isASCII && $0.isLetter } == true && !before.hasPrefix("%")
            guard parameter != nil || !isInWord, isToken(kind: kind, body: body, isParameter: parameter != nil) else {
                return whole
            }
            // If another parameter follows, it takes over the `?` or `&` of the removed parameter.
            return separator.isEmpty ? "" : parameter?.prefix(1) ?? separator
        }
    }

    /// A token is `xox`, a letter for its kind, a hyphen, and then numbers or a long random text.
    private static func isToken(kind: Substring, body: Substring, isParameter: Bool) -> Bool {
        // "xoxo" is also a word, so a token with that or another unusual letter must have several numbers.
        guard "abcdeprs".contains(kind) else { return body.prefixMatch(of: /\d+-\d+-\d+-[0-9a-f]{6}/) != nil }
        if isParameter { return true }
        if body.wholeMatch(of: /((19|20)\d\d|[A-Za-z][a-z]*)(-((19|20)\d\d|[A-Za-z][a-z]*))*/) != nil { return false }
        return body.first?.isNumber == true || body.count >= 16
    }
}
