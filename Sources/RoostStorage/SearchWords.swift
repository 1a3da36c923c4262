/// Splits a text into search words, ignoring case, accents and width. Each ideograph counts as a word.
package enum SearchWords {
    /// Limits: characters of a text, and approximate bytes of a word.
    private static let maxText = 10_000
    private static let maxWord = 64

    package static func of(_ text: String) -> Set<String> {
        Set(joined(text, prefix: "").utf8.split(separator: space).map { String(decoding: $0, as: UTF8.self) })
    }

    /// The words, each after a space and `prefix`. A word may occur more than once.
    static func joined(_ text: String, prefix: String) -> String {
        var text = text
        let ascii = text.withUTF8 { $0.reduce(0, |) < 0x80 ? joined(ascii: $0, [space] + prefix.utf8) : nil }
        return ascii ?? ofUnicode(text).sorted().map { " " + prefix + $0 }.joined()
    }

    private static let space = UInt8(ascii: " ")

    /// The same words as `ofUnicode`, without looking up each character's properties.
    private static func joined(ascii text: UnsafeBufferPointer<UInt8>, _ prefix: [UInt8]) -> String {
        var words: [UInt8] = []
        words.reserveCapacity(2 * min(text.count, maxText))
        var length = 0
        for byte in text.prefix(maxText) {
            let isLetter = (byte | 0x20) &- UInt8(ascii: "a") < 26
            guard isLetter || byte &- UInt8(ascii: "0") < 10 else {
                length = 0
                continue
            }
            if length == 0 { words += prefix }
            if length < maxWord { words.append(byte | 0x20) }
            length += 1
        }
        return String(decoding: words, as: UTF8.self)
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
