/// The body of a request in the format of Slack's incoming webhooks, converted to one text in Markdown.
package struct SlackPayload: Sendable, Equatable {
    private static let namedColors: [String: String] = ["good": "2eb886", "warning": "daa038", "danger": "a30200"]

    /// The message in Markdown. It is empty if the body has nothing to show.
    package let text: String
    /// The most alarming of the attachments' colours, such as `#2eb886`.
    package let color: String?
    package let username: String?
    package let mentionsAll: Bool
    /// The names or ids of the users that the body mentions as `<@…>`.
    package let mentioned: [String]
    /// The part of the text in which a plain `@name` is a mention. It is nil unless the sender asks for such mentions
    /// with `link_names` or `parse`.
    package let textWithNames: String?

    /// Returns nil unless the body is a JSON object, or a form with such an object in its `payload` field. Both formats
    /// are tried, because senders often give the wrong content type.
    package init?(_ body: [UInt8]) {
        guard let json = LenientJSON.object(in: body) ?? SlackForm.payload(in: body) else { return nil }
        let reader = SlackBlocks(unreadable: { _ in }, keepsLayout: true)
        let cards = json["attachments"] == .null ? Self.cards(atTopOf: json) : json["attachments"].items
        var markdown = SlackMarkdown()
        let blocks: [String] = json["blocks"].items.map {
            $0["type"].text == "markdown" ? $0["text"].text ?? "" : markdown.converted(reader.source(of: $0))
        }.filter { !$0.isEmpty }
        let given = json["text"].text ?? ""
        let blocksMentionAll = markdown.mentionsAll
        let summary = markdown.converted(
            json["mrkdwn"] == .literal("false") ? SlackMarkdown.literal(given) : given)
        let linksNames =
            ["1", "1.0", "true"].contains(json["link_names"].text?.lowercased() ?? "") || json["parse"].text == "full"
        // If a message has blocks, Slack shows its `text` only in notifications. But the mentions in `text` count, so
        // it is shown here if it may add any.
        let mayAddNames =
            linksNames && summary.containsBytes(of: "@") && !blocks.contains { $0.utf8.elementsEqual(summary.utf8) }
        let isShown = blocks.isEmpty || markdown.mentionsAll != blocksMentionAll || mayAddNames
        var parts = (isShown ? [summary] : []) + blocks
        // An attachment that shares another message gets its own converter, so that its mentions notify nobody.
        var ownParts = parts
        var shared = SlackMarkdown()
        for card in cards {
            let source = reader.text(ofCard: card)
            let isShared = card["is_share"].isTrue
            let part = isShared ? shared.converted(source) : markdown.converted(source)
            parts.append(part)
            if !isShared { ownParts.append(part) }
        }
        text = parts.filter { !$0.allSatisfy(\.isWhitespace) }.joined(separator: "\n\n")
        textWithNames = linksNames ? ownParts.joined(separator: "\n\n") : nil
        color = cards.compactMap { $0["color"].text.flatMap(Self.color) }.max { Self.severity($0) < Self.severity($1) }
        username = json["username"].text
        mentionsAll = markdown.mentionsAll
        mentioned = markdown.mentioned
    }

    /// Returns the attachment whose fields stand at the top level of the body, beside `text`, as some senders write it.
    private static func cards(atTopOf json: JSON) -> [JSON] {
        guard !json["fields"].items.isEmpty || json["pretext"].text != nil else { return [] }
        let names = ["pretext", "title", "title_link", "fields", "color"]
        return [.object(names.reduce(into: [:]) { $0[$1] = json[$1] })]
    }

    /// Returns 2 for shades of red, 1 for orange and yellow, and 0 for all other colours.
    private static func severity(_ color: String) -> Int {
        let digits = color.compactMap(\.hexDigitValue)
        let width = digits.count / 3
        let red = digits[0]
        let green = digits[width]
        let blue = digits[2 * width]
        guard red >= green, 2 * red > 3 * blue else { return 0 }
        return red >= 2 * green ? 2 : 1
    }

    private static func color(_ given: String) -> String? {
        let name: String = given.lowercased().filter { !$0.isWhitespace }
        let digits = namedColors[name] ?? String(name.trimmingPrefix("#"))
        return [3, 6].contains(digits.utf8.count) && digits.allSatisfy { $0.isASCII && $0.isHexDigit }
            ? "#" + digits : nil
    }
}
