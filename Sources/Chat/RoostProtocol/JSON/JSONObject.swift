package import NIOCore

/// The fields of a JSON object, looked up by name. Fields that nobody asks for are ignored.
package struct JSONObject {
    private let bytes: UnsafeRawBufferPointer
    private var plain: [(name: JSONSpan, value: JSONSpan)] = []
    /// Names with a backslash are decoded once, not at every lookup.
    private var escaped: [(name: String, value: JSONSpan)] = []

    /// One bit per name in `plain`. Most lookups are for absent fields, and end here.
    private var filter: UInt64 = 0

    private static func bit(first: UInt8, length: Int) -> UInt64 { 1 &<< UInt64(Int(first) + 5 * length) }

    /// Reads the object whose opening brace is next.
    init(_ scanner: inout JSONScanner, extraDepth: Int = 0) throws(JSONError) {
        bytes = scanner.bytes
        plain.reserveCapacity(12)
        try scanner.object(depth: -extraDepth) { name, value in
            if name.escaped { return escaped.append((node(name).unquoted, value)) }
            plain.append((name, value))
            filter |= Self.bit(first: bytes[name.range.lowerBound + 1], length: name.range.count - 2)
        }
    }

    /// Throws unless the whole text is one JSON object.
    init(_ bytes: UnsafeRawBufferPointer, extraDepth: Int = 0) throws(JSONError) {
        var scanner = JSONScanner(bytes)
        scanner.skipSpace()
        guard scanner.peek() == UInt8(ascii: "{") else {
            _ = try JSONScanner.check(bytes)
            throw JSONError(offset: scanner.at, reason: "not an object")
        }
        try self.init(&scanner, extraDepth: extraDepth)
        try scanner.end()
    }

    /// The object points into `text`, so it must not outlive `body`.
    /// - Parameter extraDepth: how many levels the text may be nested beyond `JSONScanner.maxDepth`.
    package static func read<Value>(
        _ text: ByteBuffer, extraDepth: Int = 0, _ body: (JSONObject) throws(FrameError) -> Value
    ) throws(FrameError) -> Value {
        try text.withUnsafeReadableBytes { bytes -> Result<Value, FrameError> in
            do throws(JSONError) {
                let object = try JSONObject(bytes, extraDepth: extraDepth)
                return Result { () throws(FrameError) in try body(object) }
            } catch {
                return .failure(FrameError(code: .invalidJSON, detail: "byte \(error.offset): \(error.reason)"))
            }
        }.get()
    }

    private func node(_ span: JSONSpan) -> JSONNode { JSONNode(bytes: bytes, span: span) }

    var fields: [(name: String, value: JSONNode)] {
        plain.map { (node($0.name).unquoted, node($0.value)) } + escaped.map { ($0.name, node($0.value)) }
    }

    /// The last field of this name, and how many there are.
    @inline(__always)
    private func find(_ name: StaticString) -> (value: JSONSpan?, count: Int) {
        let bit = Self.bit(first: name.utf8Start[0], length: name.utf8CodeUnitCount)
        return filter & bit == 0 && escaped.isEmpty ? (nil, 0) : search(name)
    }

    private func search(_ name: StaticString) -> (value: JSONSpan?, count: Int) {
        let name = UnsafeRawBufferPointer(start: name.utf8Start, count: name.utf8CodeUnitCount)
        var found: (value: JSONSpan?, count: Int) = (nil, 0)
        for field in plain where field.name.range.count == name.count + 2 {
            let start = field.name.range.lowerBound + 1
            if name.indices.allSatisfy({ name[$0] == bytes[start + $0] }) { found = (field.value, found.count + 1) }
        }
        for field in escaped where field.name.utf8.elementsEqual(name) { found = (field.value, found.count + 1) }
        return found
    }

    package subscript(name: StaticString) -> JSONNode? { find(name).value.map(node) }

    /// Nil if the field is absent. Parsers disagree on duplicate fields, so those are refused.
    /// - Parameter expected: completes the error "… must be", if `read` returns nil.
    func optional<Value>(_ name: StaticString, _ expected: @autoclosure () -> String, _ read: (JSONNode) -> Value?)
        throws(FrameError) -> Value?
    {
        guard case (let span?, let count) = find(name) else { return nil }
        guard count == 1 else { throw .duplicate(name) }
        guard let value = read(node(span)) else { throw .invalid(name, expected()) }
        return value
    }

    func required<Value>(_ name: StaticString, _ expected: @autoclosure () -> String, _ read: (JSONNode) -> Value?)
        throws(FrameError) -> Value
    {
        guard let value = try optional(name, expected(), read) else { throw .missing(name) }
        return value
    }

    package func optional<Value: JSONReadable>(_ name: StaticString) throws(FrameError) -> Value? {
        try optional(name, Value.expected, Value.init(json:))
    }

    package func required<Value: JSONReadable>(_ name: StaticString) throws(FrameError) -> Value {
        try required(name, Value.expected, Value.init(json:))
    }

    /// In microseconds.
    func time(_ name: StaticString) throws(FrameError) -> Int64 { try required(name, "a time", \.microseconds) }
    func seq(_ name: StaticString) throws(FrameError) -> UInt64 { try required(name, "a positive whole number", \.seq) }
}
