/// Reads text files in the encodings in which editors and shells save them.
package enum TextEncoding {
    /// Converts the text to UTF-8, without a byte order mark and with `\n` as its line ending. The input may be UTF-16,
    /// which Windows PowerShell writes.
    package static func utf8(from bytes: [UInt8]) -> [UInt8] {
        var text = utf16Units(of: bytes).map { Array(String(decoding: Array($0), as: UTF16.self).utf8) } ?? bytes
        let mark = Array("\u{feff}".utf8)
        while text.starts(with: mark) { text.removeFirst(mark.count) }
        return text.replacing([0x0d, 0x0a], with: [0x0a]).map { $0 == 0x0d ? 0x0a : $0 }
    }

    /// Returns the text's UTF-16 code units, or nil if it is not UTF-16. Without a byte order mark, UTF-16 is
    /// recognised by the zero byte in the first character, which is expected to be ASCII.
    package static func utf16Units<Bytes: Collection<UInt8>>(of bytes: Bytes) -> LazyMapSequence<StrideTo<Int>, UInt16>?
    where Bytes.Index == Int {
        guard bytes.count >= 2 else { return nil }
        let high = bytes.starts(with: [0xff, 0xfe]) || bytes[1] == 0 ? 1 : 0
        guard high == 1 || bytes.starts(with: [0xfe, 0xff]) || bytes[0] == 0 else { return nil }
        return stride(from: 0, to: bytes.count - 1, by: 2).lazy.map {
            UInt16(bytes[$0 + high]) << 8 | UInt16(bytes[$0 + 1 - high])
        }
    }

    /// Returns advice for the JSON syntax error at `offset`, if it is a mistake that editors or people often make.
    static func advice(for bytes: [UInt8], at offset: Int) -> String? {
        guard String(validating: bytes, as: UTF8.self) != nil else { return "save the file as UTF-8" }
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
