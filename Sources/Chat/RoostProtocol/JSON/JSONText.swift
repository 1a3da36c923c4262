package import NIOCore
internal import RoostModel

/// Writes JSON (RFC 8259) into a buffer, in the order it is told.
package struct JSONText: Sendable, JSONWritable {
    package internal(set) var bytes: ByteBuffer
    private var needsComma = false

    package init(capacity: Int = 256) {
        bytes = ByteBufferAllocator().buffer(capacity: capacity)
    }

    package init(_ write: (inout JSONText) -> Void) {
        self.init()
        write(&self)
    }

    package static func object(_ fields: (inout JSONText) -> Void) -> JSONText { JSONText { $0.object(fields) } }

    package mutating func object(_ content: (inout JSONText) -> Void) {
        separate()
        bytes.writeInteger(UInt8(ascii: "{"))
        needsComma = false
        content(&self)
        bytes.writeInteger(UInt8(ascii: "}"))
        needsComma = true
    }

    package mutating func array<Items: Sequence>(
        _ items: Items, _ content: (inout JSONText, Items.Element) -> Void
    ) {
        separate()
        bytes.writeInteger(UInt8(ascii: "["))
        needsComma = false
        for item in items { content(&self, item) }
        bytes.writeInteger(UInt8(ascii: "]"))
        needsComma = true
    }

    package mutating func object(_ name: String, _ fields: (inout JSONText) -> Void) {
        key(name)
        object(fields)
    }

    package mutating func array<Item>(
        _ name: String, _ items: some Sequence<Item>, _ value: (inout JSONText, Item) -> Void
    ) {
        key(name)
        array(items, value)
    }

    /// An array with one object per item.
    package mutating func objects<Item>(_ items: some Sequence<Item>, _ fields: (inout JSONText, Item) -> Void) {
        array(items) { json, item in json.object { fields(&$0, item) } }
    }

    package mutating func objects<Item>(
        _ name: String, _ items: some Sequence<Item>, _ fields: (inout JSONText, Item) -> Void
    ) {
        key(name)
        objects(items, fields)
    }

    package mutating func key(_ key: String) {
        bytes.writeJSON(string: key, prefix: needsComma ? UInt8(ascii: ",") : nil, suffix: UInt8(ascii: ":"))
        needsComma = false
    }

    @_specialize(where Value == [Message])
    package mutating func value<Value: JSONWritable>(_ value: Value) { value.writeJSON(to: &self) }
    package func writeJSON(to json: inout JSONText) { json.value(bytes) }

    /// Anything that is JSON already.
    package mutating func raw(_ text: String) { raw { $0.writeString(text) } }

    /// A value written by `write`, which must be JSON.
    package mutating func raw(_ write: (inout ByteBuffer) -> Void) {
        separate()
        write(&bytes)
        needsComma = true
    }

    /// Nil is written as `null`. Other modules get a specialised version only for the types listed here.
    @_specialize(where Value == String) @_specialize(where Value == String?) @_specialize(where Value == Bool)
    @_specialize(where Value == Int) @_specialize(where Value == UInt32) @_specialize(where Value == UInt64)
    @_specialize(where Value == ConversationID) @_specialize(where Value == Message?)
    package mutating func field<Value: JSONWritable>(_ name: String, _ content: Value) {
        key(name)
        value(content)
    }

    package mutating func field(_ name: String, ifPresent content: (some JSONWritable)?) {
        if let content { field(name, content) }
    }

    /// Microseconds as seconds.
    package mutating func field(_ name: String, microseconds: Int64?) {
        key(name)
        if let microseconds { raw { $0.writeJSON(secondsOf: microseconds) } } else { raw("null") }
    }

    /// Microseconds since 1970 as a time of RFC 3339.
    package mutating func field(_ name: String, time: Int64) {
        key(name)
        raw { bytes in
            bytes.writeInteger(UInt8(ascii: "\""))
            bytes.writeWithUnsafeMutableBytes(minimumWritableBytes: Timestamps.maxLength) {
                Timestamps.write(time, into: $0)
            }
            bytes.writeInteger(UInt8(ascii: "\""))
        }
    }

    private mutating func separate() {
        if needsComma { bytes.writeInteger(UInt8(ascii: ",")) }
        needsComma = false
    }
}
