public import NIOCore

/// Checks a JSON object before somebody else's decoder reads it: as strictly as frames are read (RFC 8259, UTF-8, no
/// lone surrogates, nesting up to 64).
public enum JSONBody {

    /// The value of a field byte for byte; nil if there is none, or the text is no object.
    public static func raw(_ name: String, in text: ByteBuffer) -> ByteBuffer? {
        try? JSONObject.read(text) { $0.fields.last { $0.name == name }?.value.slice(of: text) }
    }

    /// What people read of a message: a content that is a string, or the field `text` of an object.
    public static func text(of content: ByteBuffer) -> String? {
        content.withUnsafeReadableBytes { bytes in
            if let object = try? JSONObject(bytes) { return object["text"]?.string }
            return try? JSONNode(bytes: bytes, span: JSONScanner.check(bytes)).string
        }
    }

    /// The first duplicate field name, if any.
    public static func duplicate(in text: ByteBuffer) throws(FrameError) -> String? {
        var names: Set<String> = []
        return try JSONObject.read(text) { $0.fields.first { !names.insert($0.name).inserted }?.name }
    }
}
