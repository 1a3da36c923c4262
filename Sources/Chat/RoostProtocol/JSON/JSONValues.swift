package import NIOCore
package import RoostModel

package protocol JSONWritable {
    func writeJSON(to json: inout JSONText)
}

package protocol JSONReadable {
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
    package static var expected: String { "an object with the documented fields" }
    package init?(json: JSONNode) {
        guard let object = json.object else { return nil }
        try? self.init(object)
    }
}

extension String: JSONWritable, JSONReadable {
    package static var expected: String { "a string" }
    package init?(json: JSONNode) { if let text = json.string { self = text } else { return nil } }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeJSON(string: self) } }
}

extension Bool: JSONWritable, JSONReadable {
    package static var expected: String { "true or false" }
    package init?(json: JSONNode) { if let flag = json.bool { self = flag } else { return nil } }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeStaticString(self ? "true" : "false") } }
}

extension JSONWritable where Self: FixedWidthInteger {
    package static var expected: String { "a whole number, 0 or more" }
    package init?(json: JSONNode) {
        // JSON Schema counts 5.0 as an integer too.
        guard let number = json.unsigned ?? Double(json: json).flatMap(UInt64.init(exactly:)) else { return nil }
        self.init(exactly: number)
    }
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

extension Double: JSONReadable {
    package static var expected: String { "a number" }
    package init?(json: JSONNode) {
        guard let number = json.number.flatMap({ Double($0) }), number.isFinite else { return nil }
        self = number
    }
}

extension Identifier: JSONWritable, JSONReadable {
    package static var expected: String { "a UUID" }
    package init?(json: JSONNode) { if let uuid = json.uuid { self.init(uuid) } else { return nil } }
    package func writeJSON(to json: inout JSONText) { json.raw { $0.writeJSON(id: self) } }
}

extension DeviceID: JSONWritable, JSONReadable {
    package static var expected: String { "a device id" }
    package init?(json: JSONNode) { self.init(json.string ?? "") }
    package func writeJSON(to json: inout JSONText) { text.writeJSON(to: &json) }
}

/// Bytes that are JSON already. Reading copies them.
extension ByteBuffer: JSONWritable, JSONReadable {
    package static var expected: String { "JSON" }
    package init?(json: JSONNode) { self.init(bytes: UnsafeRawBufferPointer(rebasing: json.bytes[json.span.range])) }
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
    package static var expected: String { "an array, each element \(Element.expected)" }
    package init?(json: JSONNode) { if let all = json.elements(Element.init(json:)) { self = all } else { return nil } }
}

extension JSONReadable where Self: NamedCase {
    package static var expected: String { "one of " + allCases.map(\.name).joined(separator: ", ") }
    package init?(json: JSONNode) { self.init(name: json.string ?? "") }
}

extension AccountRole: JSONReadable {}
extension NotifyLevel: JSONReadable {}
extension ConversationType: JSONReadable {}
