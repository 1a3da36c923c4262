/// The body of a request to one of Slack's incoming webhooks, as one text in Markdown.
package struct SlackPayload: Sendable, Equatable {
    private static let namedColors: [String: String] = ["good": "2eb886", "warning": "daa038", "danger": "a30200"]

    /// It is empty if the body has nothing to show.
    package let text: String
    /// The most alarming of the attachments' colours, such as `#2eb886`.
    package let color: String?
    package let username: String?
    package let mentionsAll: Bool
    /// The names in `<@…>`.
    package let mentioned: [String]
    /// The part of the text in which a plain `@name` is a mention. It is nil unless the sender asks for that.
    package let textWithNames: String?

    /// Returns nil unless the body is a JSON object, or a form with one as its `payload`. Senders label both wrongly.
    package init?(_ body: [UInt8]) {
        guard let json = LenientJSON.object(in: body) ?? SlackForm.payload(in: body) else { return nil }
        let reader = SlackBlocks(unreadable: { _ in }, keepsLayout: true)
        let cards: [JSON] = json["attachments"] == .null ? Self.cards(atTopOf: json) : json["attachments"].items
        var markdown = SlackMarkdown()
        let blocks: [String] = json["blocks"].items.map {
            $0["type"].text == "markdown" ? $0["text"].text ?? "" : markdown.converted(reader.source(of: $0))
        }.filter { !$0.isEmpty }
        let given: String = json["text"].text ?? ""
        let blocksMentionAll: Bool = markdown.mentionsAll
        let summary: String = markdown.converted(
            json["mrkdwn"] == .literal("false") ? SlackMarkdown.literal(given) : given)
        let linksNames =
            ["1", "1.0", "true"].contains(json["link_names"].text?.lowercased() ?? "") || json["parse"].text == "full"
        // Beside blocks, `text` is only what Slack's notification shows, but its mentions count.
        let mayAddNames = linksNames && summary.contains("@") && !blocks.contains(summary)
        let isShown = blocks.isEmpty || markdown.mentionsAll != blocksMentionAll || mayAddNames
        var parts: [String] = (isShown ? [summary] : []) + blocks
        // A shared message has a converter of its own, so that its mentions reach nobody.
        var ownParts = parts
        var shared = SlackMarkdown()
        for card in cards {
            let source = reader.text(ofCard: card)
            let isShared = card["is_share"].isTrue
            parts.append(isShared ? shared.converted(source) : markdown.converted(source))
            if !isShared { ownParts += parts.suffix(1) }
        }
        text = parts.filter { !$0.allSatisfy(\.isWhitespace) }.joined(separator: "\n\n")
        textWithNames = linksNames ? ownParts.joined(separator: "\n\n") : nil
        color = cards.compactMap { $0["color"].text.flatMap(Self.color) }.max { Self.severity($0) < Self.severity($1) }
        username = json["username"].text
        mentionsAll = markdown.mentionsAll
        mentioned = markdown.mentioned
    }

    /// Some senders write the fields of their one attachment beside `text`.
    private static func cards(atTopOf json: JSON) -> [JSON] {
        guard !json["fields"].items.isEmpty || json["pretext"].text != nil else { return [] }
        let names = ["pretext", "title", "title_link", "fields", "color"]
        return [.object(names.reduce(into: [:]) { $0[$1] = json[$1] })]
    }

    /// Returns 2 for shades of red, 1 for orange and yellow, and 0 for all other colours.
    private static func severity(_ color: String) -> Int {
        let digits: [Int] = color.compactMap(\.hexDigitValue)
        let width: Int = digits.count / 3
        let red: Int = digits[0]
        let green: Int = digits[width]
        let blue: Int = digits[2 * width]
        guard red >= green, 2 * red > 3 * blue else { return 0 }
        return red >= 2 * green ? 2 : 1
    }

    private static func color(_ given: String) -> String? {
        let name: String = given.lowercased().filter { !$0.isWhitespace }
        let digits: String = namedColors[name] ?? String(name.trimmingPrefix("#"))
        return [3, 6].contains(digits.utf8.count) && digits.allSatisfy { $0.isASCII && $0.isHexDigit }
            ? "#" + digits : nil
    }
}
