package import Foundation
package import NIOCore

/// Base64 with the alphabet for URLs and without padding (RFC 4648, section 5).
package enum Base64URL {
    package static func encode(_ bytes: [UInt8]) -> String {
        Data(bytes).base64EncodedString(options: [.base64URLAlphabet, .omitPaddingCharacter])
    }

    package static func decode(_ text: some Sequence<UInt8>) -> Data? {
        buffer(Array(text)[...]).map { Data($0.readableBytesView) }
    }

    /// Accepts only the canonical encoding, in which the last character's spare bits are zero. Every request decodes
    /// a token, for which Foundation takes almost three times the instructions (docs/internals/dependencies.md).
    package static func buffer(_ text: ArraySlice<UInt8>) -> ByteBuffer? {
        var decoded: ByteBuffer = ByteBuffer()
        var (bits, count, isValid): (Int, Int, Bool) = (0, 0, true)
        decoded.writeWithUnsafeMutableBytes(minimumWritableBytes: 3 * text.count / 4) { bytes in
            var length: Int = 0
            for character in text {
                guard let digit = digit(character) else {
                    isValid = false
                    break
                }
                (bits, count) = (bits << 6 | Int(digit), count + 6)
                guard count >= 8 else { continue }
                count -= 8
                bytes[length] = UInt8(truncatingIfNeeded: bits >> count)
                (bits, length) = (bits & (1 << count - 1), length + 1)
            }
            return length
        }
        return isValid && count < 6 && bits == 0 ? decoded : nil
    }

    private static func digit(_ character: UInt8) -> UInt8? {
        switch character {
        case UInt8(ascii: "A")...UInt8(ascii: "Z"): character - UInt8(ascii: "A")
        case UInt8(ascii: "a")...UInt8(ascii: "z"): character - UInt8(ascii: "a") + 26
        case UInt8(ascii: "0")...UInt8(ascii: "9"): character - UInt8(ascii: "0") + 52
        case UInt8(ascii: "-"): 62
        case UInt8(ascii: "_"): 63
        default: nil
        }
    }
}

package func hex(_ bytes: some Sequence<UInt8>) -> String { ByteBuffer(bytes: bytes).hexDump(format: .compact) }

/// From the system's secure generator.
package func randomBytes(_ count: Int) -> [UInt8] { (0..<count).map { _ in UInt8.random(in: .min ... .max) } }
