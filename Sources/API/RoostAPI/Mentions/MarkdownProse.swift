/// Extracts the prose of a Markdown text, which is what its author says in their own words. It takes linear time.
enum MarkdownProse {
    typealias Text = ArraySlice<Unicode.Scalar>

    /// Returns the text without quotations, code, links and backslash escapes. A line break takes the place of removed
    /// code or a removed link.
    static func of(_ markdown: String) -> [Unicode.Scalar] {
        let text: [Unicode.Scalar] = markdown.unicodeScalars.filter { $0 != "\r" }
        var prose: [Unicode.Scalar] = []
        var fence: Text = []
        var isInParagraph = false
        var isInList = false
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            let content = line.drop(while: isBlank)
            let followsText = exchange(&isInParagraph, with: false)
            if let sign = fence.first {
                if content.starts(with: fence), content.drop(while: { $0 == sign }).allSatisfy(isBlank) { fence = [] }
                continue
            }
            let isIndented = line.first == "\t" || line.count - content.count >= 4
            if content.isEmpty || isIndented && !followsText && !isInList { continue }
            let body = withoutListMarkers(content)
            isInList = body.count < content.count || isInList && (followsText || content.count < line.count)
            fence = Self.fence(opening: body)
            guard fence.isEmpty, body.first != ">" else { continue }
            isInParagraph = true
            prose += words(of: body)
            prose.append("\n")
        }
        return prose
    }

    private static func isBlank(_ scalar: Unicode.Scalar) -> Bool { scalar == " " || scalar == "\t" }

    private static func withoutListMarkers(_ line: Text) -> Text {
        var body = line
        while true {
            let rest = body.drop { $0 >= "0" && $0 <= "9" }
            let markers = rest.count == body.count ? "-*+" : ".)"
            guard let marker = rest.first, markers.unicodeScalars.contains(marker), rest.dropFirst().first == " " else {
                return body
            }
            body = rest.dropFirst().drop(while: isBlank)
        }
    }

    private static func fence(opening body: Text) -> Text {
        guard let sign = body.first, sign == "`" || sign == "~" else { return [] }
        let signs = body.prefix { $0 == sign }
        return signs.count >= 3 && !body.dropFirst(signs.count).contains("`") ? signs : []
    }

    private static func words(of line: Text) -> [Unicode.Scalar] {
        let codeEnds = codeEnds(in: line)
        var words: [Unicode.Scalar] = []
        var rest = line
        var labelStart: Int? = nil
        while let scalar = rest.popFirst() {
            if scalar == "\\", let next = rest.first, next.isASCII, !next.properties.isAlphabetic {
                words.append(rest.removeFirst())
            } else if scalar == "`", let end = codeEnds[rest.startIndex - 1] {
                rest = line[end...]
                words.append("\n")
            } else if scalar == "]", let start = exchange(&labelStart, with: nil), rest.first == "(" {
                rest = rest.drop { $0 != ")" && $0 != " " }
                words.replaceSubrange(start..., with: ["\n"])
            } else if scalar == ":", rest.starts(with: "//".unicodeScalars) {
                rest = rest.drop { !$0.properties.isWhitespace && !"<>]`|、。，".unicodeScalars.contains($0) }
                words.append("\n")
            } else {
                if scalar == "[" { labelStart = words.count }
                words.append(scalar)
            }
        }
        return words
    }

    /// Maps the start of each run of backticks to the end of the next run of the same length.
    private static func codeEnds(in line: Text) -> [Int: Int] {
        var ends: [Int: Int] = [:]
        var startsByLength: [Int: Int] = [:]
        for run in line.split(whereSeparator: { $0 != "`" }) {
            if let start = startsByLength.updateValue(run.startIndex, forKey: run.count) { ends[start] = run.endIndex }
        }
        return ends
    }
}
