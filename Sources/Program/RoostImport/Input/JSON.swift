internal import RoostModel

/// A JSON value from an export. Numbers keep their spelling as text, because other products write the same id sometimes
/// as a number and sometimes as a string.
enum JSON: Equatable {
    case null
    case literal(String)
    case string(String)
    case array([JSON])
    case object([String: JSON])

    subscript(key: String) -> JSON { if case .object(let fields) = self { fields[key] ?? .null } else { .null } }
    var items: [JSON] { if case .array(let items) = self { items } else { [] } }
    var integer: Int64? { text.flatMap { Int64($0) } }
    var isTrue: Bool { self == .literal("true") }

    /// The text of a string, a number or a Boolean. It is nil for an empty string and for all other values.
    var text: String? {
        switch self {
        case .string(let text), .literal(let text): text.isEmpty ? nil : text
        default: nil
        }
    }

    static func quoted(_ text: String) -> String {
        var bytes: [UInt8] = [0x22]
        for byte in text.utf8 {
            switch byte {
            case 0x22, 0x5c: bytes += [0x5c, byte]
            case 0x0a: bytes += #"\n"#.utf8
            case ..<0x20: bytes += (#"\u00"# + (byte < 16 ? "0" : "") + String(byte, radix: 16)).utf8
            default: bytes.append(byte)
            }
        }
        bytes.append(0x22)
        return String(decoding: bytes, as: UTF8.self)
    }
}

/// A streaming reader for a JSON text of any size. Only the part that `value()` returns is held in memory.
final class JSONReader {
    private static let maxDepth = 64
    private static let maxParts = 500_000

    private(set) var source: ByteSource
    private var depth = 0
    private var room = (parts: 0, bytes: 0)

    init(_ source: ByteSource) { self.source = source }

    /// Reads an object, and calls `body` with the key of each field. `body` must read the field's value.
    func fields(_ body: (String) throws -> Void) throws {
        try list("{", "}") {
            let key = try string()
            try expect(":")
            try body(key)
        }
    }

    /// Reads an array, and calls `body` for each item. `body` must read exactly one item.
    func items(_ body: () throws -> Void) throws { try list("[", "]", body) }

    func value() throws -> JSON {
        room = (Self.maxParts, 2 * ByteSource.maxLineBytes)
        return try part()
    }

    func skip() throws {
        switch try peek() {
        case "{": try fields { _ in try skip() }
        case "[": try items(skip)
        default: _ = try value()
        }
    }

    func end() throws {
        guard try peek() == nil else { throw source.flaw("more follows after the end of the JSON") }
    }

    func peek() throws -> Unicode.Scalar? {
        while let byte = try source.peek() {
            guard byte == 0x20 || byte == 0x0a || byte == 0x0d || byte == 0x09 || byte == 0x1a else {
                return Unicode.Scalar(byte)
            }
            _ = try source.next()
        }
        return nil
    }

    private func part() throws -> JSON {
        room.parts -= 1
        guard room.parts > 0, room.bytes > 0 else { throw source.flaw("this entry is too large") }
        switch try peek() {
        case "\"": return .string(try string())
        case "{":
            var found: [String: JSON] = [:]
            try fields { key in
                // Telegram Desktop 4.1 writes a path without quotes as the value of `document_id`. Such a path is
                // skipped.
                guard key == "document_id", let first = try peek(), first == "(" || first.properties.isAlphabetic,
                    first != "n"
                else {
                    return found[key] = try part()
                }
                var path: [UInt8] = []
                try source.take(upTo: 0x2c, or: 0x7d, into: &path)
            }
            return .object(found)
        case "[":
            var found: [JSON] = []
            try items { found.append(try part()) }
            return .array(found)
        default:
            var bytes: [UInt8] = []
            while bytes.count < 64, let byte = try source.peek(), byte > 0x2a, byte < 0x7b, byte != 0x2c, byte != 0x5d {
                bytes.append(byte)
                _ = try source.next()
            }
            let word = String(decoding: bytes, as: UTF8.self)
            if word == "null" { return .null }
            guard word == "true" || word == "false" || Double(word) != nil else { throw try missing("a value") }
            return .literal(word)
        }
    }

    private func list(_ open: Unicode.Scalar, _ close: Unicode.Scalar, _ body: () throws -> Void) throws {
        try expect(open)
        depth += 1
        defer { depth -= 1 }
        guard depth <= Self.maxDepth else { throw source.flaw("nested more than \(Self.maxDepth) deep") }
        if try peek() != close {
            try body()
            while try peek() == "," {
                _ = try source.next()
                try body()
            }
        }
        try expect(close)
    }

    private func expect(_ sign: Unicode.Scalar) throws {
        guard try peek() == sign else { throw try missing(String(sign)) }
        _ = try source.next()
    }

    private func missing(_ what: String) throws -> InputFlaw {
        source.flaw(
            try peek() == nil
                ? "the JSON ends too early: export it again" : "not the JSON of an export: expected \(what)")
    }

    private func string() throws -> String {
        try expect("\"")
        var bytes = [UInt8]()
        var units = [UInt16]()
        while true {
            // The two halves of a surrogate pair are decoded together.
            if !units.isEmpty, try source.peek() != 0x5c { flush(&units, into: &bytes) }
            try source.take(upTo: 0x22, or: 0x5c, into: &bytes)
            guard let sign = try source.next() else { throw try missing("\"") }
            if sign == 0x22 { break }
            guard sign == 0x5c, units.count < ByteSource.maxLineBytes else {
                throw source.flaw("a string does not end")
            }
            units.append(try escaped())
        }
        room.bytes -= bytes.count
        return try source.text(bytes).withBoundedMarks
    }

    private func flush(_ units: inout [UInt16], into bytes: inout [UInt8]) {
        bytes += String(decoding: units, as: UTF16.self).utf8
        units = []
    }

    private func escaped() throws -> UInt16 {
        let sign = Unicode.Scalar(try source.next() ?? 0)
        switch sign {
        case "n": return 0x0a
        case "r": return 0x0d
        case "t": return 0x09
        case "b": return 0x08
        case "f": return 0x0c
        case "\"", "\\", "/": return UInt16(sign.value)
        // Telegram escapes control characters as `\x` and two hex digits, which is not standard JSON.
        case "u", "x":
            let digits = try (0..<(sign == "u" ? 4 : 2)).map { _ in try source.next() ?? 0 }
            if let unit = UInt16(String(decoding: digits, as: UTF8.self), radix: 16) { return unit }
        default: break
        }
        throw source.flaw("a string has an unknown escape")
    }
}
