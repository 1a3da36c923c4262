/// Splits a text into search words, ignoring case, accents and width. Each ideograph counts as a word.
package enum SearchWords {
    /// Limits: characters of a text, and approximate bytes of a word.
    private static let maxText = 10_000
    private static let maxWord = 64

    package static func of(_ text: String) -> Set<String> {
        text.utf8.allSatisfy { $0 < 0x80 } ? ofASCII(text) : ofUnicode(text)
    }

    /// The same words as `ofUnicode`, without looking up each character's properties.
    private static func ofASCII(_ text: String) -> Set<String> {
        let folded = text.utf8.prefix(maxText).map { byte -> UInt8 in
            switch Unicode.Scalar(byte) {
            case "a"..."z", "0"..."9": byte
            case "A"..."Z": byte | 0x20
            default: 0
            }
        }
        return Set(folded.split(separator: 0).map { String(decoding: $0.prefix(maxWord), as: UTF8.self) })
    }

    static func ofUnicode(_ text: String) -> Set<String> {
        var words: Set<String> = []
        var word = ""
        for character in SearchKey.fold(String(text.prefix(maxText))) {
            let isIdeograph = character.unicodeScalars.first?.properties.isIdeographic ?? false
            if !isIdeograph, character.isLetter || character.isNumber {
                if word.utf8.count < maxWord { word.append(character) }
            } else {
                if !word.isEmpty { words.insert(word) }
                word = ""
                if isIdeograph { words.insert(String(character)) }
            }
        }
        if !word.isEmpty { words.insert(word) }
        return words
    }

    /// Whether each of `beginnings` begins one of the words.
    static func match(_ words: Set<String>, _ beginnings: Set<String>) -> Bool {
        beginnings.allSatisfy { beginning in words.contains { $0.utf8.starts(with: beginning.utf8) } }
    }
}
