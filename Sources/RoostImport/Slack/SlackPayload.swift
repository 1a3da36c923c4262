internal import RoostModel

/// The body of a request to one of Slack's incoming webhooks, as one text in Markdown.
package struct SlackPayload: Sendable, Equatable {
    private static let namedColors: [String: String] = ["good": "2eb886", "warning": "daa038", "danger": "a30200"]

    /// It is empty if the body has nothing to show.
    package let text: String
    /// The first attachment's that has one, such as `#2eb886`.
    package let color: String?
    package let username: String?
    package let mentionsAll: Bool
    /// The names in `<@…>`.
    package let mentioned: [String]

    /// Returns nil unless the body is a JSON object, or a form with one as its `payload`. Senders label both wrongly.
    package init?(_ body: [UInt8]) {
        guard let json = Self.object(in: body) ?? Self.payload(ofForm: body).flatMap(Self.object) else { return nil }
        let reader = SlackBlocks(unreadable: { _ in }, keepsLayout: true)
        let cards: [JSON] = json["attachments"].items
        var markdown = SlackMarkdown()
        let blocks: [String] = json["blocks"].items.map {
            $0["type"].text == "markdown" ? $0["text"].text ?? "" : markdown.converted(reader.source(of: $0))
        }.filter { !$0.isEmpty }
        let (given, blocksMentionAll): (String, Bool) = (json["text"].text ?? "", markdown.mentionsAll)
        let summary: String = markdown.converted(
            json["mrkdwn"] == .literal("false") ? SlackMarkdown.literal(given) : given)
        // Beside blocks, `text` is only what Slack's notification shows, but its mentions count.
        let isShown: Bool = blocks.isEmpty || markdown.mentionsAll != blocksMentionAll
        let parts: [String] =
            (isShown ? [summary] : []) + blocks + cards.map { markdown.converted(reader.text(ofCard: $0)) }
        text = parts.filter { !$0.allSatisfy(\.isWhitespace) }.joined(separator: "\n\n")
        color = cards.lazy.compactMap { $0["color"].text.flatMap(Self.color) }.first
        (username, mentionsAll, mentioned) = (json["username"].text, markdown.mentionsAll, markdown.mentioned)
    }

    private static func object(in bytes: [UInt8]) -> JSON? {
        var rest: [UInt8] = withEscapedLineBreaks(bytes)
        guard let reader = try? JSONReader(ByteSource("payload") { exchange(&rest, with: []) }),
            (try? reader.peek()) == "{", let json = try? reader.value(), (try? reader.end()) != nil
        else { return nil }
        return json
    }

    /// Shell scripts paste a command's output into a string, and Slack takes that.
    private static func withEscapedLineBreaks(_ bytes: [UInt8]) -> [UInt8] {
        var (result, isInString, isEscaped): ([UInt8], Bool, Bool) = ([], false, false)
        for byte in bytes {
            if byte == UInt8(ascii: "\""), !isEscaped { isInString.toggle() }
            isEscaped = !isEscaped && byte == UInt8(ascii: "\\")
            if isInString, byte == 0x0a || byte == 0x0d {
                result += (byte == 0x0a ? "\\n" : "\\r").utf8
            } else {
                result.append(byte)
            }
        }
        return result
    }

    private static func payload(ofForm body: [UInt8]) -> [UInt8]? {
        let name = Array("payload=".utf8)
        // `curl -d` encodes nothing.
        if body.starts(with: name + "{".utf8), object(in: Array(body.dropFirst(name.count))) != nil {
            return Array(body.dropFirst(name.count))
        }
        guard let field = body.split(separator: UInt8(ascii: "&")).first(where: { $0.starts(with: name) }) else {
            return nil
        }
        let value: [UInt8] = field.dropFirst(name.count).map { $0 == UInt8(ascii: "+") ? UInt8(ascii: " ") : $0 }
        return PercentEncoding.decode(String(decoding: value, as: UTF8.self)).map { Array($0.utf8) }
    }

    private static func color(_ given: String) -> String? {
        let digits: String = namedColors[given] ?? given.trimmingPrefix("#").lowercased()
        return [3, 6].contains(digits.utf8.count) && digits.allSatisfy { $0.isASCII && $0.isHexDigit }
            ? "#" + digits : nil
    }
}
