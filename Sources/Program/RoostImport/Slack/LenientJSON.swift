internal import Foundation

/// Reads the sloppy JSON that shell scripts paste together for a webhook, so that a small mistake does not lose an
/// alert. Valid JSON keeps its meaning.
enum LenientJSON {
    private typealias Text = ArraySlice<Unicode.Scalar>

    private static let pythonLiterals: [String: String] = ["True": "true", "False": "false", "None": "null"]

    /// Parses the bytes as one JSON object. Returns nil if they are anything else.
    static func object(in bytes: [UInt8]) -> JSON? {
        var rest = Array(repaired(Text(decoded(bytes).unicodeScalars)).utf8)
        guard let reader = try? JSONReader(ByteSource("payload") { exchange(&rest, with: []) }),
            (try? reader.peek()) == "{", let json = try? reader.value(), (try? reader.end()) != nil
        else { return nil }
        return json
    }

    /// Decodes the bytes as UTF-8, in which a character that was cut off becomes U+FFFD. They are decoded as
    /// Windows-1252 if they have no UTF-8 beyond ASCII, not even the first half of an emoji.
    private static func decoded(_ bytes: [UInt8]) -> String {
        let text = String(decoding: bytes, as: UTF8.self)
        let isUTF8 =
            text.utf8.elementsEqual(bytes) || bytes.contains([0xf0, 0x9f])
            || text.unicodeScalars.contains { !$0.isASCII && $0 != "\u{fffd}" }
        return isUTF8 ? text : String(bytes: bytes, encoding: .windowsCP1252) ?? text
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
