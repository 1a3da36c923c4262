public import NIOCore
public import RoostModel

extension Attachment {
    /// The fields of its JSON object, without the braces.
    public func writeFields(into buffer: inout ByteBuffer) {
        buffer.writeStaticString("\"file_id\":")
        buffer.writeJSON(id: file)
        guard !name.isEmpty else { return }
        buffer.writeStaticString(",\"name\":")
        buffer.writeJSON(string: name)
        buffer.writeStaticString(",\"type\":")
        buffer.writeJSON(string: type)
        buffer.writeString(",\"size\":\(size)")
        if let width { buffer.writeString(",\"width\":\(width)") }
        if let height { buffer.writeString(",\"height\":\(height)") }
        if let preview {
            buffer.writeStaticString(",\"preview\":")
            buffer.writeJSON(string: preview)
        }
    }
}

extension JSONObject {
    /// An array of objects that each have a `file_id`; nil for anything else.
    func attachments(_ value: JSONSpan) -> [Attachment]? {
        elements(value) { element -> Attachment? in
            guard let fields = members(element) else { return nil }
            func field(_ name: String) -> JSONSpan? { fields.first { $0.0 == name }?.1 }
            func pixels(_ name: String) -> UInt32? { field(name).flatMap(unsigned).flatMap(UInt32.init(exactly:)) }
            guard let id = field("file_id").flatMap(uuid) else { return nil }
            return Attachment(
                file: FileID(id), name: field("name").flatMap(string) ?? "", type: field("type").flatMap(string) ?? "",
                size: field("size").flatMap(unsigned) ?? 0, width: pixels("width"), height: pixels("height"),
                preview: field("preview").flatMap(string))
        }
    }
}
