/// Escapes the beginning of a line of Slack text for Markdown. Slack's markup has quotations, but no lists, headings,
/// horizontal rules or indented code, so Markdown must not find any of those in the line.
enum SlackLine {
    private typealias Text = ArraySlice<Unicode.Scalar>

    /// - Parameter line: a line whose emphasis, links and code have already been converted to Markdown.
    static func escaped(_ line: String) -> String {
        let text = Text(line.unicodeScalars)
        var quoted = text
        while quoted.first == ">" { quoted = quoted.dropFirst(quoted.dropFirst().first == " " ? 2 : 1) }
        let body = quoted.drop(while: isBlank)
        var result = Array(text[..<quoted.startIndex])
        // No-break spaces keep the indentation without beginning an indented code block.
        for blank in quoted[..<body.startIndex] where !body.isEmpty {
            result += repeatElement("\u{a0}" as Unicode.Scalar, count: blank == "\t" ? 4 : 1)
        }
        let marker = blockMarker(in: body).indices
        for index in body.indices {
            if marker.contains(index) { result.append("\\") }
            result.append(body[index])
        }
        return String(String.UnicodeScalarView(result))
    }

    /// Returns the characters that need a backslash, because they would begin a Markdown block.
    private static func blockMarker(in body: Text) -> Text {
        guard let sign = body.first else { return [] }
        let run = body.prefix { $0 == sign }
        let isRule = body.allSatisfy { $0 == sign || isBlank($0) }
        func endsWord(_ part: Text) -> Bool { isBlank(body[part.endIndex...].first ?? " ") }
        switch sign {
        case "-", "+": return isRule || endsWord(run.prefix(1)) ? run.prefix(1) : []
        case "=": return isRule ? run.prefix(1) : []
        case "*", "_": return isRule ? run : []
        case "~": return run.count >= 3 ? run : []
        case "#": return endsWord(run) ? run.prefix(1) : []
        // Markdown would take `[Build]: https://…` for the definition of a link reference, and hide the line.
        case "[": return body.drop { $0 != "]" }.starts(with: "]:".unicodeScalars) ? run.prefix(1) : []
        case "0"..."9":
            let marker = body.drop { $0 >= "0" && $0 <= "9" }.prefix(1)
            return (marker.first == "." || marker.first == ")") && endsWord(marker) ? marker : []
        default: return []
        }
    }

    private static func isBlank(_ scalar: Unicode.Scalar) -> Bool { scalar == " " || scalar == "\t" }
}
