internal import NIOCore
internal import RoostModel

/// A value in a text that the scanner has accepted. Each accessor returns nil for a value of another kind.
package struct JSONNode {
    let bytes: UnsafeRawBufferPointer
    let span: JSONSpan

    package var kind: JSONKind { span.kind }
    /// Where the value stands in the text, in bytes.
    package var range: Range<Int> { span.range }

    /// The only value of a text.
    package static func root(of bytes: UnsafeRawBufferPointer) throws(JSONError) -> Self {
        Self(bytes: bytes, span: try JSONScanner.check(bytes))
    }

    /// Like `root`, for a small text that every parser must read alike, such as a token or a configuration: no key may
    /// stand twice at any depth, and every number must be finite.
    package static func unambiguousRoot(of bytes: UnsafeRawBufferPointer) throws(JSONError) -> Self {
        let root = try root(of: bytes)
        try root.checkUnambiguous(depth: 0)
        return root
    }

    private func checkUnambiguous(depth: Int) throws(JSONError) {
        // Each level scans its part of the text again.
        guard depth <= 16 else { throw error("nested too deeply") }
        guard kind != .number || Double(json: self) != nil else { throw error("the number is too large") }
        var keys: Set<String> = []
        for (name, value) in members ?? [] {
            guard keys.insert(name.unquoted).inserted else { throw name.error("duplicate key \"\(name.unquoted)\"") }
            try value.checkUnambiguous(depth: depth + 1)
        }
        for element in elements({ $0 }) ?? [] { try element.checkUnambiguous(depth: depth + 1) }
    }

    private func error(_ reason: String) -> JSONError { JSONError(offset: span.range.lowerBound, reason: reason) }

    /// The value as it is written. It shares the storage of `text`, the buffer that was scanned.
    func slice(of text: ByteBuffer) -> ByteBuffer? {
        text.getSlice(at: text.readerIndex + span.range.lowerBound, length: span.range.count)
    }

    var object: JSONObject? {
        var scanner = JSONScanner(bytes, at: span.range.lowerBound)
        // The whole text was checked already, and may have been allowed more levels than usual.
        return span.kind == .object ? try? JSONObject(&scanner, extraDepth: ServerFrame.extraDepth) : nil
    }

    /// What an array holds; nil if `read` refuses an element.
    package func elements<Element>(_ read: (JSONNode) -> Element?) -> [Element]? {
        guard span.kind == .array else { return nil }
        var scanner = JSONScanner(bytes, at: span.range.lowerBound)
        var found: [Element]? = []
        // The array has been checked with its text, so its own level need not count against the limit of nesting.
        try? scanner.array(depth: -1) {
            if let element = read(JSONNode(bytes: bytes, span: $0)) { found?.append(element) } else { found = nil }
        }
        return found
    }

    /// The fields of an object, in their order.
    package var members: [(name: JSONNode, value: JSONNode)]? {
        guard span.kind == .object else { return nil }
        var scanner = JSONScanner(bytes, at: span.range.lowerBound)
        var found: [(name: JSONNode, value: JSONNode)] = []
        try? scanner.object(depth: 0) { found.append((Self(bytes: bytes, span: $0), Self(bytes: bytes, span: $1))) }
        return found
    }

    /// What an object holds; nil if `read` refuses a field.
    func entries<Entry>(_ read: (String, JSONNode) -> Entry?) -> [Entry]? {
        guard let members else { return nil }
        let entries = members.compactMap { read($0.name.unquoted, $0.value) }
        return entries.count == members.count ? entries : nil
    }

    /// A number as it is written.
    package var number: String? { span.kind == .number ? String(decoding: bytes[span.range], as: UTF8.self) : nil }

    /// The UUID that a string spells, in any case.
    var uuid: UUID128? {
        guard span.kind == .string else { return nil }
        return span.escaped ? UUID128(utf8: unquoted.utf8) : UUID128(utf8: inner)
    }

    /// The place of a message in its conversation.
    var seq: UInt64? { unsigned.flatMap { Message.seqs.contains($0) ? $0 : nil } }

    /// A number without sign, fraction and exponent.
    var unsigned: UInt64? {
        guard span.kind == .number else { return nil }
        var result: UInt64 = 0
        for byte in bytes[span.range] {
            guard isDigit(byte) else { return nil }
            let (product, over) = result.multipliedReportingOverflow(by: 10)
            let (sum, above) = product.addingReportingOverflow(UInt64(byte - UInt8(ascii: "0")))
            guard !over, !above else { return nil }
            result = sum
        }
        return result
    }

    package var bool: Bool? {
        span.kind == .bool ? bytes[span.range.lowerBound] == UInt8(ascii: "t") : nil
    }

    /// A number of seconds in whole microseconds, exact where it is written without an exponent; what is finer than a
    /// microsecond is cut off. Nil if it does not fit.
    var microseconds: Int64? {
        guard span.kind == .number else { return nil }
        var whole: Int64 = 0
        var decimals = -1
        var negative = false
        for byte in bytes[span.range] {
            switch byte {
            case UInt8(ascii: "-"): negative = true
            case UInt8(ascii: "."): decimals = 0
            case UInt8(ascii: "e"), UInt8(ascii: "E"):
                return Double(json: self).flatMap { Int64(exactly: ($0 * 1_000_000).rounded(.toNearestOrEven)) }
            default:
                if decimals == 6 { continue }
                if decimals >= 0 { decimals += 1 }
                guard let next = Self.append(byte, to: whole) else { return nil }
                whole = next
            }
        }
        for _ in max(0, decimals)..<6 {
            guard let next = Self.append(UInt8(ascii: "0"), to: whole) else { return nil }
            whole = next
        }
        return negative ? -whole : whole
    }

    private static func append(_ digit: UInt8, to number: Int64) -> Int64? {
        let (product, over) = number.multipliedReportingOverflow(by: 10)
        let (sum, above) = product.addingReportingOverflow(Int64(digit - UInt8(ascii: "0")))
        return over || above ? nil : sum
    }

    package var string: String? { span.kind == .string ? unquoted : nil }

    /// A string of 1 to `limit` bytes.
    func string(upTo limit: Int) -> String? { string.flatMap { (1...limit).contains($0.utf8.count) ? $0 : nil } }

    private var inner: Slice<UnsafeRawBufferPointer> { bytes[span.range.lowerBound + 1..<span.range.upperBound - 1] }

    /// The text of a value that is known to be a string.
    package var unquoted: String {
        guard span.escaped else { return String(decoding: inner, as: UTF8.self).withBoundedMarks }
        var units: [UInt8] = []
        units.reserveCapacity(inner.count)
        var at = inner.startIndex
        func hex(_ position: Int) -> UInt32 {
            (0..<4).reduce(0) { $0 << 4 | UInt32(hexDigit(bytes[position + $1]) ?? 0) }
        }
        while at < inner.endIndex {
            guard bytes[at] == UInt8(ascii: "\\") else {
                units.append(bytes[at])
                at += 1
                continue
            }
            let kind = bytes[at + 1]
            at += 2
            switch kind {
            case UInt8(ascii: "b"): units.append(0x08)
            case UInt8(ascii: "f"): units.append(0x0c)
            case UInt8(ascii: "n"): units.append(0x0a)
            case UInt8(ascii: "r"): units.append(0x0d)
            case UInt8(ascii: "t"): units.append(0x09)
            case UInt8(ascii: "u"):
                var code = hex(at)
                at += 4
                if (0xd800...0xdbff).contains(code) {
                    code = 0x10000 + (code - 0xd800) << 10 + (hex(at + 2) - 0xdc00)
                    at += 6
                }
                if let scalar = Unicode.Scalar(code) { units.append(contentsOf: UTF8.encode(scalar) ?? .init()) }
            default: units.append(kind)
            }
        }
        return String(decoding: units, as: UTF8.self).withBoundedMarks
    }
}
