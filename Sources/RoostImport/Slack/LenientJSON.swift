/// Reads the sloppy JSON that shell scripts paste together for a webhook, so that a small mistake does not lose an
/// alert. Valid JSON keeps its meaning.
enum LenientJSON {
    private typealias Text = ArraySlice<Unicode.Scalar>

    private static let pythonLiterals: [String: String] = ["True": "true", "False": "false", "None": "null"]
    /// The characters that the bytes 0x80 to 0x9f stand for in Windows-1252. All other bytes are the same as in
    /// Latin-1.
    private static let windowsCharacters: [Unicode.Scalar] = Array("€?‚ƒ„…†‡ˆ‰Š‹Œ?Ž??‘’“”•–—˜™š›œ?žŸ".unicodeScalars)
    /// These bytes often begin a character in UTF-8, and hardly ever end a word in Latin-1.
    private static let commonLeadBytes: [UInt8] = [0xc2, 0xc3, 0xd0, 0xd1, 0xe2, 0xf0]

    /// Parses the bytes as one JSON object. Returns nil if they are anything else.
    static func object(in bytes: [UInt8]) -> JSON? {
        // `ByteSource` converts UTF-16 to UTF-8, and drops a byte order mark.
        guard var given = try? source(of: bytes) else { return nil }
        var narrow: [UInt8] = []
        while let byte = try? given.next() { narrow.append(byte) }
        guard let reader = try? JSONReader(source(of: Array(repaired(decoded(narrow)).utf8))),
            (try? reader.peek()) == "{", let json = try? reader.value(), (try? reader.end()) != nil
        else { return nil }
        return json
    }

    private static func source(of bytes: [UInt8]) throws -> ByteSource {
        var rest = bytes
        return try ByteSource("payload") { exchange(&rest, with: []) }
    }

    /// Decodes the bytes as UTF-8, in which a character that was cut off becomes U+FFFD. Bytes that do not look like
    /// UTF-8 are decoded as Windows-1252.
    private static func decoded(_ bytes: [UInt8]) -> Text {
        let text = String(decoding: bytes, as: UTF8.self)
        let beyondASCII: [Unicode.Scalar] = text.unicodeScalars.filter { !$0.isASCII }
        let rest = bytes.drop { $0 < 0x80 }
        let isCut =
            beyondASCII.count == 1 && commonLeadBytes.contains(rest.first ?? 0)
            && !Unicode.Scalar(rest.first { $0 < 0x80 } ?? 0).properties.isAlphabetic
        if isCut || beyondASCII.contains(where: { $0 != "\u{fffd}" }) || text.utf8.elementsEqual(bytes) {
            return Text(text.unicodeScalars)
        }
        return Text(bytes.map { $0 & 0xe0 == 0x80 ? windowsCharacters[Int($0 & 0x1f)] : Unicode.Scalar($0) })
    }

    /// Drops trailing commas, and puts double quotes around all keys and strings.
    private static func repaired(_ text: Text) -> String {
        var json = ""
        var rest = text
        func next() -> Unicode.Scalar? { rest.first { $0 > " " } }
        while let scalar = rest.popFirst() {
            if scalar == "\"" || scalar == "'" {
                json += string(endingWith: scalar, from: &rest)
            } else if scalar.properties.isAlphabetic {
                let tail = rest.prefix(while: \.properties.isIDContinue)
                rest = rest.dropFirst(tail.count)
                let word = String(scalar) + String(String.UnicodeScalarView(tail))
                json += next() == ":" ? "\"\(word)\"" : pythonLiterals[word] ?? word
            } else if scalar != "," || (next() != "}" && next() != "]") {
                json.unicodeScalars.append(scalar)
            }
        }
        return json
    }

    /// Reads a string up to its closing `quote`, and returns it as a JSON string. Raw line breaks are escaped, and so
    /// are backslashes that begin no escape.
    private static func string(endingWith quote: Unicode.Scalar, from rest: inout Text) -> String {
        var json = "\""
        while let scalar = rest.popFirst() {
            switch scalar {
            case quote: return json + "\""
            case "\n": json += #"\n"#
            case "\r": json += #"\r"#
            case "\"": json += #"\""#
            case "\\" where rest.first == "'": json.unicodeScalars.append(rest.removeFirst())
            // Appending a sequence to `unicodeScalars` would copy the whole string each time.
            case "\\": json += "\\" + String(beginsEscape(rest) ? rest.removeFirst() : scalar)
            default: json.unicodeScalars.append(scalar)
            }
        }
        return json
    }

    private static func beginsEscape(_ text: Text) -> Bool {
        guard let kind = text.first else { return false }
        guard kind == "u" || kind == "x" else { return #"\/"bfnrt"#.unicodeScalars.contains(kind) }
        let digits = kind == "u" ? 4 : 2
        return text.dropFirst().prefix(digits).count(where: \.properties.isASCIIHexDigit) == digits
    }
}
