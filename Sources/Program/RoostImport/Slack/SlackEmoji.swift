internal import Foundation
internal import RoostModel

#if canImport(CEmojiNames)
internal import CEmojiNames
#endif

/// Translates Slack's names of emoji, such as `:smile:`, to Unicode.
package enum SlackEmoji {
    /// No emoji has a longer name, even with a skin tone.
    private static let maxNameBytes: Int = 160
    /// Corrections to the bundled list of names (`source`), which merges the names of several products. Slack means
    /// another emoji by these names, or is alone in having them.
    private static let exceptions: [String: String] = ["pencil": "📝", "m": "Ⓜ️", "simple_smile": "🙂"]
    /// Emoji of several characters that are newer than the bundled list. Swift knows only the names of single
    /// characters.
    private static let sequences: [String: String] = [
        "phoenix": "🐦\u{200d}🔥", "lime": "🍋\u{200d}🟩", "brown_mushroom": "🍄\u{200d}🟫",
        "broken_chain": "⛓️\u{200d}💥", "head_shaking_horizontally": "🙂\u{200d}↔️",
        "head_shaking_vertically": "🙂\u{200d}↕️",
    ]

    private static let table: [String: String] = {
        var table: [String: String] = [:]
        // Slack names new emoji as Unicode does.
        for scalar in [0x2190...0x2b55, 0x1f000...0x1faff].joined().compactMap({ Unicode.Scalar(UInt32($0)) })
        where scalar.properties.isEmoji {
            guard let name = scalar.properties.name?.lowercased().split(separator: " ").joined(separator: "_") else {
                continue
            }
            table[name] = String(scalar)
        }
        for line in source.utf8.split(separator: 0x0a) {
            let parts = line.split(separator: 0x22).map { String(decoding: $0, as: UTF8.self) }
            // The bundled list is a Go source file. Its second half maps emoji back to names, and is not needed.
            if parts.first?.contains("emojiRevCode") == true { break }
            guard parts.count == 5, parts[1].hasPrefix(":") else { continue }
            let name = String(parts[1].dropFirst().dropLast())
            // The bundled list adds a gender sign to some emoji whose names have no gender, such as `raising_hand`. The
            // sign is removed.
            let isPlain = parts[3].utf8.count < 20 || ["man", "men", "male"].contains { name.contains($0) }
            let signs = isPlain ? [] : [#"\u200d\u2640\ufe0f"#, #"\u200d\u2642\ufe0f"#]
            table[name] = unescaped(signs.reduce(parts[3]) { $0.replacingOccurrences(of: $1, with: "") })
        }
        return table.merging(exceptions) { $1 }.merging(sequences) { $1 }
    }()

    /// All names with their emoji, as a JSON object.
    package static var json: String {
        let fields = table.map { "\(JSON.quoted($0)):\(JSON.quoted(Emoji.qualified($1)))" }
        return "{\(fields.sorted().joined(separator: ","))}"
    }

    private static var source: String {
        #if canImport(CEmojiNames)
        String(cString: roost_emoji_names())
        #else
        // The fuzzer is built without the C modules, so it has no bundled list.
        ""
        #endif
    }

    /// Decodes a Go string from the bundled list. All characters in it are escaped, except the first of a keycap emoji.
    private static func unescaped(_ text: String) -> String {
        text.split(separator: "\\").map { piece in
            UInt32(piece.dropFirst(), radix: 16).flatMap { Unicode.Scalar($0) }.map { String($0) } ?? String(piece)
        }.joined()
    }

    /// Returns the emoji for a name, which may also have a form such as `+1::skin-tone-3` or `flag-se`. Returns nil for
    /// an unknown name, such as that of a workspace's custom emoji.
    static func named(_ name: String) -> String? {
        guard name.utf8.count <= maxNameBytes else { return nil }
        if let range = name.range(of: "::skin-tone-") {
            guard var scalars = named(String(name[..<range.lowerBound])).map({ Array($0.unicodeScalars) }) else {
                return nil
            }
            if let tone = named(String(name[range.lowerBound...].dropFirst(2).prefix(11))),
                scalars.first?.properties.isEmojiModifierBase == true
            {
                scalars.insert(contentsOf: tone.unicodeScalars, at: 1)
            }
            return Emoji.qualified(String(String.UnicodeScalarView(scalars)))
        }
        func spelled(_ prefix: String, _ signs: ClosedRange<UInt8>, count: Int, from first: UInt32) -> String? {
            let rest = name.utf8.dropFirst(prefix.utf8.count)
            guard name.hasPrefix(prefix), rest.count == count, rest.allSatisfy(signs.contains) else { return nil }
            return String(
                String.UnicodeScalarView(rest.compactMap { Unicode.Scalar(first + UInt32($0 - signs.lowerBound)) }))
        }
        return table[name].map(Emoji.qualified) ?? spelled("flag-", 0x61...0x7a, count: 2, from: 0x1f1e6)
            ?? spelled("skin-tone-", 0x32...0x36, count: 1, from: 0x1f3fb)
    }

    private static func couldBeName(_ text: String) -> Bool {
        text.allSatisfy { $0.isLetter || $0.isNumber || "_+-".contains($0) }
    }

    /// Replaces each `:name:` in the text with its emoji.
    /// - Parameter beforeLetters: whether a name in the middle of a word is replaced although a letter or a digit
    ///   follows it, as in `root:x:0`.
    static func replaced(in text: String, beforeLetters: Bool = true) -> String {
        guard text.utf8.contains(0x3a) else { return text }
        let parts = text.unicodeScalars.split(separator: ":", omittingEmptySubsequences: false).map { String($0) }
        var result = parts[0]
        var index = 1
        var isInPath = false
        while index < parts.count {
            // Two colons that do not close a name begin a path in source code, as in `std::thread::spawn`.
            if parts[index].isEmpty, index == 1 || !couldBeName(parts[index - 1]) { isInPath = true }
            if !couldBeName(parts[index]) { isInPath = false }
            let hasTone =
                index + 3 < parts.count && parts[index + 1].isEmpty && parts[index + 2].hasPrefix("skin-tone-")
            let end = index + (hasTone ? 3 : 1)
            // A time, a ratio or a network address has digits on both sides of a colon, and must not become an emoji.
            let goesOn = end < parts.count && parts[end].first?.isHexDigit == true
            // Finding the last whole character would walk back over all the flags before it.
            let last: Character? = result.unicodeScalars.last.map { Character($0) }
            let isNumber =
                last?.isHexDigit == true && parts[index].allSatisfy(\.isHexDigit) && (goesOn || last?.isNumber == true)
            let isStep = isInPath && end + 1 < parts.count && parts[end].isEmpty
            let isField =
                !beforeLetters && last?.isWhitespace == false && end < parts.count
                && parts[end].first.map { $0.isASCII && ($0.isLetter || $0.isNumber) } == true
            if end < parts.count, !isNumber, !isField, !isStep,
                let emoji = named(parts[index..<end].joined(separator: ":"))
            {
                result += emoji + parts[end]
                index = end + 1
            } else {
                result += ":" + parts[index]
                index += 1
            }
        }
        return result
    }
}
