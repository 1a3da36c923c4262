package import NIOCore

/// Splits a text into the units of a search, ignoring case, accents and width: words where a script has spaces, and
/// single glyphs where it has none.
package enum SearchWords {
    package struct Word: Sendable {
        package var folded: String
        package var isGlyph: Bool
        /// A glyph directly after another.
        var isJoined: Bool
        /// Its place in the text.
        var range: Range<String.Index>
    }

    /// Scalars of an entry in the index.
    static let maxToken = 64

    package static func of(_ text: String) -> [Word] {
        var words: [Word] = []
        /// No gap has come since the last word.
        var isOpen = false
        func take(_ part: SearchFolding.Part, at range: Range<String.Index>) {
            let isAfterGlyph = isOpen && words.last?.isGlyph == true
            switch part {
            case .gap: isOpen = false
            case .letter(let scalar) where !isOpen || isAfterGlyph:
                words.append(Word(folded: String(scalar), isGlyph: false, isJoined: false, range: range))
                isOpen = true
            case .glyph(let scalar) where !isAfterGlyph || !isFlag(words.last, scalar):
                words.append(Word(folded: String(scalar), isGlyph: true, isJoined: isAfterGlyph, range: range))
                isOpen = true
            case .letter(let scalar), .glyph(let scalar), .mark(let scalar):
                guard isOpen else { return }
                words[words.count - 1].folded.unicodeScalars.append(scalar)
                words[words.count - 1].range = words[words.count - 1].range.lowerBound..<range.upperBound
            }
        }
        let scalars = text.unicodeScalars
        for index in scalars.indices {
            let (scalar, range) = (scalars[index], index..<scalars.index(after: index))
            if scalar.isASCII {
                take(folded(ascii: UInt8(scalar.value)).map { .letter(Unicode.Scalar($0)) } ?? .gap, at: range)
            } else if scalar == "\u{200b}" {
                // A zero-width space separates words. In Thai and Khmer it only says where a line may break.
                if words.last?.isGlyph == false { isOpen = false }
            } else {
                for part in SearchFolding.parts(of: scalar) { take(part, at: range) }
            }
        }
        return words
    }

    /// A flag is a pair of regional indicators.
    private static func isFlag(_ first: Word?, _ second: Unicode.Scalar) -> Bool {
        let indicators: ClosedRange<UInt32> = 0x1f1e6...0x1f1ff
        guard indicators.contains(second.value), let scalars = first?.folded.unicodeScalars else { return false }
        return scalars.count == 1 && scalars.allSatisfy { indicators.contains($0.value) }
    }

    /// Nil for a gap.
    private static func folded(ascii byte: UInt8) -> UInt8? {
        (byte | 0x20) &- UInt8(ascii: "a") < 26 || byte &- UInt8(ascii: "0") < 10 ? byte | 0x20 : nil
    }

    /// What the index has of the words, one token for each. A glyph is filed together with the next, because most texts
    /// have the common glyphs, and few have a given pair.
    static func tokens(of words: [Word]) -> [String] {
        words.indices.map { place in
            let next = words.dropFirst(place + 1).first.flatMap { $0.isJoined ? $0.folded : nil } ?? ""
            return String((words[place].folded + next).unicodeScalars.prefix(maxToken))
        }
    }

    /// Writes the tokens, each after a space. A token may occur more than once.
    package static func write(_ text: String, into buffer: inout ByteBuffer) {
        var text = text
        text.withUTF8 { write(utf8: $0, into: &buffer) }
    }

    /// The same for a text that is valid UTF-8.
    package static func write(utf8 text: UnsafeBufferPointer<UInt8>, into buffer: inout ByteBuffer) {
        if write(alphabetic: text, into: &buffer) { return }
        for part in text.split(separator: UInt8(ascii: " ")).map(UnsafeBufferPointer.init(rebasing:)) {
            if write(alphabetic: part, into: &buffer) { continue }
            for token in tokens(of: of(String(decoding: part, as: UTF8.self))) {
                buffer.writeInteger(UInt8(ascii: " "))
                buffer.writeString(token)
            }
        }
    }

    /// For each scalar of up to two bytes, the letter of up to two bytes that it folds to, or 0 if it folds otherwise.
    /// These are the Latin, Greek, Cyrillic, Armenian, Hebrew and Arabic alphabets.
    private static let letters: [UInt16] = (0..<0x800 as Range<UInt32>).map { value in
        let parts: [SearchFolding.Part] = Unicode.Scalar(value).map(SearchFolding.fold) ?? []
        guard parts.count == 1, case .letter(let letter) = parts[0], letter.value < 0x800 else { return 0 }
        return UInt16(letter.value)
    }

    /// Writes the tokens of a text of ASCII and `letters`, without a value for each word. False for any other text.
    private static func write(alphabetic text: UnsafeBufferPointer<UInt8>, into buffer: inout ByteBuffer) -> Bool {
        var isAlphabetic: Bool = false
        // Each space but the first stands for a gap.
        buffer.writeWithUnsafeMutableBytes(minimumWritableBytes: text.count + 1) { words in
            var (count, length, bytes) = (0, 0, text.makeIterator())
            func append(_ byte: UInt16) {
                words[count] = UInt8(truncatingIfNeeded: byte)
                count &+= 1
            }
            while let byte = bytes.next() {
                var letter = UInt16(folded(ascii: byte) ?? 0)
                if byte >= 0x80 {
                    guard byte < 0xe0, let second = bytes.next() else { return 0 }
                    letter = letters[Int(byte & 0x1f) << 6 | Int(second & 0x3f)]
                    guard letter > 0 else { return 0 }
                }
                length = letter == 0 ? 0 : length &+ 1
                guard (1...maxToken).contains(length) else { continue }
                if length == 1 { append(0x20) }
                if letter >= 0x80 { append(0xc0 | letter >> 6) }
                append(letter < 0x80 ? letter : 0x80 | letter & 0x3f)
            }
            isAlphabetic = true
            return count
        }
        return isAlphabetic
    }
}
