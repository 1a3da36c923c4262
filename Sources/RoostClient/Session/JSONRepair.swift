internal import NIOCore
internal import RoostProtocol

/// Turns the output of lenient JSON encoders into strict JSON. Half a surrogate pair and invalid UTF-8 become U+FFFD. A
/// number that nodes would refuse becomes the nearest double, or null.
struct JSONRepair {
    private static let maxNumberLength = 255

    private var rest: ArraySlice<UInt8>
    private var result = ByteBuffer()

    /// Returns the value as strict JSON. A value that is strict JSON already stays the same, byte for byte.
    static func repaired(_ value: ByteBuffer) throws(RoostError) -> ByteBuffer {
        if (try? check(value)) != nil { return value }
        var repair = JSONRepair(rest: Array(String(decoding: value.readableBytesView, as: UTF8.self).utf8)[...])
        repair.copyAll()
        try check(repair.result)
        return repair.result
    }

    /// Throws unless a node would parse the text as one JSON value.
    static func check(_ text: ByteBuffer) throws(RoostError) {
        let fault = text.withUnsafeReadableBytes { bytes -> JSONError? in
            do throws(JSONError) {
                _ = try JSONNode.root(of: bytes)
                return nil
            } catch {
                return error
            }
        }
        if let fault { throw RoostError(.invalidJSON, "not one JSON value: \(fault.reason) at byte \(fault.offset)") }
    }

    private mutating func copyAll() {
        var isInString = false
        while let byte = rest.first {
            if isInString, byte == UInt8(ascii: "\\") {
                copyEscape()
            } else if !isInString, Self.isOfWord(byte) {
                copyWord()
            } else {
                if byte == UInt8(ascii: "\"") { isInString.toggle() }
                copy(1)
            }
        }
    }

    private mutating func copyEscape() {
        guard let unit = escapedUnit(at: 0), UTF16.isSurrogate(unit) else { return copy(2) }
        if UTF16.isLeadSurrogate(unit), escapedUnit(at: 6).map(UTF16.isTrailSurrogate) == true { return copy(12) }
        replace(6, with: "\u{fffd}")
    }

    private func escapedUnit(at offset: Int) -> UInt16? {
        let escape = rest.dropFirst(offset).prefix(6)
        guard escape.count == 6, escape.starts(with: #"\u"#.utf8) else { return nil }
        return UInt16(String(decoding: escape.dropFirst(2), as: UTF8.self), radix: 16)
    }

    /// Copies or repairs a number, or a literal such as `true` or `NaN`.
    private mutating func copyWord() {
        let bytes = rest.prefix(while: Self.isOfWord)
        let word = String(decoding: bytes, as: UTF8.self)
        let isUnreadable = bytes.count > Self.maxNumberLength || ["NaN", "Infinity", "-Infinity"].contains(word)
        guard isUnreadable, let number = Double(word) else { return copy(bytes.count) }
        replace(bytes.count, with: number.isFinite ? number.description : "null")
    }

    private static func isOfWord(_ byte: UInt8) -> Bool { byte > UInt8(ascii: " ") && !#"",:[]{}"#.utf8.contains(byte) }

    private mutating func copy(_ count: Int) {
        result.writeBytes(rest.prefix(count))
        rest = rest.dropFirst(count)
    }

    private mutating func replace(_ count: Int, with text: String) {
        result.writeString(text)
        rest = rest.dropFirst(count)
    }
}
