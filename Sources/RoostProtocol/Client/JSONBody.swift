public import NIOCore

/// Checks a JSON object before somebody else's decoder reads it: as strictly as frames are read (RFC 8259, UTF-8, no
/// lone surrogates, nesting up to 64).
public enum JSONBody {
    /// Why the text is not one JSON object.
    public struct Flaw: Error, Sendable, Equatable {
        /// The offset of the first invalid byte.
        public var offset: Int
        public var reason: String
    }

    /// The value of a field byte for byte; nil if there is none, or the text is no object.
    public static func raw(_ name: String, in text: ByteBuffer) -> ByteBuffer? {
        var found: Range<Int>?
        text.withUnsafeReadableBytes { bytes in
            try? JSONObject.forEachMember(of: bytes) { key, value in
                if JSONObject.decode(key, in: bytes) == name { found = value.range }
            }
        }
        return found.flatMap { text.getSlice(at: text.readerIndex + $0.lowerBound, length: $0.count) }
    }

    /// What people read of a message: a content that is a string, or the field `text` of an object.
    public static func text(of content: ByteBuffer) -> String? {
        content.withUnsafeReadableBytes { bytes in
            if let object = try? JSONObject(bytes, keys: ["text"]) { return object[0].flatMap(object.string) }
            guard let value = try? JSONScanner.check(bytes), value.kind == .string else { return nil }
            return JSONObject.decode(value, in: bytes)
        }
    }

    /// The first duplicate field name, if any.
    public static func duplicate(in text: ByteBuffer) throws(Flaw) -> String? {
        let result = text.withUnsafeReadableBytes { bytes in
            Result { () throws(Flaw) in
                var names: Set<String> = []
                var duplicate: String?
                do throws(JSONError) {
                    try JSONObject.forEachMember(of: bytes) { key, _ in
                        let name = JSONObject.decode(key, in: bytes)
                        if !names.insert(name).inserted { duplicate = duplicate ?? name }
                    }
                } catch {
                    throw Flaw(offset: error.offset, reason: error.reason)
                }
                return duplicate
            }
        }
        return try result.get()
    }
}
