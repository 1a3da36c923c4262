internal import Foundation

/// Slack's formatting signs are Roost's. Its links, mentions, escapes and names of emoji are not.
extension SlackExport {
    func text(of entry: JSON, in draft: inout Draft, at place: String) -> String {
        let reader = SlackBlocks { [history] in
            history.note("parts of messages that have no text, left out", at: "\(place) \($0)")
        }
        // Beside blocks that are not rich text, `text` is only what a notification shows.
        let blocks = entry["blocks"].items
        let isLaidOut = blocks.contains { $0["type"].text != "rich_text" }
        var lines = [entry["text"].text ?? ""]
        if lines[0].isEmpty || isLaidOut {
            let texts = blocks.map(reader.source)
            // A table may stand between two parts of the text.
            let written = zip(blocks, texts).filter { $0.0["type"].text == "rich_text" }.map(\.1)
            let words = wording(of: lines[0], in: draft)
            let isRepeated = [texts, written].contains {
                wording(of: $0.joined(separator: "\n"), in: draft).contains(words)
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
        // A shared message shows its mentions, but they reach nobody here.
        var unused = draft
        _ = converted(ownLines.joined(separator: "\n"), in: &draft)
        return converted(whole, in: &unused)
    }

    /// A text without the spaces and signs that `text` and blocks spell differently.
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
                let isAddress = shown.contains("://") && !isCode(at: close)
                result += shown + (isAddress && Self.extendsAddress(text.unicodeScalars[rest.startIndex...]) ? " " : "")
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

    /// A backtick that is never closed begins no code.
    private static func codeSpans(in text: String) -> [Range<String.Index>] {
        guard text.utf8.contains(0x60) else { return [] }
        return text.ranges(of: /```[\s\S]+?```|`[^`\n]+`/.matchingSemantics(.unicodeScalar))
    }

    /// Whether the chat would take the beginning of this text for a part of an address before it.
    private static func extendsAddress(_ text: Substring.UnicodeScalarView) -> Bool {
        text.first { !".,;:!?)]'\"*_~".unicodeScalars.contains($0) }?.properties.isWhitespace == false
    }

    /// What stands between `<` and `>`.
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

    /// Takes out every token of Slack's, with the name of its parameter if it is in an address.
    static func withoutTokens(_ text: String) -> String {
        guard text.utf8.contains(0x78), text.contains("xox") else { return text }
        let candidate = /([?&](?:t|token)=)?xox([a-z])(?:\.xox[a-z])?(?:-|%2[dD])([A-Za-z0-9%_-]+)(&?)/
        return text.replacing(candidate.matchingSemantics(.unicodeScalar)) { match in
            let (whole, parameter, kind, body, separator) = match.output
            let before = String(text.unicodeScalars[..<match.range.lowerBound].suffix(3))
            let isInWord = before.last.map { $0.isASCII && $0.isLetter } == true && !before.hasPrefix("%")
            guard parameter != nil || !isInWord, isToken(kind: kind, body: body, isParameter: parameter != nil) else {
                return whole
            }
            // The parameter that follows takes this one's place.
            return separator.isEmpty ? "" : parameter?.prefix(1) ?? separator
        }
    }

    /// A token is `xox`, a letter for its kind, a hyphen, and then numbers or a long random text.
    private static func isToken(kind: Substring, body: Substring, isParameter: Bool) -> Bool {
        // "xoxo" is a word, and Slack's tokens of that kind have several numbers.
        guard "abcdeprs".contains(kind) else { return body.prefixMatch(of: /\d+-\d+-\d+-[0-9a-f]{6}/) != nil }
        if isParameter { return true }
        if body.wholeMatch(of: /((19|20)\d\d|[A-Za-z][a-z]*)(-((19|20)\d\d|[A-Za-z][a-z]*))*/) != nil { return false }
        return body.first?.isNumber == true || body.count >= 16
    }
}
