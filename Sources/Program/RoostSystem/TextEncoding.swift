internal import Foundation

/// Decodes the text files that people give to Roost.
package enum TextEncoding {
    package struct Refusal: Error {
        /// What is wrong and what to do, worded to follow the file's path in an error message.
        package let reason: String
    }

    /// Whether the bytes begin with the byte order mark of UTF-16.
    package static func hasUTF16Mark(_ bytes: some Collection<UInt8>) -> Bool {
        bytes.starts(with: [0xff, 0xfe]) || bytes.starts(with: [0xfe, 0xff])
    }

    /// Whether the bytes begin as UTF-16 does: with its byte order mark, or with the zero byte of an ASCII character.
    package static func isUTF16(_ bytes: some Collection<UInt8>) -> Bool {
        hasUTF16Mark(bytes) || bytes.prefix(2).contains(0)
    }

    /// Decodes UTF-8. The text has no byte order mark, and its lines end with `\n`.
    /// - Parameter orUTF16: whether UTF-16 with a byte order mark is decoded too.
    package static func text(_ bytes: some Collection<UInt8>, orUTF16: Bool = false) throws(Refusal) -> String {
        let encoding: String.Encoding = orUTF16 && hasUTF16Mark(bytes) ? .utf16 : .utf8
        if encoding == .utf8, isUTF16(bytes) {
            throw Refusal(reason: "is UTF-16\(orUTF16 ? " without a byte order mark" : ""): save it as UTF-8")
        }
        guard let text = String(data: Data(bytes), encoding: encoding) else {
            throw Refusal(reason: "is not text in UTF-8: if it is the right file, save it as UTF-8")
        }
        return text.replacing("\r\n", with: "\n").replacing("\r", with: "\n")
    }

    /// Returns advice for the JSON syntax error at `offset`, if it is a mistake that editors or people often make.
    package static func advice(for bytes: [UInt8], at offset: Int) -> String? {
        let previous = bytes.prefix(offset).last { $0 > 0x20 }
        switch String(decoding: bytes.dropFirst(offset).prefix(4), as: UTF8.self).unicodeScalars.first {
        case "/"?, "#"?: return "JSON has no comments"
        case "'"?, "‘"?, "’"?, "“"?, "”"?, "„"?, "«"?: return "use straight double quotes (\")"
        case "$"?: return "put ${NAME} in double quotes"
        case "}"?, "]"?: return previous == UInt8(ascii: ",") ? "remove the comma before it" : nil
        case let scalar? where !scalar.isASCII && !scalar.properties.isAlphabetic:
            return "remove the character U+\(String(scalar.value, radix: 16, uppercase: true))"
        default: return nil
        }
    }
}
