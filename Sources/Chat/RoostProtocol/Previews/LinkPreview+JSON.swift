package import RoostModel

/// The JSON form of the link preview on a message.
extension LinkPreview: EditableExtension, NestedRecord {
    package static var field: StaticString { "preview" }

    package static func read(sent json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        guard json["preview"]?.span.kind != .null, let given = try json.optional("preview", "an object", \.object)
        else { return }
        guard var preview = given["url"]?.string.flatMap({ Self(url: $0) }) else {
            throw .invalid("preview.url", WebLink.rule)
        }
        preview.title = try text(given["title"], named: "preview.title")
        preview.description = try text(given["description"], named: "preview.description")
        if let node = given["file_id"], node.span.kind != .null {
            preview.file = .init(json: node)
            guard preview.file != nil else { throw .invalid("preview.file_id", "a UUID or null") }
        }
        details.preview = preview
    }

    private static func text(_ node: JSONNode?, named name: StaticString) throws(FrameError) -> String? {
        guard let node, node.span.kind != .null else { return nil }
        guard let text = node.string, text.utf8.count <= maxTextBytes else {
            throw .invalid(name, "null or a string of at most \(maxTextBytes) bytes")
        }
        return text
    }

    package static func read(received json: JSONObject, into details: inout MessageDetails) throws(FrameError) {
        if let preview: Self = try json.optional("preview") { details.preview = preview }
    }

    init(_ json: JSONObject) throws(FrameError) {
        try self.init(
            url: json.required("url"), site: json.required("site"), title: json["title"]?.string,
            description: json["description"]?.string, file: try? json.optional("file_id"))
    }

    package func writeFields(in place: JSONPlace, of details: MessageDetails, to json: inout JSONText) {
        json.field("preview", self)
    }

    package func writeFields(to json: inout JSONText) {
        json.field("url", url)
        json.field("title", title)
        json.field("description", description)
        json.field("site", site)
        json.field("file_id", file)
    }
}
