package import NIOCore
package import RoostModel

package protocol JSONWritable {
    func writeJSON(to json: inout JSONText)
}

protocol JSONReadable {
    /// Completes the error "… must be".
    static var expected: String { get }
    init?(json: JSONNode)
}

/// A value that is written as an object.
package protocol JSONRecord: JSONWritable {
    func writeFields(to json: inout JSONText)
}

extension JSONRecord {
    package func writeJSON(to json: inout JSONText) { json.object { writeFields(to: &$0) } }
}

/// A record that is also read, within another object.
protocol NestedRecord: JSONRecord, JSONReadable {
    init(_ json: JSONObject) throws(FrameError)
}

extension NestedRecord {
    static var expected: String { "an object with the documented fields" }
    init?(json: JSONNode) {
        guard let object = json.object else { return nil }
        try? self.init(object)
    }
}

extension String: JSONWritable, JSONReadable {
    static var expected: String { "a string" }
    init?(json: JSONNode) { if let text = json.string { self = text } else { return nil } }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeJSON(string: self) } }
}

extension Bool: JSONWritable, JSONReadable {
    static var expected: String { "true or false" }
    init?(json: JSONNode) { if let flag = json.bool { self = flag } else { return nil } }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeStaticString(self ? "true" : "false") } }
}

extension JSONWritable where Self: FixedWidthInteger {
    static var expected: String { "a whole number, 0 or more" }
    init?(json: JSONNode) { if let number = json.unsigned { self.init(clamping: number) } else { return nil } }
    package func writeJSON(to json: inout JSONText) {
        json.raw {
            if self < 0 { $0.writeStaticString("-") }
            $0.writeJSON(number: UInt64(magnitude))
        }
    }
}

extension Int: JSONWritable, JSONReadable {}
extension Int64: JSONWritable, JSONReadable {}
extension UInt32: JSONWritable, JSONReadable {}
extension UInt64: JSONWritable, JSONReadable {}

extension Identifier: JSONWritable, JSONReadable {
    static var expected: String { "a UUID" }
    init?(json: JSONNode) { if let uuid = json.uuid { self.init(uuid) } else { return nil } }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeJSON(id: self) } }
}

extension DeviceID: JSONWritable, JSONReadable {
    static var expected: String { "a device id" }
    init?(json: JSONNode) { self.init(json.string ?? "") }
    package func writeJSON(to json: inout JSONText) { text.writeJSON(to: &json) }
}

/// Bytes that are JSON already. Reading copies them.
extension ByteBuffer: JSONWritable, JSONReadable {
    static var expected: String { "JSON" }
    init?(json: JSONNode) { self.init(bytes: UnsafeRawBufferPointer(rebasing: json.bytes[json.span.range])) }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeImmutableBuffer(self) } }
}

extension Optional: JSONWritable where Wrapped: JSONWritable {
    package func writeJSON(to json: inout JSONText) {
        if let self { self.writeJSON(to: &json) } else { json.raw("null") }
    }
}

extension Array: JSONWritable where Element: JSONWritable {
    package func writeJSON(to json: inout JSONText) { json.array(self) { $1.writeJSON(to: &$0) } }
}

extension Array: JSONReadable where Element: JSONReadable {
    static var expected: String { "an array, each element \(Element.expected)" }
    init?(json: JSONNode) { if let all = json.elements(Element.init(json:)) { self = all } else { return nil } }
}
