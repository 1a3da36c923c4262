/// Why a text is not JSON.
package struct JSONError: Error, Equatable {
    /// The offset of the first invalid byte.
    package var offset: Int
    package var reason: String
}

/// As a message names it.
package enum JSONKind: String {
    case object = "an object"
    case array = "an array"
    case string = "a string"
    case number = "a number"
    case bool = "a boolean"
    case null
}

/// The position of a JSON value in a text, without surrounding white space.
struct JSONSpan: Equatable {
    var kind: JSONKind
    /// Bytes of the value; a string's quotes included.
    var range: Range<Int>
    /// A string with a backslash in it.
    var escaped = false
}

/// A strict reader of JSON (RFC 8259) that finds values without decoding them. It is ours because a message's content
/// passes byte for byte, and readers that build a tree no longer know the bytes. Stricter than the RFC's grammar where
/// receivers would differ: unpaired surrogate, invalid UTF-8, a byte order mark, deep nesting and long numbers are errors.
struct JSONScanner {
    static let maxDepth = 64
    /// Some parsers throw on very long numbers, so one message could stop a receiver for everybody.
    static let maxNumberLength = 255

    let bytes: UnsafeRawBufferPointer
    private(set) var at: Int

    init(_ bytes: UnsafeRawBufferPointer, at start: Int = 0) {
        self.bytes = bytes
        at = start
    }

    /// The only value of the text.
    static func check(_ bytes: UnsafeRawBufferPointer) throws(JSONError) -> JSONSpan {
        var scanner = JSONScanner(bytes)
        let value = try scanner.value()
        try scanner.end()
        return value
    }

    /// The next value, with the white space before it skipped.
    mutating func value(depth: Int = 0) throws(JSONError) -> JSONSpan {
        skipSpace()
        let start = at
        guard let first = peek() else { throw error("unexpected end of the text") }
        switch first {
        case UInt8(ascii: "\""):
            return try string()
        case UInt8(ascii: "{"):
            try object(depth: depth) { _, _ in }
            return JSONSpan(kind: .object, range: start..<at)
        case UInt8(ascii: "["):
            try array(depth: depth) { _ in }
            return JSONSpan(kind: .array, range: start..<at)
        case UInt8(ascii: "-"), UInt8(ascii: "0")...UInt8(ascii: "9"):
            try number()
            guard at - start <= Self.maxNumberLength else { throw error("a number longer than 255 characters") }
            return JSONSpan(kind: .number, range: start..<at)
        case UInt8(ascii: "t"):
            try literal("true")
            return JSONSpan(kind: .bool, range: start..<at)
        case UInt8(ascii: "f"):
            try literal("false")
            return JSONSpan(kind: .bool, range: start..<at)
        case UInt8(ascii: "n"):
            try literal("null")
            return JSONSpan(kind: .null, range: start..<at)
        default:
            throw error("unexpected character")
        }
    }

    /// Nothing but white space may follow.
    mutating func end() throws(JSONError) {
        skipSpace()
        guard at == bytes.count else { throw error("unexpected text after the value") }
    }

    /// Scans an object and reports its fields in order.
    mutating func object(depth: Int, _ member: (_ key: JSONSpan, _ value: JSONSpan) -> Void) throws(JSONError) {
        guard depth < Self.maxDepth else { throw error("nested deeper than 64") }
        at += 1
        skipSpace()
        if take(UInt8(ascii: "}")) { return }
        while true {
            skipSpace()
            guard peek() == UInt8(ascii: "\"") else { throw error("expected a key in quotes") }
            let key = try string()
            skipSpace()
            guard take(UInt8(ascii: ":")) else { throw error("expected ':'") }
            member(key, try value(depth: depth + 1))
            skipSpace()
            if take(UInt8(ascii: "}")) { return }
            guard take(UInt8(ascii: ",")) else { throw error("expected ',' or '}'") }
        }
    }

    /// An array, whose first byte is next, with its elements handed out in their order.
    mutating func array(depth: Int, _ element: (JSONSpan) -> Void) throws(JSONError) {
        guard depth < Self.maxDepth else { throw error("nested deeper than 64") }
        at += 1
        skipSpace()
        if take(UInt8(ascii: "]")) { return }
        while true {
            element(try value(depth: depth + 1))
            skipSpace()
            if take(UInt8(ascii: "]")) { return }
            guard take(UInt8(ascii: ",")) else { throw error("expected ',' or ']'") }
        }
    }

    private mutating func string() throws(JSONError) -> JSONSpan {
        let start = at
        var escaped = false
        at += 1
        while let byte = peek() {
            switch byte {
            case UInt8(ascii: "\""):
                at += 1
                return JSONSpan(kind: .string, range: start..<at, escaped: escaped)
            case UInt8(ascii: "\\"):
                escaped = true
                try escape()
            case 0..<0x20:
                throw error("control character in a string")
            case 0x80...:
                guard let length = utf8Length(at: at) else { throw error("not UTF-8") }
                at += length
            default:
                at += 1
                skipPlainText()
            }
        }
        throw error("unterminated string")
    }

    /// Skips to the next quote, backslash, control character or non-ASCII byte, eight bytes at a time.
    private mutating func skipPlainText() {
        let ones: UInt64 = 0x0101_0101_0101_0101
        while at + 8 <= bytes.count {
            let word = UInt64(littleEndian: bytes.loadUnaligned(fromByteOffset: at, as: UInt64.self))
            // A byte that underflows gets its high bit set. Its borrow can only affect later bytes.
            let quotes = (word ^ (ones * 0x22)) &- ones
            let backslashes = (word ^ (ones * 0x5c)) &- ones
            let controls = word &- ones * 0x20
            let special = (word | quotes | backslashes | controls) & (ones * 0x80)
            at += special.trailingZeroBitCount / 8
            if special != 0 { return }
        }
    }

    private mutating func escape() throws(JSONError) {
        at += 1
        switch peek() {
        case UInt8(ascii: "\""), UInt8(ascii: "\\"), UInt8(ascii: "/"), UInt8(ascii: "b"), UInt8(ascii: "f"),
            UInt8(ascii: "n"), UInt8(ascii: "r"), UInt8(ascii: "t"):
            at += 1
        case UInt8(ascii: "u"):
            at += 1
            let unit = try hexUnit()
            if (0xdc00...0xdfff).contains(unit) { throw error("unpaired surrogate") }
            if (0xd800...0xdbff).contains(unit) {
                guard take(UInt8(ascii: "\\")), take(UInt8(ascii: "u")), (0xdc00...0xdfff).contains(try hexUnit())
                else { throw error("unpaired surrogate") }
            }
        default:
            throw error("unknown escape")
        }
    }

    private mutating func hexUnit() throws(JSONError) -> UInt16 {
        var unit: UInt16 = 0
        for _ in 0..<4 {
            guard let byte = peek(), let digit = hexDigit(byte) else { throw error("expected four hexadecimal digits") }
            unit = unit << 4 | UInt16(digit)
            at += 1
        }
        return unit
    }

    private mutating func number() throws(JSONError) {
        _ = take(UInt8(ascii: "-"))
        if !take(UInt8(ascii: "0")) { try digits() }
        if take(UInt8(ascii: ".")) { try digits() }
        if take(UInt8(ascii: "e")) || take(UInt8(ascii: "E")) {
            if !take(UInt8(ascii: "+")) { _ = take(UInt8(ascii: "-")) }
            try digits()
        }
    }

    private mutating func digits() throws(JSONError) {
        let start = at
        while let byte = peek(), isDigit(byte) { at += 1 }
        guard at > start else { throw error("expected a digit") }
    }

    private mutating func literal(_ text: StaticString) throws(JSONError) {
        for offset in 0..<text.utf8CodeUnitCount {
            guard take(text.utf8Start[offset]) else { throw error("unexpected character") }
        }
    }

    mutating func skipSpace() {
        while let byte = peek(), byte == 0x20 || byte == 0x0a || byte == 0x0d || byte == 0x09 { at += 1 }
    }

    @inline(__always)
    func peek() -> UInt8? { at < bytes.count ? bytes[at] : nil }

    @inline(__always)
    private mutating func take(_ byte: UInt8) -> Bool {
        guard at < bytes.count, bytes[at] == byte else { return false }
        at += 1
        return true
    }

    /// Bytes of the well-formed sequence of more than one byte that begins here (Unicode, table 3-7).
    private func utf8Length(at start: Int) -> Int? {
        let length: Int
        var second: ClosedRange<UInt8> = 0x80...0xbf
        switch bytes[start] {
        case 0xc2...0xdf: length = 2
        case 0xe0: (length, second) = (3, 0xa0...0xbf)
        case 0xed: (length, second) = (3, 0x80...0x9f)
        case 0xe1...0xef: length = 3
        case 0xf0: (length, second) = (4, 0x90...0xbf)
        case 0xf1...0xf3: length = 4
        case 0xf4: (length, second) = (4, 0x80...0x8f)
        default: return nil
        }
        guard start + length <= bytes.count, second.contains(bytes[start + 1]) else { return nil }
        for offset in 2..<max(2, length) where bytes[start + offset] & 0xc0 != 0x80 { return nil }
        return length
    }

    private func error(_ reason: String) -> JSONError { JSONError(offset: at, reason: reason) }
}

@inline(__always)
func isDigit(_ byte: UInt8) -> Bool { byte &- UInt8(ascii: "0") < 10 }

func hexDigit(_ byte: UInt8) -> UInt8? {
    switch byte {
    case UInt8(ascii: "0")...UInt8(ascii: "9"): byte - UInt8(ascii: "0")
    case UInt8(ascii: "a")...UInt8(ascii: "f"): byte - UInt8(ascii: "a") + 10
    case UInt8(ascii: "A")...UInt8(ascii: "F"): byte - UInt8(ascii: "A") + 10
    default: nil
    }
}
