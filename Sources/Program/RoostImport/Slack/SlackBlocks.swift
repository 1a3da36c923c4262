internal import RoostModel

/// Converts the layout blocks and the attachments of a Slack message to mrkdwn, the markup of Slack's `text` field.
struct SlackBlocks {
    /// Is called with the type of each block that has nothing to show as text.
    let unreadable: (String) -> Void
    /// Whether titles become bold and linked, and plain texts are escaped. Set it if `SlackMarkdown` will convert the
    /// result to Markdown.
    var keepsLayout: Bool = false
    /// Whether the blocks are inside a quotation, and inside a header. Each is marked only once, because marking every
    /// line again at each level would multiply the work.
    var isInQuote: Bool = false
    var isInHeader: Bool = false

    /// Returns the text of a card. Slack calls a card an attachment, but in Roost that word means a file.
    func text(ofCard card: JSON) -> String {
        let title = card["title"].text.map {
            keepsLayout
                ? bold($0.containsBytes(of: "<http") ? $0 : link(card["title_link"], label: literal($0)))
                : Markup.link(card["title_link"].text ?? $0, label: $0)
        }
        let fields = card["fields"].items.map {
            ($0["title"].text.map { bold(literal($0) + ":") + " " } ?? "") + ($0["value"].text ?? "")
        }
        let shared =
            card["text"].text == nil ? card["message_blocks"].items.flatMap { $0["message"]["blocks"].items } : []
        let body: [String] =
            [card["pretext"].text, title, card["text"].text].compactMap(\.self) + fields
            + (card["blocks"].items + shared).map(source).filter { !$0.isEmpty }
        let buttons = card["actions"].items.filter { !keepsLayout || $0["url"].text != nil }.map {
            link($0["url"], label: $0["text"].text)
        }
        let main = body.isEmpty ? card["fallback"].text : Self.joined(body)
        let image = link(card["image_url"], label: nil)
        return Self.joined([
            card["author_name"].text ?? card["author_subname"].text, main, image, Self.joined(buttons),
            card["footer"].text,
        ])
    }

    func source(of block: JSON) -> String {
        var inner: [String] { (block["elements"].items + block["fields"].items).map(source) }
        switch block["type"].text {
        case "text", "raw_text":
            let signs = [("code", "`"), ("bold", "*"), ("italic", "_"), ("strike", "~")].filter {
                block["style"][$0.0].isTrue
            }
            let text = (block["text"].text ?? "").replacingScalar("&", with: "&amp;")
                .replacingScalar("<", with: "&lt;")
            return signs.reduce(block["style"]["code"].isTrue ? text : literal(text)) { Markup.styled($0, $1.1) }
        case "link": return link(block["url"], label: block["text"].text)
        case "user": return "<@\(block["user_id"].text ?? "")>"
        case "usergroup": return "@" + (block["usergroup_id"].text ?? "")
        case "channel": return "<#\(block["channel_id"].text ?? "")>"
        case "broadcast": return "<!channel>"
        case "emoji":
            return ":\(block["name"].text ?? ""):" + (block["skin_tone"].text.map { ":skin-tone-\($0):" } ?? "")
        case "date": return block["fallback"].text ?? block["timestamp"].text ?? ""
        case "raw_number", "color": return block["text"].text ?? block["value"].text ?? ""
        case "rich_text": return Self.joined(inner)
        case "rich_text_section": return inner.joined().withBoundedMarks
        case "rich_text_quote":
            var nested = self
            nested.isInQuote = true
            let text = (block["elements"].items + block["fields"].items).map(nested.source).joined().withBoundedMarks
            return isInQuote ? text : Markup.quoted(text)
        case "rich_text_preformatted": return "```\n\(inner.joined())\n```"
        case "rich_text_list":
            let isNumbered = block["style"].text == "ordered"
            let bullet = keepsLayout ? "• " : "- "
            return inner.enumerated().map { (isNumbered ? "\($0 + 1). " : bullet) + $1 }.joined(separator: "\n")
        case "divider": return ""
        case "plain_text": return literal(block["text"].text ?? "")
        case "header" where keepsLayout && !isInHeader:
            var nested = self
            nested.isInHeader = true
            return bold(nested.layout(of: block))
        case "context" where keepsLayout, "actions" where keepsLayout:
            // Icons are left out. So are controls without a URL, because they would do nothing in Roost.
            let shown = block["elements"].items.filter { $0["url"].text != nil || $0["text"].text != nil }
            return shown.map(source).joined(separator: " · ")
        default: return block == .null ? "" : layout(of: block)
        }
    }

    /// Returns the text of a block of any type. Slack keeps adding types, so this reads the fields that they have in
    /// common.
    private func layout(of block: JSON) -> String {
        let words = ["title", "caption", "label", "subtitle", "text", "description", "body", "placeholder", "alt_text"]
            .map {
                block[$0]["type"].text == "plain_text"
                    ? source(of: block[$0]) : block[$0].text ?? block[$0]["text"].text
            }
        let label = Self.joined(words)
        let url = ["url", "title_url", "video_url", "image_url"].map { block[$0] }.first { $0.text != nil }
        let rows = block["rows"].items.map { row in
            row.items.map { ($0.text ?? source(of: $0)).replacingScalar("\n", with: " ") }.joined(separator: " | ")
        }
        let parts = ["elements", "fields", "blocks", "child_blocks", "options", "actions"].flatMap { block[$0].items }
        let inner = (parts + [block["accessory"], block["element"]]).map(source)
        let text = Self.joined([url.map { link($0, label: label) } ?? label] + rows + inner)
        if text.isEmpty { unreadable(block["type"].text ?? "") }
        return text
    }

    private func bold(_ text: String) -> String { keepsLayout ? Markup.styled(text, "*") : text }
    private func literal(_ text: String) -> String { keepsLayout ? SlackMarkdown.literal(text) : text }

    private func link(_ url: JSON, label: String?) -> String {
        if keepsLayout, url.text?.contains(":") == false { return label ?? "" }
        guard let target = url.text else { return label ?? "" }
        return "<\(target)|\((label ?? "").replacingScalar("<", with: "&lt;").replacingScalar(">", with: "&gt;"))>"
    }

    private static func joined(_ parts: [String?]) -> String {
        parts.compactMap(\.self).filter { !$0.isEmpty }.joined(separator: "\n")
    }
}
