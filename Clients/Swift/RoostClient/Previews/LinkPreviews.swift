public import RoostModel

extension RoostClient {
    /// Asks a node for the preview of a link, to be sent with a message. Returns nil if the page gives none, or if the
    /// cluster makes no previews.
    public func preview(of url: String, token: String) async throws(RoostError) -> LinkPreview? {
        do throws(RoostError) {
            return try await submit("POST", "/api/previews", ["url": .string(url)], token).decoded() as LinkPreview
        } catch {
            guard error.code.rawValue == "previews_off" || error.status == 422 else { throw error }
            return nil
        }
    }
}

extension Messenger {
    /// Asks a node for the preview of a link, to be sent with a message. Returns nil if the page gives none, or if the
    /// cluster makes no previews.
    public func preview(of url: String) async throws(RoostError) -> LinkPreview? {
        try await call { client, token throws(RoostError) in try await client.preview(of: url, token: token) }
    }
}

extension LinkPreview: Encodable {
    private enum Keys: String, CodingKey { case url, site, title, description, file = "file_id" }

    public func encode(to encoder: any Encoder) throws {
        var fields = encoder.container(keyedBy: Keys.self)
        try fields.encode(url, forKey: .url)
        try fields.encode(site, forKey: .site)
        try fields.encodeIfPresent(title, forKey: .title)
        try fields.encodeIfPresent(description, forKey: .description)
        try fields.encodeIfPresent(file, forKey: .file)
    }

    /// Returns this preview if its link still appears in the message's new content, and otherwise nil. Nodes apply the
    /// same rule to an edit.
    func kept(with content: JSONValue?) -> Self? {
        WebLink(url)?.appears(in: (content?["text"] ?? content)?.stringValue ?? "") == true ? self : nil
    }
}

extension LiveChat {
    /// Adds a preview to the user's own message, or removes it with nil. The message does not count as edited.
    public func setPreview(_ preview: LinkPreview?, of message: ChatMessage) throws(RoostError) {
        try change(message, "edit") {
            $0.type = message.type
            $0.content = message.content
            $0.preview = preview
            $0.setsPreview = true
        }
    }
}
