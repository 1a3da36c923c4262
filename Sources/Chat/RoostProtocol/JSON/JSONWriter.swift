package import NIOCore
package import RoostModel

/// JSON written straight into a buffer.
extension ByteBuffer {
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
