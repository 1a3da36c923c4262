package import NIOCore

extension ByteBuffer {
    /// A string with its quotes, escaped only as RFC 8259 demands. A key and its punctuation take a single write.
    package mutating func writeJSON(string text: String, prefix: UInt8? = nil, suffix: UInt8? = nil) {
        var text = text
        text.withUTF8 { utf8 in
            guard !utf8.contains(where: Self.needsEscape) else { return writeEscaped(utf8, prefix, suffix) }
            writeQuoted(utf8, prefix, suffix)
        }
    }

    @inline(__always)
    private mutating func writeQuoted(_ utf8: UnsafeBufferPointer<UInt8>, _ prefix: UInt8?, _ suffix: UInt8?) {
        writeWithUnsafeMutableBytes(minimumWritableBytes: utf8.count + 4) { bytes in
            let start: Int = prefix == nil ? 1 : 2
            let end: Int = start + utf8.count
            if let prefix { bytes[0] = prefix }
            bytes[start - 1] = UInt8(ascii: "\"")
            UnsafeMutableRawBufferPointer(rebasing: bytes[start..<end]).copyMemory(from: UnsafeRawBufferPointer(utf8))
            bytes[end] = UInt8(ascii: "\"")
            guard let suffix else { return end + 1 }
            bytes[end + 1] = suffix
            return end + 2
        }
    }

    @inline(never)
    private mutating func writeEscaped(_ utf8: UnsafeBufferPointer<UInt8>, _ prefix: UInt8?, _ suffix: UInt8?) {
        var escaped: [UInt8] = []
        escaped.reserveCapacity(utf8.count + 16)
        for byte in utf8 {
            if Self.needsEscape(byte) { escaped += Self.escape(byte).utf8 } else { escaped.append(byte) }
        }
        escaped.withUnsafeBufferPointer { writeQuoted($0, prefix, suffix) }
    }

    private static func needsEscape(_ byte: UInt8) -> Bool {
        byte < 0x20 || byte == UInt8(ascii: "\"") || byte == UInt8(ascii: "\\")
    }

    private static func escape(_ byte: UInt8) -> String {
        switch byte {
        case UInt8(ascii: "\""): #"\""#
        case UInt8(ascii: "\\"): #"\\"#
        case 0x08: #"\b"#
        case 0x09: #"\t"#
        case 0x0a: #"\n"#
        case 0x0c: #"\f"#
        case 0x0d: #"\r"#
        default: (byte < 0x10 ? #"\u000"# : #"\u00"#) + String(byte, radix: 16)
        }
    }
}
