package import NIOCore

/// A JSON object that owns its bytes, such as the body of an HTTP call. It is read as strictly as frames are, except
/// that null counts as absent.
package struct JSONBody: Sendable, JSONReadable {
    private var text = ByteBuffer()
    private var fields: [String: JSONSpan] = [:]
    /// The first name that appears twice, if any.
    package private(set) var duplicate: String?

    package init() {}

    /// - Parameter extraDepth: how many levels the text may be nested beyond the usual limit.
    package init(_ text: ByteBuffer, extraDepth: Int = 0) throws(FrameError) {
        self.text = text
        try JSONObject.read(text, extraDepth: extraDepth) {
            for (name, value) in $0.fields where fields.updateValue(value.span, forKey: name) != nil {
                duplicate = duplicate ?? name
            }
        }
    }

    package static var expected: String { "an object" }
    package init?(json: JSONNode) { try? self.init(ByteBuffer(json: json) ?? ByteBuffer()) }

    package var names: [String] { fields.keys.sorted() }

    package mutating func remove(_ name: String) { fields[name] = nil }

    /// Even if it is null.
    package func has(_ name: String) -> Bool { fields[name] != nil }

    /// Nil if the field is absent, or of another type.
    package subscript<Value: JSONReadable>(name: String) -> Value? {
        fields[name].flatMap { span in text.withUnsafeReadableBytes { Value(json: JSONNode(bytes: $0, span: span)) } }
    }

    package func required<Value: JSONReadable>(_ name: StaticString) throws(FrameError) -> Value {
        guard has(name.description) else { throw .missing(name) }
        guard let value: Value = self[name.description] else { throw .invalid(name, Value.expected) }
        return value
    }

    package func optional<Value: JSONReadable>(_ name: StaticString) throws(FrameError) -> Value? {
        try changed(name) ?? nil
    }

    package func optional(_ name: StaticString, in range: ClosedRange<UInt32>) throws(FrameError) -> UInt32? {
        guard let span = fields[name.description], span.kind != .null else { return nil }
        guard let number: UInt32 = self[name.description], range.contains(number) else {
            throw .invalid(name, "a whole number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }

    /// For updates: nil if the field is absent, and an inner nil if it is null.
    package func changed<Value: JSONReadable>(_ name: StaticString) throws(FrameError) -> Value?? {
        guard let span = fields[name.description] else { return nil }
        return span.kind == .null ? .some(nil) : try required(name) as Value
    }

    /// The value of a field byte for byte; nil if there is none, or the text is no object.
    package static func raw(_ name: String, in text: ByteBuffer) -> ByteBuffer? {
        try? JSONObject.read(text) { $0.fields.last { $0.name == name }?.value.slice(of: text) }
    }

    /// What people read of a message: a content that is a string, or the field `text` of an object.
    package static func text(of content: ByteBuffer) -> String? {
        content.withUnsafeReadableBytes { bytes in
            if bytes.first != UInt8(ascii: "\""), let object = try? JSONObject(bytes) { return object["text"]?.string }
            return try? JSONNode.root(of: bytes).string
        }
    }
}
