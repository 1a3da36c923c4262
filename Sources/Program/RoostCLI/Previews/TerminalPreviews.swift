internal import RoostClient
internal import RoostModel

extension TerminalLine {
    /// Parses the text that follows `/link`. The first word that is a URL gets a preview.
    static func linking(_ text: String) -> TerminalLine {
        guard let url = text.split(separator: " ").first(where: { WebLink(String($0)) != nil }) else {
            return .mistake("type /link TEXT, with an http:// or https:// link between spaces")
        }
        return .link(text, url: String(url))
    }
}

extension MessagePrinter {
    /// Describes a link preview in one line. The site comes first, because it is the only part that the sender cannot
    /// choose.
    static func describe(_ preview: LinkPreview) -> String {
        let parts: [String] = [preview.site, preview.title, preview.description].compactMap { $0 }
        return "[link: \(parts.joined(separator: " | "))]"
    }
}

extension SessionTerminal {
    /// Fetches the preview of a link. Returns nil after any failure, and the message is then sent as plain text.
    func preview(of url: String) async -> LinkPreview? {
        let preview: LinkPreview? = try? await client.preview(of: url, token: token)
        if preview == nil { Console.note("there is no preview of this link") }
        return preview
    }
}
