package import NIOCore
package import RoostModel

/// JSON written straight into a buffer.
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

    package mutating func writeJSON(number: UInt64) {
        writeWithUnsafeMutableBytes(minimumWritableBytes: 20) { bytes in
            var length = 1
            var rest = number / 10
            while rest > 0 {
                length += 1
                rest /= 10
            }
            rest = number
            for position in stride(from: length - 1, through: 0, by: -1) {
                bytes[position] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
                rest /= 10
            }
            return length
        }
    }

    /// Microseconds as a number of seconds with six decimals, exactly.
    package mutating func writeJSON(secondsOf microseconds: Int64) {
        if microseconds < 0 { writeInteger(UInt8(ascii: "-")) }
        let (seconds, fraction) = microseconds.magnitude.quotientAndRemainder(dividingBy: 1_000_000)
        writeJSON(number: seconds)
        writeWithUnsafeMutableBytes(minimumWritableBytes: 7) { bytes in
            bytes[0] = UInt8(ascii: ".")
            var rest = fraction
            for position in stride(from: 6, through: 1, by: -1) {
                bytes[position] = UInt8(ascii: "0") + UInt8(truncatingIfNeeded: rest % 10)
                rest /= 10
            }
            return 7
        }
    }

    /// The lower-case form in quotes.
    package mutating func writeJSON<Kind>(id: Identifier<Kind>) {
        writeWithUnsafeMutableBytes(minimumWritableBytes: 38) { bytes in
            // Spreads 32 bits over eight bytes, and turns them all into hexadecimal digits at once.
            func digits(_ bits: UInt64) -> UInt64 {
                var spread: UInt64 = (bits & 0xffff_0000) << 16 | bits & 0xffff
                spread = (spread | spread << 8) & 0x00ff_00ff_00ff_00ff
                spread = (spread | spread << 4) & 0x0f0f_0f0f_0f0f_0f0f
                let isLetter: UInt64 = (spread &+ 0x0606_0606_0606_0606) >> 4 & 0x0101_0101_0101_0101
                return spread &+ 0x3030_3030_3030_3030 &+ isLetter &* 39
            }
            func put(_ digits: UInt64, _ first: Int, _ second: Int) {
                bytes.storeBytes(of: UInt32(digits >> 32).bigEndian, toByteOffset: first, as: UInt32.self)
                bytes.storeBytes(of: UInt32(digits & 0xffff_ffff).bigEndian, toByteOffset: second, as: UInt32.self)
            }
            bytes[0] = UInt8(ascii: "\"")
            put(digits(id.uuid.high >> 32), 1, 5)
            put(digits(id.uuid.high), 10, 15)
            put(digits(id.uuid.low >> 32), 20, 25)
            put(digits(id.uuid.low), 29, 33)
            for place in stride(from: 9, through: 24, by: 5) { bytes[place] = UInt8(ascii: "-") }
            bytes[37] = UInt8(ascii: "\"")
            return 38
        }
    }
}
